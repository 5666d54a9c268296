// The checkpoint files of one data directory. Every worker reads them at startup. Only worker 0
// writes them: the workers report their offsets to it, and get a reply once the files have them.
//
// The offsets are hints that each log clamps to what it really has. That's only safe for hints
// about the same log: the log start of a deleted topic would delete records of a new topic with the
// same name. So an entry is removed from the files before a directory with its name is created.

import { isSame } from "../../../protocol/src/base/bytes.ts";
import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { success } from "../../../protocol/src/base/outcome.ts";
import type { ReplyTo } from "../../runtime/actor.ts";
import type { Routine } from "../../runtime/routine.ts";
import { attempt, giveWay } from "../../runtime/routine.ts";
import { SerialQueue } from "../../runtime/serial-queue.ts";
import type { PartitionOffset } from "../../storage/data-directory/checkpoints.ts";
import {
  CLEANER_OFFSET_FILE,
  decodeOffsetCheckpoint,
  encodeOffsetCheckpoint,
  HIGH_WATERMARK_FILE,
  LOG_START_FILE,
  OFFSET_CHECKPOINT_BYTES_MAX,
  RECOVERY_POINT_FILE,
} from "../../storage/data-directory/checkpoints.ts";
import { readSmallFile, replaceFile } from "../../storage/disk-steps.ts";
import type { BrokerOutbox } from "./context.ts";
import type { DirectoryCheckpoint } from "./messages.ts";

/** Kafka's four checkpoint files, which share one format. */
const FILES = {
  recoveryPoint: RECOVERY_POINT_FILE,
  logStartOffset: LOG_START_FILE,
  highWatermark: HIGH_WATERMARK_FILE,
  firstDirtyOffset: CLEANER_OFFSET_FILE,
} as const;

type Kind = keyof typeof FILES;
const kinds = Object.keys(FILES) as Kind[];

const READ_ATTEMPTS_MAX = 3;
/** Encoding more lines than this takes over a millisecond, so other actors get a turn first. */
const LINES_PER_TURN = 2_000;

type Offsets = { readonly [K in Kind]?: number };
/**
 * `workerIndex` is undefined for an entry that was read from the files and hasn't been reported
 * since.
 */
type Entry = { readonly workerIndex: number | undefined; readonly offsets: Offsets };
type Lines = { readonly [K in Kind]: readonly PartitionOffset[] };
type Requester = ReplyTo<Outcome<null>>;

export class CheckpointFiles {
  private readonly out: BrokerOutbox;
  private readonly path: string;
  private readonly queue: SerialQueue;
  /** By the name of the partition's directory. */
  private readonly entries = new Map<string, Entry>();
  /** Partition directories that may have a line in the files. */
  private onDisk = new Set<string>();
  /** Requests that arrived before the files were loaded. Undefined afterward. */
  private held: (() => void)[] | undefined = [];
  /** Requests that share the next write. */
  private waiting: Requester[] = [];
  /** Used to skip files that haven't changed. */
  private readonly lastWritten = new Map<Kind, Uint8Array>();

  constructor(out: BrokerOutbox, path: string) {
    this.out = out;
    this.path = path;
    this.queue = new SerialQueue(out);
  }

  // ------------------------------------------------------------ reading

  *load(): Routine<void> {
    for (const kind of kinds) yield* this.loadFile(kind);
    const { held = [] } = this;
    this.held = undefined;
    for (const retry of held) retry();
  }

  private *loadFile(kind: Kind): Routine<void> {
    const path = `${this.path}/${FILES[kind]}`;
    let read = yield* attempt(readSmallFile(path, OFFSET_CHECKPOINT_BYTES_MAX));
    // Retry, so that a transient error doesn't bring back deleted records.
    for (let attempts = 1; !read.ok && attempts < READ_ATTEMPTS_MAX; attempts++) {
      read = yield* attempt(readSmallFile(path, OFFSET_CHECKPOINT_BYTES_MAX));
    }
    if (read.ok && read.value === null) return;
    const decoded = read.ok ? decodeOffsetCheckpoint(read.value!) : read;
    if (!decoded.ok) {
      // Without the file, recovery scans more, and records deleted from a first segment reappear.
      const fields = { path, detail: decoded.detail };
      return this.out.log("warn", "ignored an unreadable offset checkpoint file", fields);
    }
    for (const line of decoded.value) {
      const directory = directoryOf(line);
      this.onDisk.add(directory);
      const offsets = { ...this.offsetsOf(directory), [kind]: line.offset };
      this.entries.set(directory, { workerIndex: undefined, offsets });
    }
  }

