// Incremental fetch sessions (KIP-227): which partitions a request covers, which of them go into
// the response, and which sessions are cached.
//
//   session id  epoch  meaning
//   0           -1     full fetch without a session
//   0            0     full fetch that may create a session
//   n            0     closes session n, then a full fetch that may create another
//   n           -1     closes session n, then a full fetch
//   n           e > 0  incremental fetch: updates the session's partitions and fetches them all
//
// A full response includes every requested partition. An incremental response includes only those
// with records, an error, a diverging epoch, or a new high watermark or log start offset.

import { assert } from "../../../../protocol/src/base/assert.ts";
import { ZERO_UUID } from "../../../../protocol/src/base/uuid.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { FetchRequest } from "../../../../protocol/src/kafka/messages/01-fetch.ts";
import type { FetchReply } from "../../partition/messages.ts";
import type { FetchPartitions, TopicKey } from "./watches.ts";
import { FetchPartition, fetchPartitionKey, FetchSet } from "./watches.ts";

type Opened = { readonly set: FetchSet };
type OpenedFetch = Opened &
  (
    | { readonly kind: "refused"; readonly errorCode: ErrorCode }
    | { readonly kind: "sessionless" }
    | { readonly kind: "full"; readonly usesTopicIds: boolean }
    | { readonly kind: "incremental"; readonly session: FetchSession; readonly nextEpoch: number }
  );

export type FetchResult = { readonly partition: FetchPartition; readonly reply: FetchReply };

export type FetchConclusion = {
  readonly errorCode: ErrorCode;
  readonly sessionId: number;
  readonly results: readonly FetchResult[];
};

const FINAL_EPOCH = -1;
const INITIAL_EPOCH = 0;
const EPOCH_MAX = 0x7fff_ffff;
export class FetchSessions {
  readonly #cache: FetchSessionCache;

  constructor(cache: FetchSessionCache) {
    this.#cache = cache;
  }

  // ------------------------------------------------------------ the request

  open(request: FetchRequest, usesTopicIds: boolean, nowMs: number): OpenedFetch {
    const { sessionId, sessionEpoch } = request;
    if (sessionEpoch === INITIAL_EPOCH || sessionEpoch === FINAL_EPOCH) {
      const ended = this.#cache.get(sessionId);
      if (ended !== undefined) this.#cache.remove(ended);
      const set = new FetchSet(partitionsOf(request, usesTopicIds));
      if (sessionEpoch === FINAL_EPOCH) return { kind: "sessionless", set };
      return { kind: "full", usesTopicIds, set };
    }
    const session = this.#cache.get(sessionId);
    if (session === undefined) return refused(ErrorCode.FETCH_SESSION_ID_NOT_FOUND);
    if (session.epoch !== sessionEpoch) return refused(ErrorCode.INVALID_FETCH_SESSION_EPOCH);
    if (session.usesTopicIds !== usesTopicIds) {
      return refused(ErrorCode.FETCH_SESSION_TOPIC_ID_ERROR);
    }
    return this.#openIncremental(session, request, nowMs);
  }

