// Reads Kafka's own metadata log, `__cluster_metadata-0`: the newest intact snapshot, then the log
// up to its last complete batch. That directory is never modified. A single node can't know how far
// the quorum had committed, but Kafka syncs each append before acknowledging it, so every complete
// batch is used.
//
// A torn tail was never finished and is ignored. Damage followed by complete batches is different:
// those batches depend on unknown records, so the whole log is rejected.

import type { FaultCode } from "../../../protocol/src/base/outcome.ts";
import { failure, need } from "../../../protocol/src/base/outcome.ts";
import { Replay } from "../../metadata/replay.ts";
import type { SnapshotId } from "../../metadata/snapshot-file.ts";
import {
  decodeSnapshot,
  SNAPSHOT_BYTES_MAX,
  snapshotIdOf,
  snapshotName,
} from "../../metadata/snapshot-file.ts";
import type { DirectoryEntry } from "../../runtime/ports.ts";
import type { Routine } from "../../runtime/routine.ts";
import { attempt, disk, tryDisk } from "../../runtime/routine.ts";
import { LOG_SUFFIX, offsetOfFileName } from "../../storage/file-names.ts";
import type { MetadataSegment } from "./metadata-log-walk.ts";
import { MetadataLogWalk } from "./metadata-log-walk.ts";

export const KAFKA_METADATA_DIRECTORY = "__cluster_metadata-0";

const damage: ReadonlySet<FaultCode> = new Set(["corrupt", "tooLarge", "EIO"]);

export type KafkaMetadata =
  | { readonly state: "absent" }
  | { readonly state: "unusable"; readonly why: string }
  | {
      readonly state: "read";
      readonly replay: Replay;
      /** The offset after the last record read. */
      readonly endOffset: number;
      /** Harmless problems that were found. */
      readonly notes: readonly string[];
    };

export function* readKafkaMetadata(directory: string): Routine<KafkaMetadata> {
  const listed = yield* tryDisk("list", { path: directory });
  if (!listed.ok && listed.fault === "ENOENT") return { state: "absent" };
  const read = yield* attempt(readAll(directory, need(listed)));
  if (read.ok) return read.value;
  // Fail on errors that may be temporary, because the import happens only once.
  if (!damage.has(read.fault)) need(read);
  return { state: "unusable", why: read.detail };
}

function* readAll(directory: string, entries: readonly DirectoryEntry[]): Routine<KafkaMetadata> {
  const notes: string[] = [];
  const segments = segmentsOf(entries);
  const begun = yield* newestSnapshot(directory, entries, notes);
  if (begun === null && segments.length === 0) {
    need(failure("corrupt", `${directory} holds neither a log nor a snapshot that can be used`));
  }
  const { replay, endOffset: from } = begun ?? { replay: new Replay(), endOffset: 0 };
  const walk = new MetadataLogWalk(directory, segments, from, replay);
  const endOffset = yield* walk.run(notes);
  if (replay.isInTransaction)
    notes.push("ignored the last metadata transaction: it has no end record");
  replay.image.lastOffset = endOffset - 1;
  return { state: "read", replay, endOffset, notes };
}

/** Sorted by name, and so by offset. */
function segmentsOf(entries: readonly DirectoryEntry[]): readonly MetadataSegment[] {
  return entries.flatMap(({ name, sizeBytes }) => {
    const baseOffset = offsetOfFileName(name, LOG_SUFFIX);
    return baseOffset === null ? [] : [{ name, baseOffset, sizeBytes }];
  });
}

type Begun = { readonly replay: Replay; readonly endOffset: number };

/** Returns null if there's no usable snapshot. */
function* newestSnapshot(
  directory: string,
  entries: readonly DirectoryEntry[],
  notes: string[],
): Routine<Begun | null> {
  const found = entries
    .map(({ name, sizeBytes }) => ({ id: snapshotIdOf(name), sizeBytes }))
    .filter((entry): entry is { id: SnapshotId; sizeBytes: number } => entry.id !== null)
    .sort((a, b) => b.id.endOffset - a.id.endOffset || b.id.epoch - a.id.epoch);
  for (const { id, sizeBytes } of found) {
    const path = `${directory}/${snapshotName(id)}`;
    const replay = yield* attempt(replaySnapshot(path, id, sizeBytes));
    if (replay.ok) return { replay: replay.value, endOffset: id.endOffset };
    if (!damage.has(replay.fault)) need(replay);
    notes.push(`${snapshotName(id)} cannot be used: ${replay.detail}`);
  }
  return null;
}

function* replaySnapshot(path: string, id: SnapshotId, sizeBytes: number): Routine<Replay> {
  if (sizeBytes > SNAPSHOT_BYTES_MAX)
    need(failure("tooLarge", `the snapshot is too large: ${sizeBytes} bytes`));
  const bytes = yield* disk("read", { path, position: 0, length: sizeBytes });
  const replay = new Replay();
  for (const record of need(decodeSnapshot(bytes, id))) {
    const problem = replay.next(record);
    if (problem !== undefined) need(failure("corrupt", problem));
  }
  return replay;
}
