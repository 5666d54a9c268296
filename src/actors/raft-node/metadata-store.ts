// Opens a Raft node's files at startup: its vote, the newest readable snapshot, and the log after
// it. If a snapshot is damaged or temporarily unreadable, the previous one and the log after that
// are used instead. If there's a gap between snapshot and log, the node refuses to start rather
// than run with an incomplete image.

import type { Fault } from "../../../protocol/src/base/outcome.ts";
import { failure, need } from "../../../protocol/src/base/outcome.ts";
import {
  baseOffsetOf,
  batchSizeAt,
  nextOffsetOf,
} from "../../../protocol/src/kafka/record-batch.ts";
import type { VoterSet } from "../../metadata/control-records.ts";
import { votersIn } from "../../metadata/control-records.ts";
import type { SnapshotId } from "../../metadata/snapshot-file.ts";
import {
  DAMAGED_SUFFIX,
  decodeSnapshot,
  SNAPSHOT_BYTES_MAX,
  snapshotIdOf,
  snapshotName,
  snapshotVoters,
} from "../../metadata/snapshot-file.ts";
import type { Routine } from "../../runtime/routine.ts";
import { attempt, disk, tryDisk } from "../../runtime/routine.ts";
import {
  decodeOffsetCheckpoint,
  encodeOffsetCheckpoint,
  RECOVERY_POINT_FILE,
} from "../../storage/data-directory/checkpoints.ts";
import { isCopy, readMark, writeMark } from "../../storage/data-directory/shutdown-marks.ts";
import { readSmallFile, replaceFile, unlinkIfThere } from "../../storage/disk-steps.ts";
import { parentOf } from "../../storage/file-names.ts";
import type { LogSettings, RecoveryReport } from "../../storage/log.ts";
import { Log } from "../../storage/log.ts";
import type { VotersAt } from "./core/voters.ts";
import { isVacant } from "./core/voters.ts";
import type { RaftNodeSettings } from "./messages.ts";
import type { Vote } from "./quorum-state.ts";
import { readVote, VOTE_FILE } from "./quorum-state.ts";

export const METADATA_TOPIC = "gofka-metadata";
const CHECKPOINT_BYTES_MAX = 4096;
const READ_BYTES = 1024 * 1024;

export type OpenedStore = {
  readonly log: Log;
  readonly report: RecoveryReport;
  readonly vote: Vote;
  readonly snapshot: {
    readonly id: SnapshotId;
    readonly records: readonly Uint8Array[];
    readonly voters: VoterSet | null;
  } | null;
  /** Voter sets in the log after the snapshot. */
  readonly voterSets: readonly VotersAt[];
  /** All snapshots that aren't known to be damaged, oldest first. */
  readonly snapshots: readonly SnapshotId[];
  /** The epoch of the last entry, or 0 if there isn't one. */
  readonly lastEpoch: number;
  /** Problems found and how they were handled, for the node's log. */
  readonly notes: readonly string[];
};

/** The metadata log has no retention by age or size. Only snapshots trim it. */
function logSettings(segmentBytes: number): LogSettings {
  return {
    segmentBytes,
    segmentMs: Number.MAX_SAFE_INTEGER,
    segmentJitterMs: 0,
    segmentIndexBytes: 10 * 1024 * 1024,
    indexIntervalBytes: 4096,
    retentionMs: -1,
    retentionBytes: -1,
    fileDeleteDelayMs: 0,
    cleanupPolicy: ["delete"],
    producerIdExpirationMs: Number.MAX_SAFE_INTEGER,
  };
}

type StoreSettings = Pick<RaftNodeSettings, "directory" | "segmentBytes" | "nodeId" | "voters">;

