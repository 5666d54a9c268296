// The leader's replication state for each peer, and the next message to send to it. Only one append
// with entries is in flight per peer, and entries that arrive meanwhile go into the next.
// Heartbeats are sent regardless, and detect lost messages.

import type { LogPlace } from "./log.ts";
import type { MessageOf } from "./messages.ts";
import type { Effects, Leader, RaftState } from "./state.ts";
import { send, votersOf } from "./state.ts";
import type { Voter } from "./voters.ts";
import { isVoter } from "./voters.ts";

/** Heartbeats after which unacknowledged entries are resent. */
const RESEND_AFTER = 3;

export type Progress = {
  /**
   * The directory id that the peer reports. With a different disk, it's treated as a different
   * node.
   */
  directoryId: string | null;
  /** The leader's heartbeat count when this disk first appeared. */
  directorySince: number;
  /** The next offset to send. The logs are known or assumed to match before it. */
  next: number;
  /** The round in which `next` was set. Rejections up to this round refer to an older position. */
  nextSince: number;
  /** The offset up to which the peer has the leader's log on disk. */
  durable: number;
  /** Heartbeats since unacknowledged entries or a chunk were sent. Null if nothing is in flight. */
  awaiting: number | null;
  ackedRound: number;
  /** The latest commit offset sent to the peer. */
  sentCommit: number;
  /** Whether the peer has responded since the last quorum check. */
  isActive: boolean;
  silentChecks: number;
  /** Whether the peer asks to become a voter, or to take over its lost disk's vote. */
  joins: boolean;
  isController: boolean;
  endpoints: Voter["endpoints"];
  snapshot: { readonly place: LogPlace; position: number } | null;
};

export function newProgress(next: number, directoryId: string | null = null): Progress {
  return {
    directoryId,
    directorySince: 0,
    next,
    nextSince: 0,
    durable: 0,
    awaiting: null,
    ackedRound: 0,
    sentCommit: 0,
    isActive: false,
    silentChecks: 0,
    joins: false,
    isController: false,
    endpoints: [],
    snapshot: null,
  };
}

/** Returns `valueOf` for a voter, and 0 for a non-voter or a voter's node with a different disk. */
export function voterValue(
  state: RaftState,
  role: Leader,
  nodeId: number,
  valueOf: (progress: Progress) => number,
): number {
  const progress = role.progress.get(nodeId);
  if (progress === undefined) return 0;
  return isVoter(votersOf(state), nodeId, progress.directoryId) ? valueOf(progress) : 0;
}

// ------------------------------------------------------------------ sending

/**
 * Sends new entries if possible, otherwise a new commit offset, otherwise a heartbeat if `always`
 * is set.
 */
export function sendNext(
  state: RaftState,
  role: Leader,
  to: number,
  always: boolean,
  effects: Effects,
): void {
  const progress = role.progress.get(to)!;
  const prevEpoch = state.log.epochBefore(progress.next);
  if (prevEpoch === undefined) return sendSnapshot(state, role, to, progress, effects);
  progress.snapshot = null;
  const hasEntries = progress.awaiting === null && progress.next < state.log.end;
  const hasNews = progress.awaiting === null && progress.sentCommit < state.highWatermark;
  if (!hasEntries && !hasNews && !always) return;
  progress.sentCommit = state.highWatermark;
  role.round += 1;
  const message = {
    kind: "append",
    term: state.term,
    round: role.round,
    from: progress.next,
    prevEpoch,
    commitEnd: state.highWatermark,
    batches: [],
  } as const;
  if (!hasEntries) return send(state, to, message, effects);
  progress.awaiting = 0;
  effects.push({ effect: "sendEntries", to, message, end: state.log.end });
}

export function sendToAll(state: RaftState, role: Leader, always: boolean, effects: Effects): void {
  for (const to of role.progress.keys()) sendNext(state, role, to, always, effects);
}

function sendSnapshot(
  state: RaftState,
  role: Leader,
  to: number,
  progress: Progress,
  effects: Effects,
): void {
  const place = state.snapshot;
  if (progress.awaiting !== null || place === null) return;
  const current = progress.snapshot;
  if (current === null || current.place.offset !== place.offset) {
    progress.snapshot = { place, position: 0 };
  }
  const { position } = progress.snapshot!;
  role.round += 1;
  progress.awaiting = 0;
  const { term } = state;
  const message = {
    kind: "snapshotChunk",
    term,
    round: role.round,
    snapshot: place,
    position,
  } as const;
  effects.push({ effect: "sendSnapshot", to, message });
}

/** Counts a heartbeat. A message that stays unacknowledged for too long is considered lost. */
export function countHeartbeat(progress: Progress): void {
  if (progress.awaiting === null) return;
  progress.awaiting += 1;
  if (progress.awaiting >= RESEND_AFTER) progress.awaiting = null;
}

// ------------------------------------------------------------------ replies

/** Records a message in this term, which shows that the peer accepts this node as its leader. */
export function noteContact(
  { heartbeats }: Leader,
  progress: Progress,
  directoryId: string | null,
  round: number,
): void {
  if (progress.directoryId !== directoryId) {
    // Nothing that the previous disk reported applies to this one.
    progress.directoryId = directoryId;
    progress.directorySince = heartbeats;
    progress.durable = 0;
    progress.ackedRound = 0;
    progress.snapshot = null;
    progress.joins = false;
    progress.isController = false;
  }
  progress.isActive = true;
  progress.silentChecks = 0;
  progress.ackedRound = Math.max(progress.ackedRound, round);
}

export function takeReply(
  state: RaftState,
  role: Leader,
  from: number,
  reply: MessageOf<"appendReply">,
  effects: Effects,
): void {
  const progress = role.progress.get(from)!;
  const { round, accepted, end, epoch } = reply;
  // No follower can have more of the log than the leader.
  if (end > state.log.end) return;
  if (accepted) {
    progress.durable = Math.max(progress.durable, end);
    if (
      end > progress.next ||
      (progress.snapshot !== null && end >= progress.snapshot.place.offset)
    ) {
      settleNext(role, progress, Math.max(progress.next, end));
    }
    return sendNext(state, role, from, false, effects);
  }
  if (round <= progress.nextSince) return;
  // Trust the latest reply, because an emptied disk has lost what it acknowledged before
  // (reliability A11).
  const agreed = state.log.agreement({ offset: end, epoch });
  const next = agreed?.offset ?? Math.max(0, state.log.start.offset - 1);
  progress.durable = Math.min(progress.durable, next);
  settleNext(role, progress, next);
  sendNext(state, role, from, true, effects);
}

function settleNext(role: Leader, progress: Progress, next: number): void {
  progress.next = next;
  progress.nextSince = role.round;
  progress.awaiting = null;
  progress.snapshot = null;
}

export function takeSnapshotReply(
  state: RaftState,
  role: Leader,
  from: number,
  { snapshot, position }: MessageOf<"snapshotReply">,
  effects: Effects,
): void {
  const progress = role.progress.get(from)!;
  const current = progress.snapshot;
  if (current === null || current.place.offset !== snapshot.offset) return;
  if (position !== current.position) progress.awaiting = null;
  current.position = position;
  sendNext(state, role, from, false, effects);
}