  #openIncremental(session: FetchSession, request: FetchRequest, nowMs: number): OpenedFetch {
    const changes = partitionsOf(request, session.usesTopicIds);
    if (!this.#cache.hasRoomFor(changes.size)) {
      // The client falls back to a full request, which won't get a session.
      this.#cache.remove(session);
      return refused(ErrorCode.FETCH_SESSION_ID_NOT_FOUND);
    }
    const { set } = session;
    for (const [key, change] of changes) set.upsert(key, change);
    for (const { topic, topicId, partitions } of request.forgottenTopicsData) {
      const topicKey = keyOf(topic, topicId, session.usesTopicIds);
      for (const index of partitions) set.forget(fetchPartitionKey(topicKey, index));
    }
    if (set.partitions.size === 0) {
      this.#cache.remove(session);
      return { kind: "sessionless", set };
    }
    this.#cache.touch(session, nowMs);
    session.epoch = session.epoch === EPOCH_MAX ? 1 : session.epoch + 1;
    return { kind: "incremental", session, nextEpoch: session.epoch, set };
  }

  // ------------------------------------------------------------ the response

  /** `results` has one entry per partition that was checked, in read order. */
  conclude(opened: OpenedFetch, results: readonly FetchResult[], nowMs: number): FetchConclusion {
    switch (opened.kind) {
      case "refused":
        return { errorCode: opened.errorCode, sessionId: 0, results: [] };
      case "sessionless":
        return { errorCode: ErrorCode.NONE, sessionId: 0, results };
      case "full":
        return this.#concludeFull(opened, results, nowMs);
      case "incremental":
        return this.#concludeIncremental(opened, results);
    }
  }

  /** An empty result for a throttled client. Doesn't mark anything as sent or create a session. */
  concludeThrottled(opened: OpenedFetch): FetchConclusion {
    if (opened.kind === "incremental") return this.#concludeIncremental(opened, []);
    return { errorCode: ErrorCode.NONE, sessionId: 0, results: [] };
  }

  #concludeFull(
    opened: Extract<OpenedFetch, { kind: "full" }>,
    results: readonly FetchResult[],
    nowMs: number,
  ): FetchConclusion {
    const session = this.#cache.create(opened.set, opened.usesTopicIds, nowMs);
    for (const { partition, reply } of results) partition.noteSent(reply);
    return { errorCode: ErrorCode.NONE, sessionId: session?.id ?? 0, results };
  }

  #concludeIncremental(
    { session, nextEpoch }: Extract<OpenedFetch, { kind: "incremental" }>,
    results: readonly FetchResult[],
  ): FetchConclusion {
    const isStillThere = this.#cache.get(session.id) === session;
    if (isStillThere && session.epoch !== nextEpoch) {
      // Another request used the session in the meantime, so this one's view is stale.
      const errorCode = ErrorCode.INVALID_FETCH_SESSION_EPOCH;
      return { errorCode, sessionId: session.id, results: [] };
    }
    const changed = results.filter(({ partition, reply }) => {
      const isNews = partition.hasNews(reply);
      partition.noteSent(reply);
      if (isNews && reply.records.length > 0) session.set.moveToEnd(partition);
      return isNews;
    });
    return { errorCode: ErrorCode.NONE, sessionId: session.id, results: changed };
  }
}

function refused(errorCode: ErrorCode): OpenedFetch {
  return { kind: "refused", errorCode, set: new FetchSet(new Map()) };
}

function keyOf(name: string, topicId: string, usesTopicIds: boolean): TopicKey {
  return usesTopicIds ? { name: null, topicId } : { name, topicId: ZERO_UUID };
}

/** The partitions in a request. If one is listed twice, the last entry wins. */
function partitionsOf({ topics }: FetchRequest, usesTopicIds: boolean): FetchPartitions {
  const partitions: FetchPartitions = new Map();
  for (const { topic, topicId, partitions: ofTopic } of topics) {
    const key = keyOf(topic, topicId, usesTopicIds);
    for (const each of ofTopic) {
      const partition = new FetchPartition(key, each.partition, {
        fetchOffset: each.fetchOffset,
        currentLeaderEpoch: each.currentLeaderEpoch,
        lastFetchedEpoch: each.lastFetchedEpoch,
        maxBytes: each.partitionMaxBytes,
      });
      partitions.set(fetchPartitionKey(key, each.partition), partition);
    }
  }
  return partitions;
}

// ------------------------------------------------------------ the session cache

/** Kafka's `FetchSessionCache.MIN_INCREMENTAL_FETCH_SESSION_EVICTION_MS`. */
export const EVICTION_AFTER_MS = 120_000;

type FetchSession = {
  readonly id: number;
  /** Epoch expected in the next request. */
  epoch: number;
  readonly usesTopicIds: boolean;
  readonly set: FetchSet;
  readonly createdMs: number;
  lastUsedMs: number;
};

export type FetchSessionCacheOptions = {
  readonly slots: number;
  /** Limits memory. Slots alone don't, because a session can have any number of partitions. */
  readonly partitionsMax: number;
  readonly workerIndex: number;
  readonly workerCount: number;
  readonly uint32: () => number;
};

const SESSION_ID_MAX = 0x7fff_ffff;

