// The reads of one fetch request: which partitions are asked, within what, and whether what they gave
// is enough to answer.

import type { TopicState } from "../../../metadata/image.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { FetchRequest } from "../../../../protocol/src/kafka/messages/01-fetch.ts";
import { batchSizeOf, nextOffsetOf } from "../../../../protocol/src/kafka/record-batch.ts";
import type { Effect, Routine } from "../../../runtime/routine.ts";
import { askEffect } from "../../../runtime/routine.ts";
import type { FetchReply } from "../../partition/messages.ts";
import { READ_COMMITTED } from "../isolation-level.ts";
import { findPartition, topicOf } from "../lookup.ts";
import type { RequestContext } from "../request-context.ts";
import type { FetchPartition } from "./fetch-partition.ts";
import type { FetchSet } from "./fetch-set.ts";
import type { FetchResult } from "./fetch-sessions.ts";
import type { ParkedFetch } from "./purgatory.ts";
import { failedRead, readInWaves, fetchableEndOf } from "./read-waves.ts";

const READ_TIMEOUT_MS = 30_000;

/** Whether it is a broker that asks, to replicate. */
export function isFromReplica({ replicaId, replicaState }: FetchRequest): boolean {
  return Math.max(replicaId, replicaState.replicaId) >= 0;
}

export class FetchReading {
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
      context.desk.quotas.fetchBytesMax(context),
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
    const { standing } = this.#context.desk;
    if (!standing.isSure) yield* standing.awaitAnswer();
    const { desk, image, nowMs } = this.#context;
    const { budget, watches } = desk.fetches;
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
    const replies = yield* readInWaves(readable, {
      bytesMax,
      readCommitted: this.#readCommitted,
      question: (partition, maxBytes, wholeFirst) =>
        this.#question(partition, maxBytes, wholeFirst),
    });
    for (const [at, partition] of readable.entries()) {
      const reply = replies[at]!;
      this.#note(partition, reply);
      this.#context.desk.fetches.watches.noteAnswer(partition, reply);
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
    this.#set.parked = parked;
  }

  unpark(parked: ParkedFetch): void {
    if (this.#set.parked === parked) this.#set.parked = undefined;
  }

  /** The answer is given, or nobody waits for it. Who has nothing to read need not be looked at next time. */
  end(): void {
    if (!this.#set.isKept) return this.#set.release();
    for (const partition of this.#set.due.all())
      if (this.#isAtEnd(partition)) this.#watch(partition);
  }

  /** It is due again when the watch tells of more. */
  #watch(partition: FetchPartition): void {
    const { watches } = this.#context.desk.fetches;
    watches.join(partition, this.#set, this.#context.nowMs);
    const reply = this.#replies.get(partition);
    if (reply !== undefined) watches.noteAnswer(partition, reply);
    if (this.#isAtEnd(partition)) this.#set.due.delete(partition);
  }

  #isAtEnd(partition: FetchPartition): boolean {
    const { fetchableEnd, position } = partition;
    const hasNothing = this.#replies.get(partition)?.records.length === 0;
    return hasNothing && fetchableEnd >= 0 && fetchableEnd === position.fetchOffset;
  }

  #refuse(partition: FetchPartition, errorCode: ErrorCode): void {
    const isHidden = hiding.has(errorCode);
    this.#replies.set(partition, failedRead(errorCode, isHidden ? [] : null));
    partition.fetchableEnd = -1;
    // A partition that the client cannot see holds nobody up; it may be one of many (KafkaApis.handleFetch).
    if (isHidden) this.#hiddenPartitions += 1;
    else this.#hasError = true;
  }

  #note(partition: FetchPartition, reply: FetchReply): void {
    this.#replies.set(partition, reply);
    this.#bytes += reply.records.length;
    const isGood = reply.errorCode === ErrorCode.NONE && reply.divergingEpoch === null;
    if (!isGood) this.#hasError = true;
    partition.fetchableEnd = isGood ? fetchableEndOf(reply, this.#readCommitted) : -1;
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

  #locate(partition: FetchPartition, topic: TopicState): void {
    const ref = this.#context.desk.refs.of(topic, partition.index);
    const readCommitted = this.#readCommitted;
    const { source } = partition;
    if (source?.ref === ref && source.readCommitted === readCommitted) return;
    partition.source = { ref, readCommitted };
  }

  #topic({ topic }: FetchPartition): TopicState | undefined {
    return topicOf(this.#context.image, topic.name ?? "", topic.topicId, topic.name === null);
  }

  #find(partition: FetchPartition): TopicState | ErrorCode {
    const topic = this.#topic(partition);
    partition.foundName = topic?.name ?? partition.foundName;
    // An id that has been a topic's in this session is one of a topic that is gone (CachedPartition).
    const name = partition.topic.name ?? partition.foundName;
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
    this.#locate(partition, topic!);
    return topic!;
  }

  /** What the partition would say, if a watch stands on it and it has nothing to read there. */
  #answerAtEnd(partition: FetchPartition, topic: TopicState): FetchReply | undefined {
    const { currentLeaderEpoch, lastFetchedEpoch } = partition.position;
    // Who does not wait is told how things are now, not how they were when we last heard of them.
    if (this.#request.maxWaitMs <= 0 || lastFetchedEpoch >= 0) return undefined;
    const { leaderEpoch } = topic.partitions[partition.index]!;
    if (currentLeaderEpoch !== -1 && currentLeaderEpoch !== leaderEpoch) return undefined;
    const { desk, nowMs } = this.#context;
    return desk.fetches.watches.answerAtEnd(partition, nowMs);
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
const hiding: ReadonlySet<ErrorCode> = new Set([
  ErrorCode.UNKNOWN_TOPIC_ID,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.TOPIC_AUTHORIZATION_FAILED,
]);
