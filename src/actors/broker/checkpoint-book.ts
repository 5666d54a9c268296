// What the checkpoint files of a log directory say, or are to say next. The values are hints that
// every log clamps to what it really holds, but only hints about the right log are harmless: a log
// start that was true of a deleted topic would cut away the records of a new one of the same name.
// So an entry is forgotten, on disk too, before a directory of its name is made.

import type { PartitionOffset } from "../../storage/data-directory/checkpoints.ts";
import {
  CLEANER_OFFSET_FILE,
  HIGH_WATERMARK_FILE,
  LOG_START_FILE,
  RECOVERY_POINT_FILE,
} from "../../storage/data-directory/checkpoints.ts";
import type { DirectoryCheckpoint } from "./messages.ts";

/** Kafka's four files (`LogManager`, `LogCleanerManager`, `ReplicaManager`), all of one format. */
export const CHECKPOINT_FILES = {
  recoveryPoint: RECOVERY_POINT_FILE,
  logStartOffset: LOG_START_FILE,
  highWatermark: HIGH_WATERMARK_FILE,
  firstDirtyOffset: CLEANER_OFFSET_FILE,
} as const;

export type CheckpointedValue = keyof typeof CHECKPOINT_FILES;
export type CheckpointHints = { readonly [K in CheckpointedValue]?: number };

/** What each file is to hold. */
export type CheckpointLines = { readonly [K in CheckpointedValue]: readonly PartitionOffset[] };

type Entry = { readonly owner: number | undefined; readonly values: CheckpointHints };

export class CheckpointBook {
  private readonly entries = new Map<string, Entry>();
  /** Directories that the files may speak of. */
  private onDisk = new Set<string>();

  /** Takes in what a file said at start; nobody owns it yet. */
  load(value: CheckpointedValue, offsets: readonly PartitionOffset[]): void {
    for (const line of offsets) {
      const directory = directoryOf(line);
      this.onDisk.add(directory);
      const values = { ...this.entries.get(directory)?.values, [value]: line.offset };
      this.entries.set(directory, { owner: undefined, values });
    }
  }

  hintsFor(directory: string): CheckpointHints {
    return this.entries.get(directory)?.values ?? {};
  }

  /** All that one worker knows: what it no longer names is gone. */
  report(workerIndex: number, checkpoints: readonly DirectoryCheckpoint[]): void {
    for (const [directory, { owner }] of this.entries) {
      if (owner === workerIndex) this.entries.delete(directory);
    }
    for (const { directory, ...values } of checkpoints) {
      this.entries.set(directory, { owner: workerIndex, values });
    }
  }

  /** Whether the files still speak of any of them: then they are to be written anew. */
  forget(directories: readonly string[]): boolean {
    for (const directory of directories) this.entries.delete(directory);
    return directories.some((directory) => this.onDisk.has(directory));
  }

  /** Sorted, so that the same facts make the same file. */
  lines(): CheckpointLines {
    const places = [...this.entries.keys()].sort().map(placeOf);
    const linesOf = (value: CheckpointedValue, least: number): PartitionOffset[] => {
      const lines: PartitionOffset[] = [];
      for (const { directory, topic, partition } of places) {
        const offset = this.entries.get(directory)!.values[value];
        if (offset !== undefined && offset >= least) lines.push({ topic, partition, offset });
      }
      return lines;
    };
    return {
      recoveryPoint: linesOf("recoveryPoint", 0),
      // A log that starts at 0 needs no hint.
      logStartOffset: linesOf("logStartOffset", 1),
      highWatermark: linesOf("highWatermark", 0),
      // Nor does a log that nobody has compacted.
      firstDirtyOffset: linesOf("firstDirtyOffset", 1),
    };
  }

  /** The files are about to hold these lines, beside what they held before. */
  writing(lines: CheckpointLines): void {
    for (const directory of namesIn(lines)) this.onDisk.add(directory);
  }

  /** The files hold these lines and nothing else. */
  written(lines: CheckpointLines): void {
    this.onDisk = new Set(namesIn(lines));
  }
}

type Place = { readonly directory: string; readonly topic: string; readonly partition: number };

function placeOf(directory: string): Place {
  const dash = directory.lastIndexOf("-");
  const partition = Number(directory.slice(dash + 1));
  return { directory, topic: directory.slice(0, dash), partition };
}

function namesIn(lines: CheckpointLines): string[] {
  return Object.values(lines).flatMap((file) => file.map(directoryOf));
}

function directoryOf({ topic, partition }: PartitionOffset): string {
  return `${topic}-${partition}`;
}