export function* openStore(settings: StoreSettings, nowMs: number): Routine<OpenedStore> {
  const { directory, segmentBytes } = settings;
  const notes: string[] = [];
  yield* makeSafeDirectory(directory);
  const recoveryPoint = yield* readRecoveryPoint(directory);
  const { log, report } = yield* Log.open({
    directory,
    topicId: null,
    settings: logSettings(segmentBytes),
    nowMs,
    cleanStart: false,
    recoveryPoint,
    logStartOffset: 0,
    mayLackMark: true,
  });
  if (report.recoveryPointClamped) {
    notes.push(
      `records are missing: the log ends at offset ${log.logEndOffset}, and was synced up to ${recoveryPoint}`,
    );
    // Otherwise, new entries at those offsets would look damaged if a crash tore them.
    yield* writeRecoveryPoint(log);
  }
  // A killed process may have renamed a vote or snapshot file without syncing the directory. Make
  // the names durable before relying on them.
  yield* disk("syncDirectory", { path: directory });
  const { snapshot, snapshots, unread } = yield* newestSnapshot(directory, notes);
  if (unread !== undefined) {
    // Fail if the log doesn't cover the unreadable snapshot. Its entries would be lost permanently,
    // and the next start may be able to read it.
    const isNeeded =
      log.logStartOffset > (snapshot?.id.endOffset ?? 0) || log.logEndOffset < unread.id.endOffset;
    if (isNeeded) need(unread.fault);
  }
  yield* alignLogWithSnapshot(log, snapshot?.id ?? null, nowMs, notes);
  // The log's start is recorded only by the oldest snapshot. A segment may start earlier, but the
  // epochs of those entries are no longer known.
  const oldest = snapshots[0]?.endOffset ?? 0;
  if (oldest <= log.logEndOffset) yield* log.advanceLogStart(oldest, nowMs);
  const lastEpoch = Math.max(0, log.epochs.latestEpoch, snapshot?.id.epoch ?? 0);
  const voterSets = yield* votersInLog(log, snapshot?.id.endOffset ?? 0);
  // A node that started alone may have been joined by others since, regardless of its
  // configuration.
  const voters = voterSets.at(-1)?.voters ?? snapshot?.voters ?? settings.voters;
  const vote = yield* voteOf({ ...settings, voters }, lastEpoch, notes);
  // After a crash, entries may be only in the page cache, and must not be reported as durable. A
  // sole voter reports nothing before its next sync.
  if (voters.length > 1 && log.recoveryPoint < log.logEndOffset) yield* log.sync();
  return { log, report, vote, snapshot, snapshots, voterSets, lastEpoch, notes };
}

/** Reads all voter sets, committed or not. They must be known before the first step. */
function* votersInLog(log: Log, from: number): Routine<VotersAt[]> {
  const sets: VotersAt[] = [];
  yield* walkLog(log, from, (bytes, position) => {
    const voters = votersIn(bytes, position);
    const offset = baseOffsetOf(bytes, position);
    if (voters !== null && offset >= from) sets.push({ offset, voters });
  });
  return sets;
}

/** Visits each batch from the one that holds offset `from` to the end of the log. */
export function* walkLog(
  log: Log,
  from: number,
  visit: (bytes: Uint8Array, position: number) => void,
): Routine<void> {
  let at = Math.max(from, log.logStartOffset);
  while (at < log.logEndOffset) {
    const bytes = yield* log.read(at, READ_BYTES, log.logEndOffset, true);
    if (bytes.length === 0) need(failure("corrupt", `the metadata log ends at ${at}`));
    for (let position = 0; position < bytes.length; position += batchSizeAt(bytes, position)) {
      visit(bytes, position);
      at = nextOffsetOf(bytes, position);
    }
  }
}

/**
 * Creates the directory and syncs its ancestors, unless a vote file shows that an earlier start has
 * done so.
 */
function* makeSafeDirectory(directory: string): Routine<void> {
  yield* disk("makeDirectory", { path: directory });
  const entries = yield* disk("list", { path: directory });
  if (entries.some(({ name }) => name === VOTE_FILE)) return;
  yield* disk("syncDirectory", { path: parentOf(directory) });
  // Ignore errors further up. Those directories aren't new, and we may lack permission to open
  // them.
  let path = parentOf(directory);
  while (path !== "" && path !== "/") {
    path = parentOf(path);
    if (path !== "") yield* tryDisk("syncDirectory", { path });
  }
}

type SnapshotScan = Pick<OpenedStore, "snapshot" | "snapshots"> & {
  /** The newest snapshot that was skipped but may be intact, and why it couldn't be read. */
  readonly unread?: { readonly id: SnapshotId; readonly fault: Fault } | undefined;
};

function* newestSnapshot(directory: string, notes: string[]): Routine<SnapshotScan> {
  const entries = yield* disk("list", { path: directory });
  const found = entries
    .map(({ name, sizeBytes }) => ({ id: snapshotIdOf(name), sizeBytes }))
    .filter((entry): entry is { id: SnapshotId; sizeBytes: number } => entry.id !== null)
    .sort((a, b) => a.id.endOffset - b.id.endOffset || a.id.epoch - b.id.epoch);
  let unread: SnapshotScan["unread"];
  for (; found.length > 0; found.pop()) {
    const { id, sizeBytes } = found.at(-1)!;
    const path = `${directory}/${snapshotName(id)}`;
    const isSane = sizeBytes <= SNAPSHOT_BYTES_MAX;
    const read = isSane
      ? yield* attempt(disk("read", { path, position: 0, length: sizeBytes }))
      : failure("corrupt", `the snapshot is too large: ${sizeBytes} bytes`);
    if (!read.ok && read.fault !== "corrupt") {
      notes.push(
        `${path} cannot be read, and an older snapshot is used: ${read.fault}, ${read.detail}`,
      );
      unread ??= { id, fault: read };
      continue;
    }
    const records = read.ok ? decodeSnapshot(read.value, id) : read;
    if (records.ok) {
      const voters = read.ok ? snapshotVoters(read.value) : null;
      const snapshot = { id, records: records.value, voters };
      return { snapshot, snapshots: found.map((each) => each.id), unread };
    }
    notes.push(`${path} is damaged and was renamed: ${records.detail}`);
    yield* disk("rename", { from: path, to: path + DAMAGED_SUFFIX });
    yield* disk("syncDirectory", { path: directory });
  }
  return { snapshot: null, snapshots: [], unread };
}

