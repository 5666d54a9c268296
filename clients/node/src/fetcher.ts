// Fetches assigned partitions in order from given offsets, using long polling and one fetch session
// per broker (KIP-227). Knows nothing about groups.

import { ZERO_UUID } from "../../../protocol/src/base/uuid.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import { FetchRequest, FetchResponse } from "../../../protocol/src/kafka/messages/01-fetch.ts";
import { withoutOldFormats } from "../../../protocol/src/kafka/record-batch.ts";
import type { Infer } from "../../../protocol/src/kafka/schema.ts";
import type { Cluster, ConnectionSlot } from "./cluster.ts";
import type { Place } from "./fetch-session.ts";
import { FetchSession } from "./fetch-session.ts";
import type { Fetched, FetcherOptions, ReadPast } from "./fetcher-options.ts";
import type { Comparison } from "./log-comparison.ts";
import { compareLogs } from "./log-comparison.ts";
import type { NearbyReplica } from "./nearby-replicas.ts";
import { NearbyReplicas } from "./nearby-replicas.ts";
import { RestingPlaces } from "./resting-places.ts";

export type { Fetched, FetcherOptions, ReadPast } from "./fetcher-options.ts";

type Position = Pick<Place, "key" | "topic" | "index"> & {
  offset: number;
  /** Topic id and leader epoch from the latest metadata. */
  topicId: string;
  leaderEpoch: number;
  /** Broker that the last fetch went to. Responses from other brokers are stale. */
  askedAt: number | undefined;
  /** Latest leader epoch whose log is known to contain the records read. */
  agreedEpoch: number;
  /** Replica that the leader redirected us to. */
  nearby: NearbyReplica | undefined;
  /** True while the partition is waiting for a metadata refresh or a truncation check. */
  rests: boolean;
  /** True after warning about a server error, to avoid repeating the warning. */
  hasFailed: boolean;
};
type FetchReply = Infer<typeof FetchResponse>;
type PartitionReply = FetchReply["responses"][number]["partitions"][number];

const fetchApi = { request: FetchRequest, response: FetchResponse };
/** An `askedAt` value that makes every response stale. */
const NO_BROKER = -1;
const EMPTY = new Uint8Array(0);
/** The broker evicted the session or restarted. */
const sessionLost: ReadonlySet<number> = new Set([
  ErrorCode.FETCH_SESSION_ID_NOT_FOUND,
  ErrorCode.INVALID_FETCH_SESSION_EPOCH,
]);

export class Fetcher {
  private readonly cluster: Cluster;
  private readonly options: Required<FetcherOptions>;
  private readonly positions = new Map<string, Position>();
  private readonly sessions = new Map<number, FetchSession>();
  /** Brokers with a fetch in flight (`busy`) or a truncation check in flight (`comparing`). */
  private readonly busy = new Set<number>();
  private readonly comparing = new Set<number>();
  private readonly fetched: (fetched: Fetched) => number | undefined;
  private readonly past: ReadPast | undefined;
  private readonly resting: RestingPlaces<Position>;
  private readonly slot: ConnectionSlot;
  private readonly nearby: NearbyReplicas;
  private over = false;

  /**
   * Calls `fetched` for each partition that returns data or an error. It returns the next offset to
   * fetch, or undefined to stop reading the partition. Without `past`, log truncation goes
   * undetected.
   */
  constructor(
    cluster: Cluster,
    options: FetcherOptions,
    fetched: (fetched: Fetched) => number | undefined,
    past?: ReadPast,
  ) {
    this.cluster = cluster;
    this.fetched = fetched;
    this.past = past;
    const isWanted = (position: Position): boolean => this.positions.get(position.key) === position;
    this.resting = new RestingPlaces(cluster, isWanted, () => this.poll());
    this.slot = cluster.openSlot();
    this.options = {
      minBytes: 1,
      maxWaitMs: 500,
      maxBytes: 50 * 1024 * 1024,
      partitionMaxBytes: 1024 * 1024,
      readCommitted: false,
      sessions: true,
      rackId: "",
      ...options,
    };
    this.nearby = new NearbyReplicas(cluster, this.options.rackId);
  }

  /**
   * `agreedEpoch` is the value that `Fetched` reported when the partition was read up to `offset`.
   */
  assign(topic: string, index: number, offset: number, agreedEpoch = -1): void {
    const key = `${topic}-${index}`;
    const place = { key, topic, topicId: ZERO_UUID, index, offset, leaderEpoch: -1, agreedEpoch };
    const fresh = { askedAt: undefined, nearby: undefined, rests: false, hasFailed: false };
    this.positions.set(key, { ...place, ...fresh });
    this.poll();
  }

  /** Discards any response that is still in flight for the partition. */
  unassign(topic: string, index: number): void {
    this.positions.delete(`${topic}-${index}`);
  }

