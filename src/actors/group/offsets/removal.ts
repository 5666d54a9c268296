// Removes offsets: on request (OffsetDelete), with their topic, with their group (DeleteGroups), or
// when they expire. Each removal writes a tombstone. The offsets to remove are chosen only after
// all earlier writes have finished, so in-flight commits aren't missed.

import { ZERO_UUID } from "../../../../protocol/src/base/uuid.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { CoordinatorRecord } from "../../coordinator/records.ts";
import { groupTombstones } from "../consumer/change.ts";
import { encodeConsumerGroupRecord } from "../consumer/records.ts";
import type { DeletedTopic, TopicList, TopicPartitions } from "../messages.ts";
import { catalogOf } from "../messages.ts";
import { groupMetadataTombstone, offsetTombstone } from "../records.ts";
import type { GroupState, Reply } from "../state.ts";
import type { OffsetOfPartition, StoredOffset } from "./offset-store.ts";

/** Well below any reasonable `max.message.bytes`. Remaining tombstones go in the next batch. */
const BATCH_BYTES = 128 * 1024;

type TopicPartition = { readonly topic: string; readonly partition: number };
type TombstoneBatch = {
  readonly removed: readonly TopicPartition[];
  readonly records: readonly CoordinatorRecord[];
  readonly isLast: boolean;
};
const emptyBatch: TombstoneBatch = { removed: [], records: [], isLast: true };

export function deleteOffsets(
  g: GroupState,
  topics: readonly TopicPartitions[],
  replyTo: Reply<"deleteOffsets">,
): void {
  const { classic, consumer } = g;
  if (g.isUnknown) return g.refuse<"deleteOffsets">(replyTo, ErrorCode.GROUP_ID_NOT_FOUND);
  if (classic.state !== "Empty" && !classic.usesConsumerProtocol) {
    return g.refuse<"deleteOffsets">(replyTo, ErrorCode.NON_EMPTY_GROUP);
  }
  const errorCodes: ErrorCode[] = [];
  const wanted: TopicPartition[] = [];
  const read = consumer && consumer.allSubscribedTopics();
  for (const { name: topic, partitions } of topics) {
    const isRead = read?.has(topic) ?? classic.isSubscribedTo(topic);
    for (const partition of partitions) {
      errorCodes.push(isRead ? ErrorCode.GROUP_SUBSCRIBED_TO_TOPIC : ErrorCode.NONE);
      if (!isRead) wanted.push({ topic, partition });
    }
  }
  const known = (): TopicPartition[] =>
    wanted.filter(
      ({ topic, partition }) =>
        g.offsets.get(topic, partition) !== undefined ||
        g.offsets.transactions.has(topic, partition),
    );
  remove(g, known, (errorCode) => {
    if (errorCode === ErrorCode.NONE) g.out.reply(replyTo, { errorCodes });
    else g.refuse<"deleteOffsets">(replyTo, errorCode);
  });
}

export function removeOffsetsOfTopics(g: GroupState, topics: readonly DeletedTopic[]): void {
  const ofTopics = (): TopicPartition[] =>
    topics.flatMap(({ name, topicId }) =>
      offsetsOf(g, [name]).filter(
        ({ stored }) => stored.topicId === topicId || stored.topicId === ZERO_UUID,
      ),
    );
  remove(g, ofTopics, (errorCode) =>
    logFailure(g, "cannot remove committed offsets of a deleted topic", errorCode),
  );
}

/**
 * Handles topics that were deleted while the group had no coordinator, such as during a failover.
 * Otherwise a consumer of a new topic with the same name would start in the middle of it.
 */
export function removeOffsetsOfMissingTopics(g: GroupState, topics: TopicList): void {
  if (topics.version < 0) return;
  const catalog = catalogOf(topics);
  const ids = new Set(offsetsOf(g).map(({ stored }) => stored.topicId));
  const lost = new Set([...ids].filter((id) => id !== ZERO_UUID && catalog.byId(id) === undefined));
  if (lost.size === 0) return;
  const isLost = (stored: StoredOffset | undefined): boolean =>
    stored === undefined || lost.has(stored.topicId);
  remove(
    g,
    () =>
      offsetsOf(g).filter(
        ({ topic, partition, stored }) => isLost(stored) && isLost(g.offsets.get(topic, partition)),
      ),
    (errorCode) => logFailure(g, "cannot remove committed offsets of a deleted topic", errorCode),
  );
}

/** Removes expired offsets (KIP-211), and then the group itself if nothing is left. */
export function expireOffsets(g: GroupState): void {
  remove(
    g,
    () => expiredOffsets(g),
    (errorCode) => {
      logFailure(g, "cannot remove expired committed offsets", errorCode);
      if (errorCode === ErrorCode.NONE) removeGroupIfEmpty(g);
    },
  );
}

function expiredOffsets(g: GroupState): TopicPartition[] {
  const nowMs = g.environment.wallMs();
  const removed: TopicPartition[] = [];
  const read = g.consumer && g.consumer.allSubscribedTopics();
  for (const [topic, partitions] of g.offsets.topics) {
    if (read?.has(topic) === true) continue;
    for (const [partition, stored] of partitions) {
      // Keep an offset that an open transaction is about to replace.
      if (g.offsets.transactions.has(topic, partition)) continue;
      if (isExpired(g, topic, stored, nowMs)) removed.push({ topic, partition });
    }
  }
  return removed;
}