/** Ensures that the log continues where the snapshot ends, and is undamaged from there. */
function* alignLogWithSnapshot(
  log: Log,
  snapshot: SnapshotId | null,
  nowMs: number,
  notes: string[],
): Routine<void> {
  const from = snapshot?.endOffset ?? 0;
  if (log.logStartOffset > from) {
    const known = snapshot === null ? "there is no snapshot" : `the snapshot ends at ${from}`;
    const what = `the metadata log begins at ${log.logStartOffset} and ${known}`;
    need(failure("corrupt", what));
  }
  if (log.logEndOffset < from) {
    notes.push(
      `the log ends at offset ${log.logEndOffset}, before the snapshot's end: a new log begins at ${from}`,
    );
    yield* log.truncateFullyAndStartAt(from, nowMs);
  } else if (snapshot !== null && log.logStartOffset < from) {
    const epoch = log.epochs.epochFor(from - 1);
    // The epoch is unknown (-1) if the log's start has been advanced to this offset.
    if (epoch >= 0 && epoch !== snapshot.epoch) {
      // The node crashed after saving the leader's snapshot but before discarding the old log.
      notes.push(
        `the log has another epoch (${epoch}) than the snapshot: a new log begins at offset ${from}`,
      );
      yield* log.truncateFullyAndStartAt(from, nowMs);
    }
  }
  const bad = log.damaged.find(({ toOffset }) => toOffset > from);
  if (bad === undefined) return;
  const range = `offsets ${bad.fromOffset} to ${bad.toOffset}`;
  need(failure("corrupt", `the metadata log is damaged at ${range}: ${bad.path}, ${bad.reason}`));
}

/**
 * Loads the vote. An unreadable vote file is fatal only if there are other voters. A sole voter has
 * never revealed a term that isn't in its log.
 */
function* voteOf(
  { directory, nodeId, voters }: Pick<RaftNodeSettings, "directory" | "nodeId" | "voters">,
  lastEpoch: number,
  notes: string[],
): Routine<Vote> {
  const fromLog: Vote = { term: lastEpoch, votedFor: null };
  const read = yield* readVote(directory);
  if (read === null) return fromLog;
  if (read.ok) return read.value.term >= lastEpoch ? read.value : fromLog;
  const withVote = voters.filter((voter) => !isVacant(voter));
  const isAlone = withVote.length === 1 && withVote[0]?.nodeId === nodeId;
  if (!isAlone) need(read);
  notes.push(`${read.detail}: term ${lastEpoch} is taken from the log`);
  return fromLog;
}

// ------------------------------------------------------------------ recovery point

/** Only a hint. Returns 0 if it's unknown. */
function* readRecoveryPoint(directory: string): Routine<number> {
  const path = `${directory}/${RECOVERY_POINT_FILE}`;
  const bytes = yield* attempt(readSmallFile(path, CHECKPOINT_BYTES_MAX));
  if (!bytes.ok || bytes.value === null) return 0;
  const decoded = decodeOffsetCheckpoint(bytes.value);
  return decoded.ok ? (decoded.value[0]?.offset ?? 0) : 0;
}

/** Records the synced offset. Unreadable data below it is damage, not a torn write. */
export function* writeRecoveryPoint(log: Log): Routine<void> {
  const entry = { topic: METADATA_TOPIC, partition: 0, offset: log.recoveryPoint };
  yield* replaceFile(`${log.directory}/${RECOVERY_POINT_FILE}`, encodeOffsetCheckpoint([entry]));
}

// ------------------------------------------------------------------ snapshots

export function* removeSnapshots(directory: string, ids: readonly SnapshotId[]): Routine<void> {
  for (const id of ids) yield* unlinkIfThere(`${directory}/${snapshotName(id)}`);
}

// ------------------------------------------------------------------ origin

/**
 * This file, next to the metadata log, holds its own inode, birth time and device, and the machine's
 * boot id. If those no longer match, the log may be an older copy (core/restore-check.ts). A log
 * without the file is trusted, because earlier releases didn't write one.
 */
export const ORIGIN_FILE = "origin";

/**
 * `copied`: the file is a different one. `remounted`: it's the same file after a reboot or on
 * another device, which is also how a volume restored from a snapshot looks.
 */
type Origin = "original" | "remounted" | "copied";

export function* readOrigin(directory: string): Routine<Origin> {
  const mark = yield* readMark(`${directory}/${ORIGIN_FILE}`);
  if (mark === null || mark.written === mark.now) return "original";
  return isCopy(mark) ? "copied" : "remounted";
}

/** Marks the log as current. */
export function* writeOrigin(directory: string): Routine<void> {
  yield* attempt(writeMark(`${directory}/${ORIGIN_FILE}`, 0));
}