  close(): void {
    this.over = true;
    this.cluster.closeSlot(this.slot);
  }

  /** Starts a fetch at every broker that has partitions to read and no fetch in flight. */
  private poll(): void {
    if (this.over || this.cluster.isClosed) return;
    const wanted = new Map<number, Position[]>();
    const inDoubt = new Map<number, Position[]>();
    const unled: Position[] = [];
    for (const position of this.positions.values()) {
      if (position.rests) continue;
      const topic = this.cluster.topic(position.topic);
      const leader = topic?.partitions.get(position.index);
      if (topic === undefined || leader === undefined || leader.leaderId < 0) {
        unled.push(position);
        continue;
      }
      position.topicId = topic.topicId;
      position.leaderEpoch = leader.leaderEpoch;
      if (this.isInDoubt(position)) {
        position.askedAt = NO_BROKER;
        addTo(inDoubt, leader.leaderId, position);
        continue;
      }
      if (position.nearby !== undefined && !this.nearby.isUsable(position.nearby, leader)) {
        position.nearby = undefined;
      }
      addTo(wanted, position.nearby?.nodeId ?? leader.leaderId, position);
    }
    this.resting.lookUp(unled);
    for (const [leaderId, positions] of inDoubt) {
      if (!this.comparing.has(leaderId)) this.compare(leaderId, positions);
    }
    for (const [nodeId, positions] of wanted) {
      if (!this.busy.has(nodeId)) this.fetchFrom(nodeId, positions);
    }
  }

  /** True if the leader changed, so its log must be checked for truncation before fetching. */
  private isInDoubt(position: Position): boolean {
    const { topic, index, leaderEpoch, agreedEpoch } = position;
    if (agreedEpoch >= leaderEpoch) return false;
    const lastEpoch = this.past?.lastEpochOf(topic, index) ?? -1;
    if (lastEpoch >= 0 && lastEpoch < leaderEpoch) return true;
    position.agreedEpoch = leaderEpoch;
    return false;
  }

  private compare(leaderId: number, positions: readonly Position[]): void {
    this.comparing.add(leaderId);
    const places = positions.map((position) => {
      position.rests = true;
      const lastEpoch = this.past?.lastEpochOf(position.topic, position.index) ?? -1;
      return { ...position, lastEpoch, position };
    });
    compareLogs(this.cluster, leaderId, places, (comparisonOf) => {
      this.comparing.delete(leaderId);
      for (const place of places) this.compared(place.position, place, comparisonOf(place));
      this.poll();
    });
  }

  private compared(position: Position, { leaderEpoch }: Place, comparison: Comparison): void {
    const { key, topic, index } = position;
    if (this.over || this.positions.get(key) !== position) return;
    position.rests = false;
    if (comparison.kind === "unknown") return this.resting.add(position);
    position.agreedEpoch = leaderEpoch;
    if (comparison.kind === "same") return;
    this.positions.delete(key);
    this.past?.truncated(topic, index, comparison.end);
  }

  private fetchFrom(nodeId: number, positions: readonly Position[]): void {
    this.busy.add(nodeId);
    for (const position of positions) position.askedAt = nodeId;
    const session = this.sessions.get(nodeId) ?? new FetchSession();
    this.sessions.set(nodeId, session);
    const { maxWaitMs } = this.options;
    this.cluster.callBroker(
      nodeId,
      fetchApi,
      this.requestOf(session, positions),
      (outcome) => {
        if (this.over) return;
        const isUsable = outcome.ok && this.take(nodeId, session, outcome.value);
        if (!outcome.ok && outcome.fault === "refused") {
          this.refused(nodeId, positions, outcome.detail);
        } else if (!isUsable) {
          this.sessions.delete(nodeId);
          for (const position of positions) {
            if (position.askedAt === nodeId && !this.leaves(nodeId, position))
              this.resting.add(position);
          }
        }
        // Clear this last, because the `fetched` callback may call `poll`.
        this.busy.delete(nodeId);
        this.poll();
      },
      { timeoutMs: maxWaitMs + this.cluster.options.requestTimeoutMs, slot: this.slot },
    );
  }

  /** Fails the partitions permanently, because the broker doesn't support the request. */
  private refused(nodeId: number, positions: readonly Position[], why: string): void {
    this.cluster.options.warn?.(`records can't be fetched: ${why}`);
    const errorCode = ErrorCode.UNSUPPORTED_VERSION;
    const nothing = { highWatermark: -1, endOffset: -1, logStartOffset: -1, records: EMPTY };
    for (const position of positions) {
      const { key, topic, index, offset, leaderEpoch: agreedEpoch, askedAt } = position;
      if (askedAt !== nodeId || this.positions.get(key) !== position) continue;
      this.positions.delete(key);
      const place = { topic, index, fetchOffset: offset, agreedEpoch };
      this.fetched({ ...place, ...nothing, errorCode, aborted: [] });
    }
  }