/** For a consumer group, the caller has already skipped subscribed topics. */
function isExpired(g: GroupState, topic: string, stored: StoredOffset, nowMs: number): boolean {
  const { classic, consumer } = g;
  let sinceMs = stored.commitTimestampMs;
  if (consumer === undefined && classic.protocolType !== null) {
    if (classic.state === "Empty") {
      // Retention starts when the last member left, since the consumers may come back.
      if (classic.stateSinceMs >= 0) sinceMs = classic.stateSinceMs;
    } else if (classic.state !== "Stable" || classic.isSubscribedTo(topic)) return false;
    else if (!classic.usesConsumerProtocol || classic.subscribedTopics === undefined) return false;
  }
  if (stored.expireTimestampMs >= 0) return nowMs >= stored.expireTimestampMs;
  return nowMs - sinceMs >= g.config.offsetsRetentionMs;
}

function removeGroupIfEmpty(g: GroupState): void {
  if (!isEmpty(g) || !g.offsets.isEmpty || g.isUnknown) return;
  // A member is about to join.
  if (g.classic.pendingJoins.size > 0) return;
  removeGroup(g, (errorCode) => logFailure(g, "cannot remove an empty group", errorCode));
}

export function deleteGroup(g: GroupState, replyTo: Reply<"deleteGroup">): void {
  const answer = (errorCode: ErrorCode): void => g.out.reply(replyTo, { errorCode });
  if (!isEmpty(g)) return answer(ErrorCode.NON_EMPTY_GROUP);
  if (g.isUnknown && g.journal.isIdle) return answer(ErrorCode.GROUP_ID_NOT_FOUND);
  removeGroup(g, answer);
}

function isEmpty({ classic, consumer }: GroupState): boolean {
  return classic.state === "Empty" && (consumer === undefined || consumer.members.size === 0);
}

/** Writes tombstones for all of the group's records. Requests are rejected in the meantime. */
function removeGroup(g: GroupState, settle: (errorCode: ErrorCode) => void): void {
  g.startDeleting();
  let isStillEmpty = false;
  let batch = emptyBatch;
  const records = (): readonly CoordinatorRecord[] => {
    // The last member's departure may have been rolled back.
    isStillEmpty = isEmpty(g);
    if (!isStillEmpty) return [];
    batch = nextBatch(g, offsetsOf(g));
    if (!batch.isLast) return batch.records;
    const { groupId, consumer } = g;
    const members = (consumer ? groupTombstones(consumer) : []).map((record) =>
      encodeConsumerGroupRecord(groupId, record),
    );
    const classic = g.isClassicStored ? [groupMetadataTombstone(groupId)] : [];
    return [...batch.records, ...members, ...classic];
  };
  g.journal.appendAlone(records, (errorCode, baseOffset) => {
    g.stopDeleting();
    if (errorCode !== ErrorCode.NONE) return settle(errorCode);
    if (!isStillEmpty) return settle(ErrorCode.NON_EMPTY_GROUP);
    applyTombstones(g, batch.removed, baseOffset);
    if (!batch.isLast) return removeGroup(g, settle);
    g.reset();
    settle(ErrorCode.NONE);
  });
}

/** Calls `find` again for each batch, so an offset that was committed in the meantime survives. */
function remove(
  g: GroupState,
  find: () => readonly TopicPartition[],
  settle: (errorCode: ErrorCode) => void,
): void {
  let batch = emptyBatch;
  const records = (): readonly CoordinatorRecord[] => {
    batch = nextBatch(g, find());
    return batch.records;
  };
  g.journal.appendAlone(records, (errorCode, baseOffset) => {
    if (errorCode !== ErrorCode.NONE) return settle(errorCode);
    applyTombstones(g, batch.removed, baseOffset);
    if (batch.isLast) settle(ErrorCode.NONE);
    else remove(g, find, settle);
  });
}

function nextBatch({ groupId }: GroupState, all: readonly TopicPartition[]): TombstoneBatch {
  const records: CoordinatorRecord[] = [];
  for (let bytes = 0; records.length < all.length && bytes < BATCH_BYTES;) {
    const { topic, partition } = all[records.length]!;
    const record = offsetTombstone(groupId, topic, partition);
    records.push(record);
    bytes += record.key.length;
  }
  const removed = all.slice(0, records.length);
  return { removed, records, isLast: removed.length === all.length };
}

function applyTombstones(
  g: GroupState,
  removed: readonly TopicPartition[],
  recordOffset: number,
): void {
  for (const { topic, partition } of removed) g.offsets.remove(topic, partition, recordOffset);
}

/** Returns committed and pending offsets for `topics`, or for all. A partition can appear twice. */
function offsetsOf({ offsets }: GroupState, topics?: readonly string[]): OffsetOfPartition[] {
  const committed = (topics ?? [...offsets.topics.keys()]).flatMap((topic) =>
    [...(offsets.topics.get(topic) ?? [])].map(([partition, stored]) => ({
      topic,
      partition,
      stored,
    })),
  );
  const open = [...offsets.transactions].filter(({ topic }) => topics?.includes(topic) ?? true);
  return [...committed, ...open];
}

function logFailure(g: GroupState, event: string, errorCode: ErrorCode): void {
  if (errorCode === ErrorCode.NONE) return;
  g.out.log("warn", event, { groupId: g.groupId, errorCode });
}
