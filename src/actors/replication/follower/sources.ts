// The nodes that partitions of this worker follow: dialled as long as there are any, each spoken with on one
// stream. Which of several there are doesn't matter; it is kept to until it breaks.

import type { ReplicatorOutbox } from "../events.ts";
import type { KnownBroker } from "../messages.ts";
import { Source } from "./source.ts";

/**
 * How long a stream is kept that nothing is followed on: the other node may be followed by it in turn, and would
 * lose it in the middle of an election.
 */
const KEPT_MS = 10_000;

export class Sources {
  readonly #out: Pick<ReplicatorOutbox, "peer" | "startTimer">;
  readonly #nodeId: number;
  readonly #sources = new Map<number, Source>();
  /** Workers of other nodes that there is a stream to, in the order in which they were opened. */
  readonly #streams = new Map<number, Set<number>>();
  #brokers: ReadonlyMap<number, KnownBroker> = new Map();
  #sessions = 0;

  constructor(out: Pick<ReplicatorOutbox, "peer" | "startTimer">, nodeId: number) {
    this.#out = out;
    this.#nodeId = nodeId;
  }

  all(): Iterable<Source> {
    return this.#sources.values();
  }

  of(nodeId: number): Source | undefined {
    return this.#sources.get(nodeId);
  }

  /** It is dialled if it wasn't. */
  need(nodeId: number): Source {
    const known = this.#sources.get(nodeId);
    if (known !== undefined) return known;
    const source = new Source(nodeId);
    this.#sources.set(nodeId, source);
    this.#dial(nodeId);
    this.#choose(source);
    return source;
  }

  /** Nothing follows it any more; when leaders have changed places, something soon may again. */
  left(source: Source): void {
    if (source.followed.size === 0) this.#out.startTimer("sources", KEPT_MS, "sourcesDue", {});
  }

  forgetUnused(): void {
    for (const { nodeId, followed } of [...this.#sources.values()]) {
      if (followed.size > 0) continue;
      this.#sources.delete(nodeId);
      this.#out.peer({ do: "forget", lane: "bulk", nodeId });
    }
  }

  /** True when this node has registered anew: who it follows has to know it by its new epoch. */
  brokersKnown(brokers: ReadonlyMap<number, KnownBroker>): boolean {
    const before = this.#brokers;
    this.#brokers = brokers;
    for (const nodeId of this.#sources.keys()) {
      const { host, port } = before.get(nodeId) ?? { host: "", port: -1 };
      const now = brokers.get(nodeId);
      if (now?.host !== host || now.port !== port) this.#dial(nodeId);
    }
    const own = this.#brokers.get(this.#nodeId)?.brokerEpoch;
    if (before.get(this.#nodeId)?.brokerEpoch === own) return false;
    for (const source of this.#sources.values()) this.#choose(source);
    return true;
  }

  /** The source that is spoken with on it from now on, if one is. */
  opened(nodeId: number, workerIndex: number): Source | undefined {
    const streams = this.#streams.get(nodeId) ?? new Set();
    this.#streams.set(nodeId, streams);
    streams.add(workerIndex);
    const source = this.#sources.get(nodeId);
    // One to the same worker replaces the one that there was, with unknown loss.
    const isNews = source?.workerIndex === undefined || source.workerIndex === workerIndex;
    if (source === undefined || !isNews) return undefined;
    this.#choose(source);
    return source;
  }

  /** The source that was spoken with on it. */
  closed(nodeId: number, workerIndex: number): Source | undefined {
    const streams = this.#streams.get(nodeId);
    streams?.delete(workerIndex);
    if (streams?.size === 0) this.#streams.delete(nodeId);
    const source = this.#sources.get(nodeId);
    if (source?.workerIndex !== workerIndex) return undefined;
    this.#choose(source);
    return source;
  }

  #dial(nodeId: number): void {
    const broker = this.#brokers.get(nodeId);
    if (broker === undefined) return;
    const { host, port } = broker;
    this.#out.peer({ do: "dial", lane: "bulk", nodeId, address: { host, port } });
  }

  /** A new session, on any stream that there is. */
  #choose(source: Source): void {
    const own = this.#brokers.get(this.#nodeId)?.brokerEpoch;
    const [workerIndex] = this.#streams.get(source.nodeId) ?? [];
    if (own === undefined || workerIndex === undefined) return source.begin(undefined, undefined);
    source.begin(workerIndex, [own, ++this.#sessions]);
  }
}
