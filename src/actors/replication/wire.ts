// The messages that replicators on different nodes exchange over the bulk lane. A follower
// subscribes to partitions and acknowledges what it has stored. The leader pushes records while the
// follower has room, without waiting for a round trip. Every field of an incoming message is
// validated.
//
// `sub` is the follower's id for a subscription: one partition, in one leader epoch, from one
// offset on. Ids are never reused, so a late or duplicate message names a subscription that has
// ended. A `session` identifies one stream under one broker epoch of the follower. It ends all
// earlier sessions and their subscriptions.
//
// Released nodes use this format, so names and field order must not change.

import type { Lease } from "../../base/lease.ts";
import { release, share } from "../../base/lease.ts";
import type { Check } from "../../base/message-checks.ts";
import { isCount, isErrorCode, isInt32, listOf, tuple } from "../../base/message-checks.ts";

export const CHANNEL = "replication";

export type Session = readonly [brokerEpoch: number, stream: number];

/** The follower's size limits. Kafka sends the equivalent in every fetch request. */
export type Limits = readonly [
  partitionBytes: number,
  messageBytes: number,
  /** The window: bytes sent and not yet acknowledged, across all partitions. */
  bytesInFlight: number,
];

export type FollowItem = readonly [
  sub: number,
  topicId: string,
  index: number,
  leaderEpoch: number,
  /** The follower has stored everything before this offset. */
  endOffset: number,
  lastEpoch: number,
  logStartOffset: number,
];

export type HaveItem = readonly [
  sub: number,
  endOffset: number,
  logStartOffset: number,
  /** Total bytes of this subscription that the follower has processed. */
  bytesAcknowledged: number,
];

export type FollowerMessage =
  | readonly ["follow", Session, Limits, readonly FollowItem[]]
  | readonly ["have", Session, readonly HaveItem[]]
  | readonly ["leave", Session, readonly number[]];

export type RecordsItem = readonly [
  sub: number,
  /**
   * The end of the previous batches, and the end of these. Compaction can leave gaps between
   * batches.
   */
  from: number,
  to: number,
  highWatermark: number,
  logStartOffset: number,
  /** Whole batches. A batch that is larger than a message comes in pieces. */
  batches: Lease,
  /** Remaining bytes of the same batch, which follow in the next messages. */
  bytesToCome: number,
];

export type MarksItem = readonly [sub: number, highWatermark: number, logStartOffset: number];

export type LeaderMessage =
  | readonly ["records", readonly RecordsItem[]]
  | readonly ["marks", readonly MarksItem[]]
  /** The follower's log has diverged. `endOffset` is where `epoch` ends in the leader's log. */
  | readonly ["diverges", sub: number, epoch: number, endOffset: number]
  /** The leader's log starts past the end of the follower's. */
  | readonly ["begins", sub: number, logStartOffset: number]
  | readonly ["ended", sub: number, errorCode: number];

// ---------------------------------------------------------------- writing

/** Items per message. Longer lists are split. */
const ITEMS_MAX = 2000;

/** Splits a list into chunks that each fit in one message. */
export function* inMessages<T>(items: readonly T[]): Generator<readonly T[]> {
  if (items.length > 0 && items.length <= ITEMS_MAX) return yield items;
  for (let at = 0; at < items.length; at += ITEMS_MAX) yield items.slice(at, at + ITEMS_MAX);
}

/** The most efficient message size for the lane. A larger item gets a message of its own. */
const MESSAGE_BYTES = 1024 * 1024;
/** The lane's limit is 16 MiB. */
const PIECE_BYTES = 8 * 1024 * 1024;

/**
 * Packs the records of many partitions into few messages of at most `bytesMax`. A single item may
 * exceed that.
 */
export function* recordsMessages(
  items: readonly RecordsItem[],
  bytesMax: number,
): Generator<LeaderMessage> {
  const limit = Math.min(bytesMax, MESSAGE_BYTES);
  let group: RecordsItem[] = [];
  let bytes = 0;
  for (const item of items) {
    const { length } = item[5];
    const isFull = bytes + length > limit || group.length === ITEMS_MAX;
    if (isFull && group.length > 0) {
      yield ["records", group];
      group = [];
      bytes = 0;
    }
    if (length > PIECE_BYTES) yield* piecesOf(item);
    else {
      group.push(item);
      bytes += length;
    }
  }
  if (group.length > 0) yield ["records", group];
}

/** Replaces the item's lease with one for each piece. */
function* piecesOf(item: RecordsItem): Generator<LeaderMessage> {
  const [sub, from, to, highWatermark, logStartOffset, batches] = item;
  for (let at = 0; at < batches.length; at += PIECE_BYTES) {
    const piece = share(batches, batches.subarray(at, at + PIECE_BYTES));
    const bytesToCome = batches.length - at - piece.length;
    yield ["records", [[sub, from, to, highWatermark, logStartOffset, piece, bytesToCome]]];
  }
  release(batches);
}

// ---------------------------------------------------------------- reading

const TOPIC_ID_LENGTH_MAX = 64;

/** Returns undefined if the message is malformed. */
export function readMessage(value: unknown): FollowerMessage | LeaderMessage | undefined {
  if (!Array.isArray(value)) return undefined;
  const form = forms.get(value[0]);
  if (form === undefined || value.length !== form.length + 1) return undefined;
  if (!form.every((isValid, at) => isValid(value[at + 1]))) return undefined;
  return value as unknown as FollowerMessage | LeaderMessage;
}

export function isFromFollower(
  message: FollowerMessage | LeaderMessage,
): message is FollowerMessage {
  return message[0] === "follow" || message[0] === "have" || message[0] === "leave";
}

type Form = readonly Check[];

const isCountOrNone: Check = (value) => value === -1 || isCount(value);
const isEpoch: Check = (value) => value === -1 || isInt32(value);
const isBytes: Check = (value) => value instanceof Uint8Array;
const isTopicId: Check = (value) =>
  typeof value === "string" && value.length > 0 && value.length <= TOPIC_ID_LENGTH_MAX;

const isSession = tuple(isCountOrNone, isCount);
const isFollow = tuple(isCount, isTopicId, isInt32, isInt32, isCount, isEpoch, isCount);

const forms: ReadonlyMap<unknown, Form> = new Map<(FollowerMessage | LeaderMessage)[0], Form>([
  ["follow", [isSession, tuple(isCount, isCount, isCount), listOf(isFollow, ITEMS_MAX)]],
  ["have", [isSession, listOf(tuple(isCount, isCount, isCount, isCount), ITEMS_MAX)]],
  ["leave", [isSession, listOf(isCount, ITEMS_MAX)]],
  [
    "records",
    [listOf(tuple(isCount, isCount, isCount, isCountOrNone, isCount, isBytes, isCount), ITEMS_MAX)],
  ],
  ["marks", [listOf(tuple(isCount, isCountOrNone, isCount), ITEMS_MAX)]],
  ["diverges", [isCount, isEpoch, isCount]],
  ["begins", [isCount, isCount]],
  ["ended", [isCount, isErrorCode]],
]);
