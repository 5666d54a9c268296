// Tracks which input lines have been written, so a failed command can say where to resume.

import type { ClientError } from "../../../clients/node/src/client-error.ts";
import { ErrorCode, errorDescriptions } from "../../../protocol/src/kafka/error-codes.ts";
import { visible } from "../frame/text.ts";
import { counted } from "../../reports/text.ts";
import { ExitCode, explainError, hintFor, messageOf } from "../frame/errors.ts";

/** Lines that failed with the same message. */
type Failure = { readonly error: ClientError; first: number; last: number; count: number };

type Unit = "line" | "element";

const SHOWN_MAX = 10;

export class Tally {
  private unit: Unit = "line";
  private lastReadLine: number;
  private writtenCount = 0;
  private readonly skipped: number;
  private unreadable: { readonly at: number; readonly why: string } | undefined;
  private begun = 0;
  /** All records before this one are written. */
  private firstOpen = 0;
  /** Written records after `firstOpen`. Partitions complete independently. */
  private readonly ahead = new Set<number>();
  private readonly failures = new Map<string, Failure>();

  /** `skipped` is the value of `--skip`. */
  constructor(skipped = 0) {
    this.skipped = skipped;
    this.lastReadLine = skipped;
  }

  get lastRead(): number {
    return this.lastReadLine;
  }

  get written(): number {
    return this.writtenCount;
  }

  /** Sets whether messages refer to lines or to array elements. */
  countIn(unit: Unit): void {
    this.unit = unit;
  }

  markRead(line: number): void {
    this.lastReadLine = line;
  }

  /** Records that line `at` can't be read, which ends the input. */
  stop(at: number, why: string): void {
    this.unreadable = { at, why };
  }

  /** Whether a line couldn't be read or written. */
  get isOver(): boolean {
    return this.failures.size > 0 || this.unreadable !== undefined;
  }

  /** Returns the callback for the result of the line's record. */
  begin(line: number): (error: ClientError | undefined) => void {
    const at = this.begun++;
    return (error) => {
      if (error === undefined) this.wrote(at);
      else this.failed(line, error);
    };
  }

  private wrote(at: number): void {
    this.writtenCount += 1;
    if (at !== this.firstOpen) return void this.ahead.add(at);
    do this.firstOpen += 1;
    while (this.ahead.delete(this.firstOpen));
  }

  private failed(line: number, error: ClientError): void {
    const known = this.failures.get(error.message);
    if (known === undefined) {
      this.failures.set(error.message, { error, first: line, last: line, count: 1 });
      return;
    }
    known.first = Math.min(known.first, line);
    known.last = Math.max(known.last, line);
    known.count += 1;
  }

  /** Exit code for the first line that failed. */
  get exitCode(): number {
    const [first] = this.inOrder();
    return first === undefined ? ExitCode.FAILED : explainError(first.error).exitCode;
  }

  private inOrder(): Failure[] {
    return [...this.failures.values()].sort((a, b) => a.first - b.first);
  }

  /** Returns the error report, or undefined if all records were written. */
  errorReport(): string | undefined {
    if (!this.isOver) return undefined;
    const { unit, unreadable } = this;
    const failures = this.inOrder();
    const sentences = failures.slice(0, SHOWN_MAX).map((failure) => sentenceOf(unit, failure));
    const left = failures.length - SHOWN_MAX;
    if (left > 0) {
      sentences.push(`${counted(left, "more error")} up to ${unit} ${lastOf(failures)}`);
    }
    const hints = failures.flatMap(({ error }) => hintFor(error) ?? retryHint(error) ?? []);
    sentences.push(...new Set(hints));
    if (unreadable !== undefined) {
      sentences.push(`${unit} ${unreadable.at} cannot be read: ${visible(unreadable.why)}`);
    }
    return [...sentences, `${counted(this.written, "record")} written; ${this.next()}`].join("\n");
  }

  private next(): string {
    const first = this.inOrder()[0]?.first ?? this.unreadable?.at ?? 1;
    // Don't suggest --skip before any record: the user may remove title lines before retrying.
    const isBegun = this.begun > 0 && first - 1 > this.skipped;
    const again = this.ahead.size;
    const twice = again === 0 ? "" : `; this will duplicate ${counted(again, "record")}`;
    return `${isBegun ? `to continue, add --skip ${first - 1}` : "run the command again"}${twice}`;
  }
}

function sentenceOf(unit: string, { error, ...lines }: Failure): string {
  const notWritten = lines.count === 1 ? "was not written" : "were not written";
  const state = error.kind === "unknown" ? "may be missing" : notWritten;
  return `${placeOf(unit, lines)} ${state}: ${visible(messageOf(error))}`;
}

function lastOf(failures: readonly Failure[]): number {
  return failures.reduce((max, { last }) => Math.max(max, last), 0);
}

function placeOf(unit: string, { first, last, count }: Omit<Failure, "error">): string {
  if (count === 1) return `${unit} ${first}`;
  const isWhole = count === last - first + 1;
  return isWhole ? `${unit}s ${first} to ${last}` : `${count} ${unit}s from ${first} to ${last}`;
}

/** Returns undefined if a retry would fail the same way. */
function retryHint({ code }: ClientError): string | undefined {
  const codes: Readonly<Record<string, number>> = ErrorCode;
  const isPassing = code === "no leader" || errorDescriptions.get(codes[code] ?? 0)?.retriable;
  return isPassing === true
    ? "this may be temporary; raise --timeout to retry for longer"
    : undefined;
}