/**
 * One worker's sessions, limited by `max.incremental.fetch.session.cache.slots`. A full cache
 * follows the rules of Kafka's `FetchSessionCache`:
 *
 * 1. Evict the least recently used session if it has been idle for two minutes.
 * 2. Otherwise, evict the smallest session older than two minutes, unless the new one is smaller.
 * 3. Otherwise, create no session. The client keeps sending full requests.
 *
 * A client can continue its session on any connection to the same worker. Ids are random but encode
 * the worker, so one worker never mistakes another's session for its own.
 */
export class FetchSessionCache {
  readonly #options: FetchSessionCacheOptions;
  readonly #sessions = new Map<number, FetchSession>();
  /** Each session's contribution to `#partitionCount`. */
  readonly #sizes = new Map<number, number>();
  #partitionCount = 0;
  #evictions = 0;

  constructor(options: FetchSessionCacheOptions) {
    this.#options = options;
  }

  get slots(): number {
    return this.#options.slots;
  }

  get size(): number {
    return this.#sessions.size;
  }

  get partitionCount(): number {
    return this.#partitionCount;
  }

  get evictions(): number {
    return this.#evictions;
  }

  get(id: number): FetchSession | undefined {
    return this.#sessions.get(id);
  }

  /** Creates a session. Returns undefined if the cache is full and nothing can be evicted. */
  create(set: FetchSet, usesTopicIds: boolean, nowMs: number): FetchSession | undefined {
    const { slots, partitionsMax } = this.#options;
    const { partitions } = set;
    if (this.#partitionCount + partitions.size > partitionsMax) return undefined;
    if (this.#sessions.size >= slots && !this.#tryEvict(partitions.size, nowMs)) return undefined;
    const session: FetchSession = {
      id: this.#newId(),
      epoch: 1,
      usesTopicIds,
      set,
      createdMs: nowMs,
      lastUsedMs: nowMs,
    };
    set.keep();
    this.#sessions.set(session.id, session);
    this.#count(session);
    return session;
  }

  /** Marks the session as used and recounts its partitions. */
  touch(session: FetchSession, nowMs: number): void {
    assert(this.#sessions.get(session.id) === session, "a removed session was used");
    session.lastUsedMs = nowMs;
    this.#count(session);
  }

  hasRoomFor(partitionsMore: number): boolean {
    return this.#partitionCount + partitionsMore <= this.#options.partitionsMax;
  }

  remove(session: FetchSession): void {
    if (this.#sessions.get(session.id) !== session) return;
    this.#sessions.delete(session.id);
    this.#partitionCount -= this.#sizes.get(session.id) ?? 0;
    this.#sizes.delete(session.id);
    session.set.release();
  }

  #count(session: FetchSession): void {
    this.#partitionCount += session.set.partitions.size - (this.#sizes.get(session.id) ?? 0);
    this.#sizes.set(session.id, session.set.partitions.size);
  }

  #tryEvict(newcomerSize: number, nowMs: number): boolean {
    // This only runs when the cache is full, so a linear scan is cheap enough.
    let longestUnused: FetchSession | undefined;
    let smallest: FetchSession | undefined;
    for (const session of this.#sessions.values()) {
      const isLonger = session.lastUsedMs < (longestUnused?.lastUsedMs ?? Infinity);
      if (isLonger) longestUnused = session;
      if (nowMs - session.createdMs <= EVICTION_AFTER_MS) continue;
      if (smallest === undefined || evictsBefore(session, smallest)) smallest = session;
    }
    if (longestUnused === undefined) return false;
    if (nowMs - longestUnused.lastUsedMs > EVICTION_AFTER_MS) return this.#evict(longestUnused);
    if (smallest === undefined || newcomerSize < smallest.set.partitions.size) return false;
    return this.#evict(smallest);
  }

  #evict(session: FetchSession): boolean {
    this.#evictions += 1;
    this.remove(session);
    return true;
  }

  #newId(): number {
    const { workerIndex, workerCount, uint32 } = this.#options;
    for (;;) {
      const drawn = uint32() % SESSION_ID_MAX;
      const id = drawn - (drawn % workerCount) + workerIndex;
      if (id > 0 && id <= SESSION_ID_MAX && !this.#sessions.has(id)) return id;
    }
  }
}

function evictsBefore(one: FetchSession, other: FetchSession): boolean {
  const difference = one.set.partitions.size - other.set.partitions.size;
  return difference === 0 ? one.id < other.id : difference < 0;
}
