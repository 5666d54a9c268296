// The reads of one fetch request: which partitions are asked, within what, and whether what they gave
// is enough to answer.

import type { Outcome } from "../../../../protocol/src/base/outcome.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { FetchRequest } from "../../../../protocol/src/kafka/messages/01-fetch.ts";
import { batchSizeOf, nextOffsetOf } from "../../../../protocol/src/kafka/record-batch.ts";
import type { TopicState } from "../../../metadata/image.ts";
import type { Effect, Routine, Signal } from "../../../runtime/routine.ts";
import { adopt, askAll, askEffect, fire, newSignal, waitFor } from "../../../runtime/routine.ts";
import type { FetchReply } from "../../partition/messages.ts";
import { findPartition, READ_COMMITTED, topicOf } from "../ask-partition.ts";
import type { ResponseMemory } from "../connection/memory.ts";
import type { RequestContext } from "../request-context.ts";
import type { FetchPartition, FetchSet, ParkedFetch } from "./watches.ts";
import type { FetchResult } from "./sessions.ts";

const READ_TIMEOUT_MS = 30_000;

/** Whether it is a broker that asks, to replicate. */
export function isFromReplica({ replicaId, replicaState }: FetchRequest): boolean {
  return Math.max(replicaId, replicaState.replicaId) >= 0;
}

export class FetchReader {
  readonly #context: RequestContext;
  readonly #request: FetchRequest;
  readonly #set: FetchSet;
  readonly #readCommitted: boolean;
  readonly isReplica: boolean;
  /** What the client may have by its own limit and ours. */
  readonly #bytesWanted: number;
  /** What it may have as memory stands. */
  #bytesMax = 0;
  /** Of the partitions looked at so far, in that order; undefined: to be asked again. */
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

  /** What is known of the partitions by now. */
  get results(): FetchResult[] {
    const results: FetchResult[] = [];
    for (const [partition, reply] of this.#replies) {
      if (reply !== undefined) results.push({ partition, reply });
    }
    return results;
  }