  offsetsOf(directory: string): Offsets {
    return this.entries.get(directory)?.offsets ?? {};
  }

  // ------------------------------------------------------------ writing, on worker 0

  /** Replaces all entries of one worker, and replies once the files are written. */
  report(
    workerIndex: number,
    checkpoints: readonly DirectoryCheckpoint[],
    replyTo: Requester,
  ): void {
    if (this.held !== undefined) {
      return void this.held.push(() => this.report(workerIndex, checkpoints, replyTo));
    }
    for (const [directory, entry] of this.entries) {
      if (entry.workerIndex === workerIndex) this.entries.delete(directory);
    }
    for (const { directory, ...offsets } of checkpoints) {
      this.entries.set(directory, { workerIndex, offsets });
    }
    this.scheduleWrite(replyTo);
  }

  /** Replies once no file mentions these directories. */
  forget(directories: readonly string[], replyTo: Requester): void {
    if (this.held !== undefined)
      return void this.held.push(() => this.forget(directories, replyTo));
    for (const directory of directories) this.entries.delete(directory);
    if (directories.some((directory) => this.onDisk.has(directory))) this.scheduleWrite(replyTo);
    else this.out.reply(replyTo, success(null));
  }

  private scheduleWrite(replyTo: Requester): void {
    this.waiting.push(replyTo);
    if (this.waiting.length === 1) this.queue.enter(() => this.writeAndReply());
  }

  private *writeAndReply(): Routine<void> {
    const { waiting } = this;
    this.waiting = [];
    const outcome = yield* attempt(this.write(this.lines()));
    if (!outcome.ok) {
      const { fault, detail } = outcome;
      this.out.log("error", "cannot write the offset checkpoint files", { fault, detail });
    }
    for (const replyTo of waiting) this.out.reply(replyTo, outcome);
  }

  private *write(lines: Lines): Routine<null> {
    const directories = Object.values(lines).flatMap((file) => file.map(directoryOf));
    // Until every file is replaced, the disk may have both old and new lines.
    for (const directory of directories) this.onDisk.add(directory);
    for (const kind of kinds) {
      if (lines[kind].length > LINES_PER_TURN) yield* giveWay();
      const bytes = encodeOffsetCheckpoint(lines[kind]);
      const before = this.lastWritten.get(kind);
      if (before !== undefined && isSame(bytes, before)) continue;
      this.lastWritten.delete(kind);
      yield* replaceFile(`${this.path}/${FILES[kind]}`, bytes);
      this.lastWritten.set(kind, bytes);
    }
    this.onDisk = new Set(directories);
    return null;
  }

  /** Sorted, so that the same entries always produce the same bytes. */
  private lines(): Lines {
    const partitions = [...this.entries.keys()].sort().map((directory) => {
      const dash = directory.lastIndexOf("-");
      const partition = Number(directory.slice(dash + 1));
      return { topic: directory.slice(0, dash), partition, offsets: this.offsetsOf(directory) };
    });
    const linesOf = (kind: Kind, minOffset: number): PartitionOffset[] => {
      const lines: PartitionOffset[] = [];
      for (const { topic, partition, offsets } of partitions) {
        const offset = offsets[kind];
        if (offset !== undefined && offset >= minOffset) lines.push({ topic, partition, offset });
      }
      return lines;
    };
    // A log start or first dirty offset of 0 is the default, and needs no line.
    return {
      recoveryPoint: linesOf("recoveryPoint", 0),
      logStartOffset: linesOf("logStartOffset", 1),
      highWatermark: linesOf("highWatermark", 0),
      firstDirtyOffset: linesOf("firstDirtyOffset", 1),
    };
  }
}

function directoryOf({ topic, partition }: PartitionOffset): string {
  return `${topic}-${partition}`;
}
