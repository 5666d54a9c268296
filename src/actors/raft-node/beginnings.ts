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

/**
 * The log's start. If the log was trimmed, its preceding epoch is that of the snapshot that ends
 * there.
 */
export function placeOfStart(log: Log, { atLogStart }: Snapshots): LogPlace {
  const offset = log.logStartOffset;
  if (offset === 0) return { offset, epoch: 0 };
  return { offset, epoch: atLogStart?.epoch ?? UNKNOWN_EPOCH };
}

/**
 * Returns undefined if a leader's snapshot has replaced the log meanwhile, or if the entries aren't
 * all written yet.
 */
function snapshotIdAt(raft: RaftState, log: Log, endOffset: number): SnapshotId | undefined {
  const epoch = raft.log.epochBefore(endOffset);
  if (epoch === undefined || endOffset > log.logEndOffset) return undefined;
  return { endOffset, epoch: Math.max(0, epoch) };
}

/** Returns null if the voters still come from the configuration instead of the log. */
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
    out.log("error", "found a problem while opening the metadata log", { note });
  out.log("info", "opened the metadata log", {
    term: vote.term,
    snapshotEnd: snapshot?.id.endOffset ?? 0,
    logEnd: log.logEndOffset,
    tornBytes: report.tornBytes,
  });
}

type Kept = { readonly raft: RaftState; readonly log: Log; readonly snapshots: Snapshots };

/** Takes a local snapshot if possible, and returns the newest snapshot and the log's start. */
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
  // Report only committed voters, because an uncommitted change is undone if its leader is lost.
  const voters =
    raft === undefined ? settings.voters : raft.voterHistory.before(raft.highWatermark).voters;
  const diskOf = (id: number): string | null =>
    id === nodeId ? directoryId : (progress.get(id)?.directoryId ?? null);
  const member = (voter: Voter): QuorumMember => {
    const { nodeId: id } = voter;
    const known = { ...voter, directoryId: voter.directoryId ?? diskOf(id) };
    // Nothing is known about a lost disk. Its node is listed again as an observer, with the new
    // disk.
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