  /**
   * Falls back to the leader if `nodeId` is the partition's nearby replica. Returns true if it was.
   */
  private leaves(nodeId: number, position: Position): boolean {
    if (position.nearby?.nodeId !== nodeId) return false;
    position.nearby = undefined;
    this.nearby.failed();
    return true;
  }

  private requestOf(session: FetchSession, positions: readonly Position[]) {
    const { partitionMaxBytes, minBytes, maxWaitMs, maxBytes, readCommitted } = this.options;
    return {
      maxWaitMs: Math.trunc(maxWaitMs),
      minBytes: Math.trunc(minBytes),
      maxBytes: Math.trunc(maxBytes),
      isolationLevel: readCommitted ? 1 : 0,
      ...session.ask(positions, Math.trunc(partitionMaxBytes)),
      ...(!this.options.sessions && { sessionEpoch: -1 }),
      rackId: this.nearby.rackId,
    };
  }

  /** Returns false if the whole request failed. */
  private take(nodeId: number, session: FetchSession, answer: FetchReply): boolean {
    const { errorCode, sessionId, responses } = answer;
    if (errorCode !== ErrorCode.NONE) {
      this.sessions.delete(nodeId);
      // A lost session can be recreated right away.
      return session.isOpen && sessionLost.has(errorCode);
    }
    if (!this.options.sessions || sessionId === 0) this.sessions.delete(nodeId);
    else session.goOn(sessionId);
    for (const { topic, topicId, partitions } of responses) {
      const name = topic === "" ? session.nameOf(topicId) : topic;
      for (const partition of partitions) {
        const key = `${name}-${partition.partitionIndex}`;
        const position = this.positions.get(key);
        const asked = session.askedOf(key);
        // Ignore stale responses: the partition was repositioned, dropped or fetched elsewhere
        // since.
        if (position === undefined || position.offset !== asked?.offset) continue;
        if ((position.askedAt ?? nodeId) !== nodeId) continue;
        position.nearby = this.nearby.redirectFrom(nodeId, partition, asked) ?? position.nearby;
        const isRefused = partition.errorCode !== ErrorCode.NONE && this.leaves(nodeId, position);
        if (!isRefused && this.takePartition(position, partition, asked)) continue;
        const { topic: itsTopic, index } = position;
        const hint = { leader: partition.currentLeader, endpoints: answer.nodeEndpoints };
        this.cluster.applyLeaderHint(itsTopic, index, hint);
        const isElsewhere = this.cluster.hasLaterLeader(itsTopic, index, asked.leaderEpoch);
        if (!isRefused && !isElsewhere) this.resting.add(position);
      }
    }
    return true;
  }

  /** Returns false if the partition can't be read from this broker right now. */
  private takePartition(
    position: Position,
    partition: PartitionReply,
    { leaderEpoch }: Place,
  ): boolean {
    const { topic, index, offset: fetchOffset } = position;
    const { errorCode, highWatermark, logStartOffset, lastStableOffset } = partition;
    const records = withoutOldFormats(partition.records ?? EMPTY);
    // For example, the broker's disk or remote store is temporarily unavailable.
    if (errorCode === ErrorCode.UNKNOWN_SERVER_ERROR) return this.warnOf(position);
    position.hasFailed = false;
    if (errorCode === ErrorCode.NONE && records.byteLength === 0) return true;
    // A newer leader may already exist and lack these records.
    position.agreedEpoch = leaderEpoch;
    const isStable = this.options.readCommitted && lastStableOffset >= 0;
    const next = this.fetched({
      topic,
      index,
      fetchOffset,
      errorCode,
      highWatermark,
      endOffset: isStable ? lastStableOffset : highWatermark,
      logStartOffset,
      records,
      agreedEpoch: leaderEpoch,
      aborted: partition.abortedTransactions ?? [],
    });
    if (next !== undefined) position.offset = next;
    else if (this.positions.get(position.key) === position) this.positions.delete(position.key);
    if (errorCode === ErrorCode.NONE || next === undefined) return true;
    // After an offset reset, fetch again without waiting.
    return errorCode === ErrorCode.OFFSET_OUT_OF_RANGE && next !== fetchOffset;
  }

  private warnOf(position: Position): false {
    const about = `${position.key} can't be read at offset ${position.offset} because of a broker error; retrying`;
    if (!position.hasFailed) this.cluster.options.warn?.(about);
    position.hasFailed = true;
    return false;
  }
}

function addTo<T>(lists: Map<number, T[]>, key: number, item: T): void {
  const list = lists.get(key);
  if (list === undefined) lists.set(key, [item]);
  else list.push(item);
}
