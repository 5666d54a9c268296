// Reads the partitions of one fetch request within the client's byte limits and the worker's memory
// budget, and decides whether there's enough data to respond.

import type { Outcome } from "../../../../protocol/src/base/outcome.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { FetchRequest } from "../../../../protocol/src/kafka/messages/01-fetch.ts";
import { batchSizeOf, nextOffsetOf } from "../../../../protocol/src/kafka/record-batch.ts";
import { noBytes } from "../../../base/lease.ts";
import type { TopicState } from "../../../metadata/image.ts";
import type { Effect, Routine, Signal } from "../../../runtime/routine.ts";
import { askAll, askEffect, fire, newSignal, waitFor } from "../../../runtime/routine.ts";
import type { FetchReply } from "../../partition/messages.ts";
import { findPartition, READ_COMMITTED, topicOf } from "../ask-partition.ts";
import type { ResponseMemory } from "../connection/memory.ts";
import type { RequestContext } from "../request-context.ts";
import type { FetchResult } from "./sessions.ts";
import type { FetchPartition, FetchSet, ParkedFetch } from "./watches.ts";

const READ_TIMEOUT_MS = 30_000;

/** Whether the request comes from a replicating broker. */
export function isFromReplica({ replicaId, replicaState }: FetchRequest): boolean {
  return Math.max(replicaId, replicaState.replicaId) >= 0;
}

export class FetchReader {
  readonly #context: RequestContext;
  readonly #request: FetchRequest;
  readonly #set: FetchSet;
  readonly #readCommitted: boolean;
  readonly isReplica: boolean;
  /** The smallest of the client's limit, the broker's limit, and the quota. */
  readonly #bytesWanted: number;
  /** `#bytesWanted`, reduced to what the memory budget allows. */
  #bytesMax = 0;
  /** Replies in read order. Undefined means the partition must be read again. */
  readonly #replies = new Map<FetchPartition, FetchReply | undefined>();
  #bytes = 0;
  #hiddenPartitions = 0;
  #hasError = false;

  constructor(context: RequestContext, request: FetchRequest, set: FetchSet) {
    this.#context = context;
    this.#request = request;
    this.#set = set;
    const bytesMax = Math.min(
      context.config.fetchMaxBytes,
      context.services.quotas.fetchBytesMax(context),
    );
    this.#bytesWanted = Math.max(0, Math.min(request.maxBytes, bytesMax));
    this.#readCommitted = request.isolationLevel === READ_COMMITTED;
    this.isReplica = isFromReplica(request);
  }

  get results(): FetchResult[] {
    const results: FetchResult[] = [];
    for (const [partition, reply] of this.#replies) {
      if (reply !== undefined) results.push({ partition, reply });
    }
    return results;
  }

