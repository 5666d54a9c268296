// Keeps the checkpoint files of the log directory for all workers of the node. There is one set of
// files and several workers, so one of them writes: workers report what they know and are answered when
// the files hold it. Writes are made one at a time; reports that arrive meanwhile share the next.

import { isSame } from "../../../protocol/src/base/bytes.ts";
import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { success } from "../../../protocol/src/base/outcome.ts";
import type { ReplyTo } from "../../runtime/actor.ts";
import { SerialQueue } from "../../runtime/serial-queue.ts";
import type { Routine } from "../../runtime/routine.ts";
import { attempt, giveWay } from "../../runtime/routine.ts";
import { encodeOffsetCheckpoint } from "../../storage/data-directory/checkpoints.ts";
import { replaceFile } from "../../storage/disk-steps.ts";
import type { CheckpointBook, CheckpointedValue, CheckpointLines } from "./checkpoint-book.ts";
import { CHECKPOINT_FILES } from "./checkpoint-book.ts";
import type { DirectoryCheckpoint } from "./messages.ts";
import type { BrokerOutbox } from "./state.ts";

type Answer = ReplyTo<Outcome<null>>;

/** More take about a millisecond for each file: clients have their turn between them. */
const LINES_AT_ONCE = 2_000;

export class CheckpointKeeper {
  private readonly out: BrokerOutbox;
  private readonly directory: string;
  private readonly book: CheckpointBook;
  private readonly queue: SerialQueue;
  /** What came before it was known what the files say. */
  private early: (() => void)[] | undefined = [];
  /** To be answered when the next write has been made. */
  private waiting: Answer[] = [];
  /** Per file, as it was encoded: a file that would not change is not written. */
  private readonly lastWritten = new Map<CheckpointedValue, Uint8Array>();

  constructor(out: BrokerOutbox, directory: string, book: CheckpointBook) {
    this.out = out;
    this.directory = directory;
    this.book = book;
    this.queue = new SerialQueue(out);
  }

  /** The book now holds what the files say. */
  begin(): void {
    const { early = [] } = this;
    this.early = undefined;
    for (const again of early) again();
  }

  report(
    {
      workerIndex,
      checkpoints,
    }: { workerIndex: number; checkpoints: readonly DirectoryCheckpoint[] },
    replyTo: Answer,
  ): void {
    if (this.early !== undefined) {
      this.early.push(() => this.report({ workerIndex, checkpoints }, replyTo));
      return;
    }
    this.book.report(workerIndex, checkpoints);
    this.writeFor(replyTo);
  }

  forget({ directories }: { directories: readonly string[] }, replyTo: Answer): void {
    if (this.early !== undefined) {
      this.early.push(() => this.forget({ directories }, replyTo));
      return;
    }
    if (this.book.forget(directories)) this.writeFor(replyTo);
    else this.out.reply(replyTo, success(null));
  }

  private writeFor(replyTo: Answer): void {
    this.waiting.push(replyTo);
    if (this.waiting.length === 1) this.queue.enter(() => this.write());
  }

  private *write(): Routine<void> {
    const answers = this.waiting;
    this.waiting = [];
    const outcome = yield* attempt(this.writeFiles(this.book.lines()));
    if (!outcome.ok) {
      const { fault, detail } = outcome;
      this.out.log("error", "cannot write the offset checkpoint files", { fault, detail });
    }
    for (const replyTo of answers) this.out.reply(replyTo, outcome);
  }

  private *writeFiles(lines: CheckpointLines): Routine<null> {
    this.book.writing(lines);
    for (const value of Object.keys(CHECKPOINT_FILES) as CheckpointedValue[]) {
      if (lines[value].length > LINES_AT_ONCE) yield* giveWay();
      const bytes = encodeOffsetCheckpoint(lines[value]);
      const before = this.lastWritten.get(value);
      if (before !== undefined && isSame(bytes, before)) continue;
      this.lastWritten.delete(value);
      yield* replaceFile(`${this.directory}/${CHECKPOINT_FILES[value]}`, bytes);
      this.lastWritten.set(value, bytes);
    }
    this.book.written(lines);
    return null;
  }
}
