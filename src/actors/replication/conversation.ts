// What replicators of two nodes say to each other on the bulk lane. The follower's says what it wants and up
// to where it has that; the leader's pushes records as long as the follower has room for them, so that no
// round trip is waited for. What comes from another node is checked field by field; nothing of it is believed.
//
// `sub` is the follower's number for a partition in one epoch from one offset on, and is never used again. So
// whatever comes late, or twice, names something that is over. A `session` is one stream of one run of the
// follower's node, and ends the sessions before it, with all that they had followed.

import type { Check } from "../../base/message-checks.ts";
import { isCount, isErrorCode, isInt32, listOf, tuple } from "../../base/message-checks.ts";

export const CHANNEL = "replication";

export type Session = readonly [brokerEpoch: number, stream: number];

/** What the follower takes: its own settings, as a fetch of Kafka's has them in every request. */
export type Limits = readonly [
  partitionBytes: number,
  messageBytes: number,
  /** Sent and not yet dealt with, of all partitions. */
  bytesInFlight: number,
];

export type FollowItem = readonly [
  sub: number,
  topicId: string,
  index: number,
  leaderEpoch: number,
  /** All before it counts at the follower by the topic's flush policy. */
  endOffset: number,
  lastEpoch: number,
  logStartOffset: number,
];

export type HaveItem = readonly [
  sub: number,
  endOffset: number,
  logStartOffset: number,
  /** Of all that was sent for this `sub`: what counts, and what was in vain. */
  bytesTaken: number,
];

export type FollowerMessage =
  | readonly ["follow", Session, Limits, readonly FollowItem[]]
  | readonly ["have", Session, readonly HaveItem[]]
  | readonly ["leave", Session, readonly number[]];

export type RecordsItem = readonly [
  sub: number,
  /** Where the batches before them ended, and where these do. Compaction leaves gaps between batches. */
  from: number,
  to: number,
  highWatermark: number,
  logStartOffset: number,
  /** Whole batches, but for one that is larger than a message: that comes in pieces. */
  batches: Uint8Array,
  /** Of the same batch, in the next messages. */
  bytesToCome: number,
];

export type MarksItem = readonly [sub: number, highWatermark: number, logStartOffset: number];

export type LeaderMessage =
  | readonly ["records", readonly RecordsItem[]]
  | readonly ["marks", readonly MarksItem[]]
  /** The follower's log has parted from the leader's: `endOffset` is where the leader's has its `epoch` end. */
  | readonly ["diverges", sub: number, epoch: number, endOffset: number]
  /** The leader's log begins behind the follower's end. */
  | readonly ["begins", sub: number, logStartOffset: number]
  | readonly ["ended", sub: number, errorCode: number];

// ---------------------------------------------------------------- reading

/** Of one message. A node that follows more partitions says so in several. */
export const ITEMS_MAX = 2000;

/** As many as fit into each. */
export function* inMessages<T>(items: readonly T[]): Generator<readonly T[]> {
  if (items.length > 0 && items.length <= ITEMS_MAX) return yield items;
  for (let at = 0; at < items.length; at += ITEMS_MAX) yield items.slice(at, at + ITEMS_MAX);
}

const TOPIC_ID_LENGTH_MAX = 64;

/** Undefined when it makes no sense. */
export function readMessage(value: unknown): FollowerMessage | LeaderMessage | undefined {
  if (!Array.isArray(value)) return undefined;
  const form = forms.get(value[0]);
  if (form === undefined || value.length !== form.length + 1) return undefined;
  if (!form.every((isRight, at) => isRight(value[at + 1]))) return undefined;
  return value as unknown as FollowerMessage | LeaderMessage;
}

export function isOfFollower(message: FollowerMessage | LeaderMessage): message is FollowerMessage {
  return message[0] === "follow" || message[0] === "have" || message[0] === "leave";
}

type Form = readonly Check[];

/** Or -1: there is none. */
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
