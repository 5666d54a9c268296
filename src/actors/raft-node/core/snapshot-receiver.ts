// Receives a snapshot in chunks when the leader no longer has the entries that this node needs. The
// complete snapshot replaces the log and the known voters.

import type { LogPlace } from "./log.ts";
import type { MessageOf } from "./messages.ts";
import { commitKnown, replyAccepted } from "./following.ts";
import type { Effects, Follower, RaftEvent, RaftState } from "./state.ts";
import { send } from "./state.ts";

type SnapshotChunk = MessageOf<"snapshotChunk">;

function isSame(a: LogPlace, b: LogPlace): boolean {
  return a.offset === b.offset && a.epoch === b.epoch;
}

export function stepSnapshotChunk(
  state: RaftState,
  role: Follower,
  from: number,
  message: SnapshotChunk,
  effects: Effects,
): void {
  const { snapshot, position, bytes, isLast } = message;
  const { installing } = state;
  if (installing?.isComplete === true) {
    if (isSame(installing.snapshot, snapshot))
      reply(state, from, message, installing.received, effects);
    return;
  }
  // The log already covers this snapshot. Installing it could discard entries that others rely on.
  const known = Math.min(state.highWatermark, state.log.end);
  if (snapshot.offset <= known || state.log.has(snapshot)) {
    state.installing = null;
    role.matched = Math.max(role.matched, Math.min(snapshot.offset, state.log.end));
    role.commitEnd = Math.max(role.commitEnd, snapshot.offset);
    commitKnown(state, role, effects);
    return replyAccepted(state, role, from, effects);
  }
  if (installing === null || !isSame(installing.snapshot, snapshot)) {
    if (position !== 0) return reply(state, from, message, 0, effects);
    state.installing = { snapshot, received: 0, isComplete: false };
  }
  const coming = state.installing!;
  const isNext = position === coming.received && (bytes.length > 0 || isLast);
  if (isNext) {
    coming.received += bytes.length;
    coming.isComplete = isLast;
    effects.push({ effect: "keepChunk", snapshot, position, bytes });
    if (isLast) effects.push({ effect: "installSnapshot", snapshot });
  }
  // The last chunk is acknowledged only after the snapshot is installed.
  if (!coming.isComplete) reply(state, from, message, coming.received, effects);
}

function reply(
  state: RaftState,
  to: number,
  { round, snapshot }: SnapshotChunk,
  position: number,
  effects: Effects,
): void {
  const { term } = state;
  send(state, to, { kind: "snapshotReply", term, round, snapshot, position }, effects);
}

/** The snapshot is on disk. The log is now empty and starts at the snapshot's end. */
export function becomeSnapshot(
  state: RaftState,
  { snapshot, voters }: Extract<RaftEvent, { event: "snapshotInstalled" }>,
  effects: Effects,
): void {
  state.installing = null;
  state.snapshot = snapshot;
  state.log.resetTo(snapshot);
  // A snapshot without voters predates any voter record, so the configured voters apply.
  state.voterHistory.resetTo(voters ?? state.voterHistory.before(0));
  state.generation += 1;
  state.durableEnd = snapshot.offset;
  state.highWatermark = Math.max(state.highWatermark, snapshot.offset);
  const { role, leaderId } = state;
  if (role.name !== "follower") return;
  role.matched = snapshot.offset;
  if (leaderId !== null) replyAccepted(state, role, leaderId, effects);
}
