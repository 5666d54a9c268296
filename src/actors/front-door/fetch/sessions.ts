// What a fetch request means in the light of its session (KIP-227), and what of the results goes into
// its answer.
//
//   session id  epoch  meaning
//   0           -1     no session, none wanted
//   0            0     full fetch; may found a session
//   n            0     ends session n, full fetch; may found another
//   n           -1     ends session n, full fetch
//   n           e > 0  incremental: changes of the session's partitions; all of them are fetched
//
// A full answer tells of every partition asked for. An incremental one tells only of those with
// records, an error, a diverging epoch, or a high watermark or log start other than told before.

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

/** What came of one partition. */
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
      // The client starts over with a full request and learns there that it gets no session.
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

  // ------------------------------------------------------------ the answer

  /** `results`: one for each partition that was looked at, in reading order. */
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

  /** For a client that may have nothing yet: its session stands where it stood, and a new one is not founded. */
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
      // Somebody else has used the session meanwhile: this client's view of it is out of date.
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

/** The partitions that a request names; of one named twice the last mention holds. */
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

// The fetch sessions of one worker (KIP-227) within `max.incremental.fetch.session.cache.slots`, with
// Kafka's rules of who has to go for whom (FetchSessionCache):
//   1. a session that nobody has used for two minutes goes first, the longest unused one;
//   2. else, among sessions older than two minutes, the one with the fewest partitions goes, if the
//      newcomer has more than it (or as many);
//   3. else the newcomer gets no session and keeps sending full requests.
//
// Sessions belong to no connection: a client may go on with one from another connection of the same
// worker. Ids are random and tell the worker, so one worker never takes another's for its own.

/** `FetchSessionCache.MIN_INCREMENTAL_FETCH_SESSION_EVICTION_MS` of Kafka. */
export const EVICTION_AFTER_MS = 120_000;

type FetchSession = {
  readonly id: number;
  /** What the next request must bring. */
  epoch: number;
  readonly usesTopicIds: boolean;
  readonly set: FetchSet;
  readonly createdMs: number;
  lastUsedMs: number;
};

export type FetchSessionCacheOptions = {
  readonly slots: number;
  /** Bounds memory, which slots alone do not: a session may name any number of partitions. */
  readonly partitionsMax: number;
  readonly workerIndex: number;
  readonly workerCount: number;
  readonly uint32: () => number;
};

const SESSION_ID_MAX = 0x7fff_ffff;

export class FetchSessionCache {
  readonly #options: FetchSessionCacheOptions;
  readonly #sessions = new Map<number, FetchSession>();
  /** Size per session as counted in `#partitionCount`. */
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

  /** A new session over the set, or none when nobody may be sent away for it. */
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

  /** The session was used, and its partitions may be others than before. */
  touch(session: FetchSession, nowMs: number): void {
    assert(this.#sessions.get(session.id) === session, "a session that was removed is used");
    session.lastUsedMs = nowMs;
    this.#count(session);
  }

  /** Whether the cache could hold so many partitions more. */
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
    // Only looked for when the cache is full, so a walk over the slots is cheap enough.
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
