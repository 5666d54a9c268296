// A worker's view of its machine's disk. When the worker ends, its submitted operations continue
// but their completions are dropped.

import { BufferPool } from "../../../protocol/src/base/buffer-pool.ts";
import { LeasePool } from "../../../src/base/lease.ts";
import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { success } from "../../../protocol/src/base/outcome.ts";
import type { Disk, DiskRequest } from "../../../src/runtime/ports.ts";
import type { Life } from "../core/life.ts";

const READ_BYTES_KEPT_MAX = 1024 * 1024;

export class LifeDisk implements Disk {
  private readonly disk: Disk;
  private readonly life: Life;
  private underWay = 0;
  private waiting: (() => void)[] = [];
  /** Released buffers are poisoned, so that use after release shows up immediately. */
  readonly buffers = new LeasePool(
    new BufferPool(READ_BYTES_KEPT_MAX, { poisonedBytes: Infinity }),
  );

  constructor(disk: Disk, life: Life) {
    this.disk = disk;
    this.life = life;
  }

  submit(
    request: DiskRequest,
    done: (outcome: Outcome<unknown>) => void,
  ): Outcome<unknown> | undefined {
    if (!this.life.alive) return undefined;
    this.underWay += 1;
    const outcome = this.disk.submit(request, (late) => {
      this.finished();
      if (this.life.alive) done(this.lend(late));
    });
    if (outcome === undefined) return undefined;
    this.finished();
    return this.lend(outcome);
  }

  /** Copies a read result into a pooled buffer. */
  private lend(outcome: Outcome<unknown>): Outcome<unknown> {
    if (!outcome.ok || !(outcome.value instanceof Uint8Array)) return outcome;
    const bytes = this.buffers.take(outcome.value.length);
    bytes.set(outcome.value);
    return success(bytes);
  }

  /** Calls `done` when no operation is in progress. */
  quiesce(done: () => void): void {
    if (this.underWay === 0) done();
    else this.waiting.push(done);
  }

  private finished(): void {
    this.underWay -= 1;
    if (this.underWay > 0) return;
    for (const done of this.waiting.splice(0)) done();
  }
}