  /** Reads all partitions that are due. */
  *read(): Routine<void> {
    const { leadership } = this.#context.services;
    if (!leadership.isConfirmed) yield* leadership.awaitConfirmation();
    const { services, image, nowMs } = this.#context;
    const { budget, watches } = services.fetches;
    this.#set.follow(image.lastOffset);
    watches.renew(this.#set, nowMs);
    const usable = Math.min(this.#bytesWanted, this.#set.bytesDue);
    const granted = yield* budget.reserve(usable);
    this.#bytesMax = granted < usable ? granted : this.#bytesWanted;
    yield* this.#readDue(granted);
    budget.free(granted);
  }

  /** Skips partitions whose watch shows that there's nothing new. */
  *#readDue(bytesMax: number): Routine<void> {
    const readable: FetchPartition[] = [];
    this.#hiddenPartitions = 0;
    for (const partition of this.#set.due.all()) {
      this.#replies.set(partition, undefined);
      const found = this.#find(partition);
      if (typeof found === "number") {
        this.#refuse(partition, found);
        continue;
      }
      const quiet = this.#answerAtEnd(partition, found);
      if (quiet === undefined) readable.push(partition);
      else this.#note(partition, quiet);
    }
    const replies = yield* readInRounds(readable, {
      bytesMax,
      readCommitted: this.#readCommitted,
      question: (partition, maxBytes, wholeFirst) =>
        this.#question(partition, maxBytes, wholeFirst),
    });
    for (const [at, partition] of readable.entries()) {
      const reply = replies[at]!;
      this.#note(partition, reply);
      this.#context.services.fetches.watches.noteAnswer(partition, reply);
    }
  }

  /**
   * Whether waiting is pointless: there's enough data, there's an error, or no partition can
   * receive more records.
   */
  get mustAnswerNow(): boolean {
    const { maxWaitMs } = this.#request;
    return (
      maxWaitMs <= 0 ||
      this.#hasError ||
      this.#hiddenPartitions === this.#set.partitions.size ||
      this.missingBytes <= 0
    );
  }

  /** Record bytes read so far. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Bytes still needed to reach the request's minimum. */
  get missingBytes(): number {
    const missing = Math.min(this.#request.minBytes, this.#bytesMax) - this.#bytes;
    return missing <= 0 || this.#bytes === 0 ? missing : missing - this.#bytesLeftOut;
  }

  /**
   * Only whole batches are returned, so a partition rarely fills its limit exactly. If it has more
   * records, it's treated as full (`DelayedFetch.tryComplete`).
   */
  get #bytesLeftOut(): number {
    let sum = 0;
    for (const [{ position, fetchableEnd }, reply] of this.#replies) {
      if (reply === undefined || fetchableEnd <= endOf(reply.records, position.fetchOffset))
        continue;
      sum += Math.max(0, Math.min(position.maxBytes, this.#bytesMax) - reply.records.length);
    }
    return sum;
  }

  /** Drops the records read so far, so a parked fetch holds no memory, and watches for new data. */
  park(parked: ParkedFetch): void {
    for (const partition of this.#set.due.all()) {
      // A missing or unresponsive partition can't be watched.
      if (partition.fetchableEnd < 0) continue;
      this.#watch(partition);
      if (!this.#isAtEnd(partition)) this.#replies.set(partition, undefined);
    }
    this.#bytes = 0;
    this.#set.park(parked);
  }

  unpark(parked: ParkedFetch): void {
    this.#set.unpark(parked);
  }

  /** Call when the fetch is done. In a session, caught-up partitions are skipped next time. */
  end(): void {
    if (!this.#set.isKept) return this.#set.release();
    for (const partition of this.#set.due.all())
      if (this.#isAtEnd(partition)) this.#watch(partition);
  }

  /** The partition becomes due again when its watch reports new data. */
  #watch(partition: FetchPartition): void {
    const { watches } = this.#context.services.fetches;
    watches.join(partition, this.#set, this.#context.nowMs);
    const reply = this.#replies.get(partition);
    if (reply !== undefined) watches.noteAnswer(partition, reply);
    if (this.#isAtEnd(partition)) this.#set.skip(partition);
  }

  #isAtEnd(partition: FetchPartition): boolean {
    const { fetchableEnd, position } = partition;
    const hasNothing = this.#replies.get(partition)?.records.length === 0;
    return hasNothing && fetchableEnd >= 0 && fetchableEnd === position.fetchOffset;
  }

  #refuse(partition: FetchPartition, errorCode: ErrorCode): void {
    const isHidden = invisibleErrors.has(errorCode);
    this.#replies.set(partition, failedRead(errorCode, isHidden ? [] : null));
    partition.noteFetchableEnd(-1);
    // An invisible partition doesn't force an early response, since the others may get data
    // (`KafkaApis.handleFetch`).
    if (isHidden) this.#hiddenPartitions += 1;
    else this.#hasError = true;
  }

  #note(partition: FetchPartition, reply: FetchReply): void {
    this.#replies.set(partition, reply);
    this.#bytes += reply.records.length;
    const isGood = reply.errorCode === ErrorCode.NONE && reply.divergingEpoch === null;
    if (!isGood) this.#hasError = true;
    partition.noteFetchableEnd(isGood ? fetchableEndOf(reply, this.#readCommitted) : -1);
  }

  #question(partition: FetchPartition, maxBytes: number, wholeFirstBatch: boolean): Effect {
    const { fetchOffset, currentLeaderEpoch, lastFetchedEpoch } = partition.position;
    const args = {
      fetchOffset,
      maxBytes,
      wholeFirstBatch,
      currentLeaderEpoch,
      lastFetchedEpoch,
      readCommitted: this.#readCommitted,
    };
    return askEffect(partition.source!.ref, "fetch", args, READ_TIMEOUT_MS);
  }

  #topic({ topic }: FetchPartition): TopicState | undefined {
    return topicOf(this.#context.image, topic.name ?? "", topic.topicId, topic.name === null);
  }

  #find(partition: FetchPartition): TopicState | ErrorCode {
    const topic = this.#topic(partition);
    // An id that this session resolved earlier belongs to a deleted topic (`CachedPartition`).
    const name = partition.resolveName(topic?.name);
    if (name === undefined) return ErrorCode.UNKNOWN_TOPIC_ID;
    const refusal = this.#context.refusalOfTopic?.(name);
    if (refusal !== undefined) return refusal;
    const { currentLeaderEpoch } = partition.position;
    const found = findPartition(this.#context, topic, partition.index, currentLeaderEpoch);
    if (typeof found === "number") return found;
    // Our followers don't use Kafka's Fetch, so a caller that claims to be a replica isn't in the
    // replica set (`Partition.followerReplicaOrThrow`).
    if (this.isReplica) return ErrorCode.NOT_LEADER_OR_FOLLOWER;
    // Kafka throws when it reads with a negative limit.
    const bytesMax = Math.min(partition.position.maxBytes, this.#request.maxBytes);
    if (bytesMax < 0) return ErrorCode.UNKNOWN_SERVER_ERROR;
    partition.locate(this.#context.services.refs.of(topic!, partition.index), this.#readCommitted);
    return topic!;
  }

  /** The partition's cached empty reply, if its watch shows that there's nothing to read. */
  #answerAtEnd(partition: FetchPartition, topic: TopicState): FetchReply | undefined {
    const { currentLeaderEpoch, lastFetchedEpoch } = partition.position;
    // A fetch that doesn't wait must see the current state, so it can't use the cached reply.
    if (this.#request.maxWaitMs <= 0 || lastFetchedEpoch >= 0) return undefined;
    const { leaderEpoch } = topic.partitions[partition.index]!;
    if (currentLeaderEpoch !== -1 && currentLeaderEpoch !== leaderEpoch) return undefined;
    const { services, nowMs } = this.#context;
    return services.fetches.watches.answerAtEnd(partition, nowMs);
  }
}

/** The offset after the last batch. */
function endOf(batches: Uint8Array, fetchOffset: number): number {
  let end = fetchOffset;
  for (let at = 0; at < batches.length; at += batchSizeOf(batches, at)) {
    end = nextOffsetOf(batches, at);
  }
  return end;
}

/** Errors that make a partition invisible to the client. */
const invisibleErrors: ReadonlySet<ErrorCode> = new Set([
  ErrorCode.UNKNOWN_TOPIC_ID,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.TOPIC_AUTHORIZATION_FAILED,
]);

// ------------------------------------------------------------ byte limits

/**
 * The reply for a partition that can't be read (`FetchResponse.partitionResponse`). Kafka's aborted
 * transactions are an empty list if it failed before reaching the log, and null otherwise.
 */
export function failedRead(
  errorCode: ErrorCode,
  abortedTransactions: FetchReply["abortedTransactions"] = null,
): FetchReply {
  return {
    errorCode,
    highWatermark: -1,
    lastStableOffset: -1,
    logStartOffset: -1,
    records: noBytes,
    divergingEpoch: null,
    abortedTransactions,
  };
}

type ReadOptions = {
  readonly bytesMax: number;
  readonly readCommitted: boolean;
  /** Builds a read of at most `maxBytes`. With `wholeFirst`, the first batch can exceed that. */
  readonly question: (partition: FetchPartition, maxBytes: number, wholeFirst: boolean) => Effect;
};

/**
 * Reads partitions within the limits of KIP-74 (`ReplicaManager.readFromLog`), and returns the
 * replies in order. Each partition gets its own limit or whatever the request has left, whichever
 * is less. The first partition with data returns at least one whole batch, however large.
 *
 * Kafka reads partitions one by one. Here, each round reads as many in parallel as would fit if all
 * of them filled their limits, and unused bytes carry over to the next round.
 */
function* readInRounds(
  partitions: readonly FetchPartition[],
  options: ReadOptions,
): Routine<FetchReply[]> {
  const replies: FetchReply[] = [];
  const left = { bytes: options.bytesMax, foundRecords: false };
  while (replies.length < partitions.length) {
    const round = nextRound(partitions, replies.length, left.bytes);
    const questions = round.map((partition, place) =>
      options.question(partition, limitOf(partition, left.bytes), isFirst(place, left)),
    );
    const answers = yield* askAll<FetchReply>(questions);
    for (const [place, partition] of round.entries()) {
      let reply = replyOf(answers[place]!);
      if (!left.foundRecords && place > 0 && hasMoreThanItGave(reply, partition, options)) {
        // This is the first partition with records, and its first batch exceeds its limit.
        const [again] = yield* askAll<FetchReply>([
          options.question(partition, limitOf(partition, left.bytes), true),
        ]);
        reply = replyOf(again!);
      }
      replies.push(applyLimit(left, reply));
    }
  }
  return replies;
}

/** The next partitions whose limits all fit in `bytesLeft`. Always at least one. */
function nextRound(
  partitions: readonly FetchPartition[],
  from: number,
  bytesLeft: number,
): readonly FetchPartition[] {
  let bytes = 0;
  let to = from;
  do {
    bytes += limitOf(partitions[to]!, bytesLeft);
    to += 1;
  } while (to < partitions.length && bytes + limitOf(partitions[to]!, bytesLeft) <= bytesLeft);
  return from === 0 && to === partitions.length ? partitions : partitions.slice(from, to);
}

type Remaining = { bytes: number; foundRecords: boolean };

function isFirst(place: number, left: Remaining): boolean {
  return place === 0 && !left.foundRecords;
}

function limitOf({ position }: FetchPartition, bytesLeft: number): number {
  return Math.max(0, Math.min(position.maxBytes, bytesLeft));
}

function hasMoreThanItGave(
  reply: FetchReply,
  { position }: FetchPartition,
  { readCommitted }: ReadOptions,
): boolean {
  return (
    reply.errorCode === ErrorCode.NONE &&
    reply.divergingEpoch === null &&
    reply.records.length === 0 &&
    fetchableEndOf(reply, readCommitted) > position.fetchOffset
  );
}

function fetchableEndOf(reply: FetchReply, readCommitted: boolean): number {
  return readCommitted ? reply.lastStableOffset : reply.highWatermark;
}

/**
 * Deducts a reply from the remaining bytes. Drops its records if an oversized first batch used up
 * their room.
 */
function applyLimit(left: Remaining, reply: FetchReply): FetchReply {
  const bytes = reply.records.length;
  if (bytes === 0) return reply;
  if (left.foundRecords && bytes > left.bytes) return { ...reply, records: noBytes };
  left.foundRecords = true;
  left.bytes = Math.max(0, left.bytes - bytes);
  return reply;
}

/**
 * A partition that doesn't reply is being moved, recovered or removed, so the client should look up
 * the leader again. Consumers accept no other retriable error for this (`FetchCollector`).
 */
function replyOf(answer: Outcome<FetchReply>): FetchReply {
  return answer.ok ? answer.value : failedRead(ErrorCode.NOT_LEADER_OR_FOLLOWER);
}

// ------------------------------------------------------------ memory budget

/** Minimum grant, even when memory is full. */
export const FETCH_BUDGET_LEAST = 64 * 1024;
/**
 * A grant of this size isn't worth waiting to improve. It's the consumer's default per-partition
 * limit.
 */
const ENOUGH_BYTES = 1024 * 1024;
/** Longest wait for other reads. A read that takes longer is stuck on a slow disk. */
const WAIT_MS = 5;

type Memory = Pick<ResponseMemory, "bytesMax" | "unsentBytes">;

/**
 * Limits how much a worker's fetches may read while unsent responses fill its memory. Fetch limits
 * are soft (KIP-74), so a small grant slows a consumer down but never blocks it.
 *
 * Reads in progress count with their full grant, although they rarely use it and finish quickly. A
 * fetch that would get little therefore waits for them, instead of returning a few kilobytes at a
 * time. This gives 1.6 to 2.1 times the throughput in the `tail-100` benchmark with two workers.
 */
export class FetchBudget {
  readonly #memory: Memory;
  readonly #waiting = new Set<Signal>();
  #granted = 0;

  constructor(memory: Memory) {
    this.#memory = memory;
  }

  /** Bytes granted to reads in progress. */
  get granted(): number {
    return this.#granted;
  }

  /** Grants at most `wanted` bytes. Call `free` when the read is done. */
  *reserve(wanted: number): Routine<number> {
    const isShort = this.#granted > 0 && this.#available < Math.min(wanted, ENOUGH_BYTES);
    if (isShort || this.#waiting.size > 0) {
      const turn = newSignal();
      this.#waiting.add(turn);
      yield* waitFor(turn, WAIT_MS);
      this.#waiting.delete(turn);
    }
    const bytes = Math.min(wanted, Math.max(FETCH_BUDGET_LEAST, this.#available));
    this.#granted += bytes;
    this.#callNext();
    return bytes;
  }

  free(bytes: number): void {
    this.#granted -= bytes;
    this.#callNext();
  }

  /** Offers only half of the free memory, which leaves some for concurrent fetches. */
  get #available(): number {
    const { bytesMax, unsentBytes } = this.#memory;
    return Math.floor((bytesMax - unsentBytes - this.#granted) / 2);
  }

  #callNext(): void {
    const [next] = this.#waiting;
    if (next === undefined || (this.#granted > 0 && this.#available < ENOUGH_BYTES)) return;
    this.#waiting.delete(next);
    fire(next);
  }
}
