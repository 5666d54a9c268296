// What the steps are started with, from what lies on disk; and small facts of the outside that they are
// told or that are told of them.

import type { Voter, VoterSet } from "../../metadata/control-records.ts";
import type { SnapshotId } from "../../metadata/snapshot-file.ts";
import type { Outbox } from "../../runtime/actor.ts";
import type { Routine } from "../../runtime/routine.ts";
import type { Log } from "../../storage/log.ts";
import type { Colleagues } from "./colleagues.ts";
import type { LogPlace } from "./core/log.ts";
import { UNKNOWN_EPOCH } from "./core/log.ts";
import type { Durable, RaftState } from "./core/state.ts";
import { votersOf } from "./core/state.ts";
import { isVoter } from "./core/voters.ts";
import type { Progress } from "./core/progress.ts";
import type { RaftNodeSelf } from "./events.ts";
import { neverHeard } from "./follower-times.ts";
import type { QuorumDescription, QuorumMember, RaftNodeSettings, RaftReading } from "./messages.ts";
import type { OpenedStore } from "./metadata-store.ts";
import type { RaftMeter } from "./raft-meter.ts";
import type { Snapshots } from "./snapshots.ts";

export function placeOf({ endOffset: offset, epoch }: SnapshotId): LogPlace {
  return { offset, epoch };
}

/** The epoch before a log that was cut off in front is that of the snapshot that ends there. */
export function placeOfStart(log: Log, { atLogStart }: Snapshots): LogPlace {
  const offset = log.logStartOffset;
  if (offset === 0) return { offset, epoch: 0 };
  return { offset, epoch: atLogStart?.epoch ?? UNKNOWN_EPOCH };
}

/** Undefined where none can be: one of the leader's came in between, or not all of it is on disk. */
function snapshotIdAt(raft: RaftState, log: Log, endOffset: number): SnapshotId | undefined {
  const epoch = raft.log.epochBefore(endOffset);
  if (epoch === undefined || endOffset > log.logEndOffset) return undefined;
  return { endOffset, epoch: Math.max(0, epoch) };
}

/** Null: those of the configuration, which the log says nothing of. */
function votersBefore(raft: RaftState, endOffset: number): VoterSet | null {
  const { offset, voters } = raft.voterHistory.before(endOffset);
  return offset < 0 ? null : voters;
}

export function durableFrom(
  settings: RaftNodeSettings,
  { log, vote, snapshot, voterSets }: OpenedStore,
  snapshots: Snapshots,
): Durable {
  const { nodeId, directoryId, joins, isController, endpoints, voters } = settings;
  const carried = snapshot?.voters ?? null;
  const first =
    snapshot === null || carried === null
      ? { offset: -1, voters }
      : { offset: snapshot.id.endOffset - 1, voters: carried };
  return {
    nodeId,
    directoryId,
    joins,
    isController,
    endpoints,
    ...vote,
    logStart: placeOfStart(log, snapshots),
    logEnd: log.logEndOffset,
    epochs: log.epochs.entries,
    snapshot: snapshot === null ? null : placeOf(snapshot.id),
    voterSets: [first, ...voterSets],
  };
}

export function noteOpened(
  { log, report, snapshot, vote, notes }: OpenedStore,
  out: Pick<Outbox<RaftNodeSelf>, "log">,
): void {
  for (const note of notes)
    out.log("error", "problem found when the metadata log was opened", { note });
  out.log("info", "opened the metadata log", {
    term: vote.term,
    snapshotEnd: snapshot?.id.endOffset ?? 0,
    logEnd: log.logEndOffset,
    tornBytes: report.tornBytes,
  });
}

type Kept = { readonly raft: RaftState; readonly log: Log; readonly snapshots: Snapshots };

