// Decides where writes run. A small write goes inline to the page cache, which is cheapest. A large
// one goes to the thread pool, so it's copied on another core and the kernel's dirty page
// throttling doesn't block the worker.
//
// While a disk is slow, small writes go to the pool too, so that metadata, heartbeats and cached
// reads aren't held up.
//
// An inline write to a disk that just started hanging still blocks the worker and all its
// connections. So if other nodes could take over, small writes always use the pool, unless they're
// frequent enough for the handoffs to cost throughput (ADR 0028).

import * as fs from "node:fs";
import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { success } from "../../../protocol/src/base/outcome.ts";
import { monotonicMs } from "../../../protocol/src/base/timers.ts";
import type { DiskArgs } from "../../runtime/ports.ts";
import { diskFault } from "./faults.ts";
import type { DiskLane, DiskLanes } from "./lanes.ts";
import type { OpenFile, OpenFiles } from "./open-files.ts";
import type { PathOrder } from "../../runtime/path-order.ts";

/** Copying more than this takes longer than waking a thread of the pool does. */
export const INLINE_BYTES_MAX = 128 * 1024;
const WINDOW_MS = 100;
/** 2,000 per second. */
const FEW_WRITES_PER_WINDOW = 200;

/** Measures whether writes are infrequent enough for the thread pool. */
export class WriteRate {
  readonly #nowMs: () => number;
  #windowEndMs = -Infinity;
  #count = 0;
  #wereMany = false;

  constructor(nowMs = monotonicMs) {
    this.#nowMs = nowMs;
  }

  /** Counts one write. Returns true if this window and the previous one had few writes. */
  isLow(): boolean {
    const nowMs = this.#nowMs();
    if (nowMs >= this.#windowEndMs) {
      const isNext = nowMs < this.#windowEndMs + WINDOW_MS;
      this.#wereMany = isNext && this.#count > FEW_WRITES_PER_WINDOW;
      this.#windowEndMs = nowMs + WINDOW_MS;
      this.#count = 0;
    }
    this.#count += 1;
    return !this.#wereMany && this.#count <= FEW_WRITES_PER_WINDOW;
  }
}

type Written = { readonly bytesWritten: number };
type Done = (outcome: Outcome<unknown>) => void;
type Parts = {
  readonly files: OpenFiles;
  readonly lanes: Pick<DiskLanes, "of">;
  readonly order: PathOrder;
};

export class Writes {
  readonly #files: OpenFiles;
  readonly #lanes: Pick<DiskLanes, "of">;
  readonly #order: PathOrder;
  readonly #inlineBytesMax: number;
  readonly #rate: WriteRate | undefined;

  /** With `rate`, small writes go to the pool while the rate is low. */
  constructor({ files, lanes, order }: Parts, inlineBytesMax: number, rate?: WriteRate) {
    this.#rate = rate;
    this.#files = files;
    this.#lanes = lanes;
    this.#order = order;
    this.#inlineBytesMax = inlineBytesMax;
  }

  /** Returns the outcome, or undefined if `done` will be called later. Throws node:fs errors. */
  write(args: DiskArgs<"write">, done: Done): Outcome<Written> | undefined {
    const { path, position, chunks } = args;
    let wanted = 0;
    for (const chunk of chunks) wanted += chunk.length;
    const lane = this.#lanes.of(path);
    const { latency, room } = lane;
    const file = this.#files.forWriting(path);
    room.take("write", path, wanted, position);
    file.isDirty = true;
    if (!this.#isForThePool(wanted, latency)) {
      const inline = (): number => writeInline(file, position, chunks, wanted);
      return success({ bytesWritten: latency.timed(inline) });
    }
    const settle = this.#begin(path, file, latency, done);
    lane.copy((left) => {
      const settled = (outcome: Outcome<Written>): void => {
        left();
        settle(outcome);
      };
      writeLater({ file, position, wanted, settle: settled }, chunks, 0);
    });
    return undefined;
  }

  #isForThePool(bytes: number, latency: DiskLane["latency"]): boolean {
    if (this.#inlineBytesMax === Infinity) return false;
    return bytes > this.#inlineBytesMax || latency.isSlow || this.#rate?.isLow() === true;
  }

  #begin(
    path: string,
    file: OpenFile,
    latency: DiskLane["latency"],
    done: Done,
  ): PooledWrite["settle"] {
    const ended = latency.begin();
    const left = this.#order.begin([path], "write");
    file.inFlight += 1;
    return (outcome) => {
      // A concurrent sync didn't cover this write.
      file.isDirty = true;
      this.#files.settled(file);
      ended();
      left();
      done(outcome);
      this.#order.runWaiting();
    };
  }
}

/** Returns a short count if an error occurs after some bytes were written. */
function writeInline(
  { fd }: OpenFile,
  position: number,
  chunks: readonly Uint8Array[],
  wanted: number,
): number {
  let bytesWritten = 0;
  let rest = chunks;
  while (bytesWritten < wanted) {
    let count: number;
    try {
      count = writeOnce(fd, rest, position + bytesWritten);
    } catch (error) {
      if (bytesWritten === 0) throw error;
      return bytesWritten;
    }
    bytesWritten += count;
    if (bytesWritten < wanted) rest = withoutFirst(rest, count);
  }
  return bytesWritten;
}

function writeOnce(fd: number, chunks: readonly Uint8Array[], position: number): number {
  const [only, ...others] = chunks;
  if (only !== undefined && others.length === 0) {
    return fs.writeSync(fd, only, 0, only.length, position);
  }
  return fs.writevSync(fd, chunks, position);
}

type PooledWrite = {
  readonly file: OpenFile;
  readonly position: number;
  readonly wanted: number;
  readonly settle: (outcome: Outcome<Written>) => void;
};

/** Writes in the thread pool, continuing after short writes. */
function writeLater(later: PooledWrite, chunks: readonly Uint8Array[], before: number): void {
  const { file, position, wanted, settle } = later;
  const { fd, path } = file;
  fs.writev(fd, chunks, position + before, (error, count) => {
    if (error !== null) {
      return settle(before === 0 ? diskFault(error, path) : success({ bytesWritten: before }));
    }
    const bytesWritten = before + count;
    if (bytesWritten < wanted) return writeLater(later, withoutFirst(chunks, count), bytesWritten);
    settle(success({ bytesWritten }));
  });
}

function withoutFirst(chunks: readonly Uint8Array[], count: number): Uint8Array[] {
  const rest: Uint8Array[] = [];
  let skip = count;
  for (const chunk of chunks) {
    const part = chunk.subarray(Math.min(skip, chunk.length));
    skip -= chunk.length - part.length;
    if (part.length > 0) rest.push(part);
  }
  return rest;
}