  /** Reads every partition that is due, within what the client may have and memory allows. */
  *read(): Routine<void> {
    const { leadership } = this.#context.services;
    if (!leadership.isConfirmed) yield* leadership.awaitConfirmation();
    const { services, image, nowMs } = this.#context;
    const { budget, watches } = services.fetches;
    this.#set.follow(image.lastOffset);
    watches.renew(this.#set, nowMs);
    const usable = Math.min(this.#bytesWanted, this.#set.bytesDue);
    const granted = yield* budget.take(usable);
    this.#bytesMax = granted < usable ? granted : this.#bytesWanted;
    yield* this.#readDue(granted);
    budget.giveBack(granted);
  }

  /** One is not asked when a watch stands on it that would have told of more to read. */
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
   * Whether waiting would bring nothing: there is enough to read, something is wrong, or no partition can
   * get more records.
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

  /** Of records. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Bytes that must become readable before the fetch is answered. */
  get missingBytes(): number {
    const missing = Math.min(this.#request.minBytes, this.#bytesMax) - this.#bytes;
    return missing <= 0 || this.#bytes === 0 ? missing : missing - this.#bytesLeftOut;
  }

  /**
   * Only whole batches are returned, so a limit is hardly ever reached. A partition with more records than it
   * gave counts as if it had (`DelayedFetch.tryComplete`).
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

  /** Keeps no records while nobody can have them, and hears of whatever becomes readable. */
  park(parked: ParkedFetch): void {
    for (const partition of this.#set.due.all()) {
      // One that is not there, or does not answer, tells of nothing.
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

  /** The answer is given, or nobody waits for it. Who has nothing to read need not be looked at next time. */
  end(): void {
    if (!this.#set.isKept) return this.#set.release();
    for (const partition of this.#set.due.all())
      if (this.#isAtEnd(partition)) this.#watch(partition);
  }

  /** It is due again when the watch tells of more. */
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
    // A partition that the client cannot see holds nobody up; it may be one of many (KafkaApis.handleFetch).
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
    // An id that has been a topic's in this session is one of a topic that is gone (CachedPartition).
    const name = partition.resolveName(topic?.name);
    if (name === undefined) return ErrorCode.UNKNOWN_TOPIC_ID;
    const refusal = this.#context.refusalOfTopic?.(name);
    if (refusal !== undefined) return refusal;
    const { currentLeaderEpoch } = partition.position;
    const found = findPartition(this.#context, topic, partition.index, currentLeaderEpoch);
    if (typeof found === "number") return found;
    // Nobody replicates from this node, so whoever says so is in no replica set
    // (Partition.followerReplicaOrThrow).
    if (this.isReplica) return ErrorCode.NOT_LEADER_OR_FOLLOWER;
    // Kafka fails over it where it reads.
    const bytesMax = Math.min(partition.position.maxBytes, this.#request.maxBytes);
    if (bytesMax < 0) return ErrorCode.UNKNOWN_SERVER_ERROR;
    partition.locate(this.#context.services.refs.of(topic!, partition.index), this.#readCommitted);
    return topic!;
  }

  /** What the partition would say, if a watch stands on it and it has nothing to read there. */
  #answerAtEnd(partition: FetchPartition, topic: TopicState): FetchReply | undefined {
    const { currentLeaderEpoch, lastFetchedEpoch } = partition.position;
    // Who does not wait is told how things are now, not how they were when we last heard of them.
    if (this.#request.maxWaitMs <= 0 || lastFetchedEpoch >= 0) return undefined;
    const { leaderEpoch } = topic.partitions[partition.index]!;
    if (currentLeaderEpoch !== -1 && currentLeaderEpoch !== leaderEpoch) return undefined;
    const { services, nowMs } = this.#context;
    return services.fetches.watches.answerAtEnd(partition, nowMs);
  }
}

/** The offset behind the last of these batches. */
function endOf(batches: Uint8Array, fetchOffset: number): number {
  let end = fetchOffset;
  for (let at = 0; at < batches.length; at += batchSizeOf(batches, at)) {
    end = nextOffsetOf(batches, at);
  }
  return end;
}

/** For the client there is no such partition. */
const invisibleErrors: ReadonlySet<ErrorCode> = new Set([
  ErrorCode.UNKNOWN_TOPIC_ID,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.TOPIC_AUTHORIZATION_FAILED,
]);

// Reads the partitions of a fetch within its byte limits (KIP-74, ReplicaManager.readFromLog): in
// order, each up to its own limit and to what the request has left; the first partition that has
// anything gives its first batch whole, however large, and from then on the limits are hard.
//
// Kafka reads one partition after another. Here as many are asked at once as the limits allow even if
// each gives all it may; what they did not use is left for the next wave. With a single partition, or
// with nothing to read, that is one round of questions.

export const noRecords = new Uint8Array(0);

/**
 * The answer of a partition that cannot be read (`FetchResponse.partitionResponse`). Kafka tells of no
 * aborted transactions where it has not got as far as the log, and of none being known where it has.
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
    records: noRecords,
    divergingEpoch: null,
    abortedTransactions,
  };
}

type ReadOptions = {
  readonly bytesMax: number;
  readonly readCommitted: boolean;
  /** How to ask a partition for up to so many bytes, or for its first batch whole. */
  readonly question: (partition: FetchPartition, maxBytes: number, wholeFirst: boolean) => Effect;
};

/** Replies in the order of the partitions. */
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
        // The first partition with records, and its first batch is larger than its limit.
        const [again] = yield* askAll<FetchReply>([
          options.question(partition, limitOf(partition, left.bytes), true),
        ]);
        reply = replyOf(again!);
      }
      if (reply.hasMoved === true) yield* adopt(reply.records);
      replies.push(applyLimit(left, reply));
    }
  }
  return replies;
}

/** The partitions that may all give as much as they may; at least one. */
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

/** What a batch larger than its limit took from the others is not given twice. */
function applyLimit(left: Remaining, reply: FetchReply): FetchReply {
  const bytes = reply.records.length;
  if (bytes === 0) return reply;
  if (left.foundRecords && bytes > left.bytes) return { ...reply, records: noRecords };
  left.foundRecords = true;
  left.bytes = Math.max(0, left.bytes - bytes);
  return reply;
}

/**
 * A partition that does not answer is being moved, recovered or removed: the client looks for its
 * leader again. Consumers take no other retriable code for it (FetchCollector).
 */
function replyOf(answer: Outcome<FetchReply>): FetchReply {
  return answer.ok ? answer.value : failedRead(ErrorCode.NOT_LEADER_OR_FOLLOWER);
}

// How many bytes one fetch may read. The client and `fetch.max.bytes` give the upper bound; answers
// of this worker that are still in memory, because their clients have not taken them, lower it. Kafka
// hands files to the kernel and has no such memory to bound.
//
// What others are reading at this moment counts as if they got all they may. That is seldom so, and
// over soon: who would be left with little waits for them rather than ask again and again for a few
// kilobytes (the bench's row `tail-100` with two workers: 1.6 to 2.1 x the records).
//
// The limits of a fetch are soft (KIP-74): the first batch is returned whole whatever they are, so a
// small budget slows a consumer down and never stops it.

/** What every fetch gets, however full the memory is. */
export const FETCH_BUDGET_LEAST = 64 * 1024;
/** What is not worth waiting for more: consumers take so much of a partition by default. */
const ENOUGH_BYTES = 1024 * 1024;
/** Reads that take longer than this wait for a disk that stands still, and are not waited for. */
const WAIT_MS = 5;

type Memory = Pick<ResponseMemory, "bytesMax" | "unsentBytes">;

export class FetchBudget {
  readonly #memory: Memory;
  readonly #waiting = new Set<Signal>();
  #granted = 0;

  constructor(memory: Memory) {
    this.#memory = memory;
  }

  /** Bytes that fetches may be reading at present. */
  get granted(): number {
    return this.#granted;
  }

  /** At most `wanted`; give it back when the answer has been handed over. */
  *take(wanted: number): Routine<number> {
    const isShort = this.#granted > 0 && this.#free < Math.min(wanted, ENOUGH_BYTES);
    if (isShort || this.#waiting.size > 0) {
      const turn = newSignal();
      this.#waiting.add(turn);
      yield* waitFor(turn, WAIT_MS);
      this.#waiting.delete(turn);
    }
    const bytes = Math.min(wanted, Math.max(FETCH_BUDGET_LEAST, this.#free));
    this.#granted += bytes;
    this.#callNext();
    return bytes;
  }

  giveBack(bytes: number): void {
    this.#granted -= bytes;
    this.#callNext();
  }

  /** Half of what there is: who comes at the same time finds something too. */
  get #free(): number {
    const { bytesMax, unsentBytes } = this.#memory;
    return Math.floor((bytesMax - unsentBytes - this.#granted) / 2);
  }

  #callNext(): void {
    const [next] = this.#waiting;
    if (next === undefined || (this.#granted > 0 && this.#free < ENOUGH_BYTES)) return;
    this.#waiting.delete(next);
    fire(next);
  }
}