/** One of this node's own; undefined where none can be, or a newer one is there. */
export function* takeSnapshot(
  { raft, log, snapshots }: Kept,
  endOffset: number,
  records: readonly Uint8Array[],
  nowMs: number,
): Routine<{ snapshot: LogPlace; logStart: LogPlace } | undefined> {
  const id = snapshotIdAt(raft, log, endOffset);
  if (id === undefined) return undefined;
  yield* snapshots.take(id, records, votersBefore(raft, endOffset), nowMs);
  const { newest } = snapshots;
  if (newest === undefined) return undefined;
  return { snapshot: placeOf(newest), logStart: placeOfStart(log, snapshots) };
}

export function readingOf({
  raft,
  log,
  snapshots,
  meter,
  states,
}: Kept & {
  readonly meter: RaftMeter;
  readonly states: RaftReading["voterStates"];
}): RaftReading {
  const { role, term, leaderId, votedFor, highWatermark, nodeId } = raft;
  const voters = votersOf(raft);
  const { voters: committed } = raft.voterHistory.before(highWatermark);
  const votes = (id: number): boolean => voters.some((voter) => voter.nodeId === id);
  const wantsVote = raft.joins || (raft.isController && votes(nodeId));
  const others = role.name === "leader" ? [...role.progress.keys()] : [];
  return {
    role: role.name === "follower" && !votes(nodeId) ? "observer" : role.name,
    term,
    leaderId: leaderId ?? -1,
    votedFor: votedFor ?? -1,
    highWatermark,
    logStartOffset: raft.log.start.offset,
    logEndOffset: raft.log.end,
    logEndTerm: raft.log.lastEpoch,
    logBytes: log.sizeBytes,
    segments: log.segmentCount,
    voters: voters.length,
    lacksVote: wantsVote && !isVoter(committed, nodeId, raft.directoryId),
    voterStates: states,
    observers: others.filter((id) => !votes(id)).length,
    isChangingVoters: role.name === "leader" && role.change !== null,
    snapshot: snapshots.latest,
    ...meter.read(),
  };
}

export function describeQuorum(
  settings: RaftNodeSettings,
  raft: RaftState | undefined,
  { times, health }: Pick<Colleagues, "times" | "health">,
  nowMs: number,
): QuorumDescription {
  const { nodeId, directoryId } = settings;
  const role = raft?.role;
  const progress = role?.name === "leader" ? role.progress : new Map<number, Progress>();
  // A change that is not committed could be undone when its leader is lost: nobody may rely on a new vote yet.
  const voters =
    raft === undefined ? settings.voters : raft.voterHistory.before(raft.highWatermark).voters;
  const diskOf = (id: number): string | null =>
    id === nodeId ? directoryId : (progress.get(id)?.directoryId ?? null);
  const member = (voter: Voter): QuorumMember => {
    const { nodeId: id } = voter;
    const known = { ...voter, directoryId: voter.directoryId ?? diskOf(id) };
    // Nothing is known of a disk that was lost: its node is listed again, as an observer with the new one.
    const isThere = isVoter([voter], id, diskOf(id));
    if (!isThere) return { ...known, logEndOffset: -1, ...neverHeard };
    if (id !== nodeId) {
      const heard = role?.name === "leader" ? times.of(id) : neverHeard;
      return { ...known, logEndOffset: progress.get(id)?.durable ?? -1, ...heard };
    }
    const heard =
      role?.name === "leader" ? { lastFetchMs: nowMs, lastCaughtUpMs: nowMs } : neverHeard;
    return { ...known, logEndOffset: raft?.log.end ?? -1, ...heard };
  };
  const observers = [...progress.keys()].filter((id) => !isVoter(voters, id, diskOf(id)));
  return {
    leaderId: raft?.leaderId ?? -1,
    term: raft?.term ?? 0,
    leaderSinceMs: health.leaderSinceMs,
    highWatermark: raft?.highWatermark ?? -1,
    voters: voters.map((voter) => member(voter)),
    observers: observers.map((other) =>
      member({ nodeId: other, directoryId: null, endpoints: [] }),
    ),
  };
}
