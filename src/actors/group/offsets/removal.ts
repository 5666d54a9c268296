// Offsets that go: because somebody asks (OffsetDelete), with their topic, with their group
// (DeleteGroups), or because they are too old. Each is a tombstone in the log. What is to go is worked
// out when everything before it is settled, so that no commit on its way is overlooked.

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

/** Far below every sensible `max.message.bytes`. What there is more of goes with the next batch. */
const BATCH_BYTES = 128 * 1024;

type TopicPartition = { readonly topic: string; readonly partition: number };
/** Tombstones of one batch. */
type TombstoneBatch = {
  readonly removed: readonly TopicPartition[];
  readonly records: readonly CoordinatorRecord[];
  /** Nothing is left for another. */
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

/** The topics are gone, so their offsets mean nothing. */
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
 * Topics that went while nobody coordinated the group, such as in the moment when another node took over. A
 * consumer of the next topic of that name would begin in the middle of it.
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

/** Offsets that nobody needs by Kafka's rule (KIP-211), and the group when nothing is left of it. */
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
      // One that a transaction is about to replace stays until that has ended.
      if (g.offsets.transactions.has(topic, partition)) continue;
      if (isExpired(g, topic, stored, nowMs)) removed.push({ topic, partition });
    }
  }
  return removed;
}

/** Of a topic that no member of a consumer group reads. */
function isExpired(g: GroupState, topic: string, stored: StoredOffset, nowMs: number): boolean {
  const { classic, consumer } = g;
  let sinceMs = stored.commitTimestampMs;
  if (consumer === undefined && classic.protocolType !== null) {
    if (classic.state === "Empty") {
      // Its consumers may be back any time; it counts from when the last of them left.
      if (classic.stateSinceMs >= 0) sinceMs = classic.stateSinceMs;
    } else if (classic.state !== "Stable" || classic.isSubscribedTo(topic)) return false;
    else if (!classic.usesConsumerProtocol || classic.subscribedTopics === undefined) return false;
  }
  if (stored.expireTimestampMs >= 0) return nowMs >= stored.expireTimestampMs;
  return nowMs - sinceMs >= g.config.offsetsRetentionMs;
}

function removeGroupIfEmpty(g: GroupState): void {
  if (!isEmpty(g) || !g.offsets.isEmpty || g.isUnknown) return;
  // Somebody is about to come in.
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

/** Everything of the group in the log is made void. Nobody may come in meanwhile. */
function removeGroup(g: GroupState, settle: (errorCode: ErrorCode) => void): void {
  g.startDeleting();
  let isStillEmpty = false;
  let batch = emptyBatch;
  const records = (): readonly CoordinatorRecord[] => {
    // That its last member has left may have been taken back.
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

/** `find` is asked anew for each batch: who has committed again meanwhile keeps that. */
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

/** What it has for these topics, in transactions as well; all without. A partition may be in it twice. */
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
