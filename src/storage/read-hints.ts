const HINTS_MAX = 16;

/**
 * Remembers where recent reads ended, so that a sequential consumer finds its next batch without
 * the index. Uses plain arrays that grow on demand, since most logs are never read.
 */
export class ReadHints {
  private readonly offsets: number[] = [];
  private readonly bases: number[] = [];
  private readonly positions: number[] = [];
  private next = 0;

  /** Records that the batch with base offset `offset` starts at `position` in the segment. */
  remember(offset: number, segmentBase: number, position: number): void {
    const known = this.offsets.indexOf(offset);
    const slot = known < 0 ? this.next : known;
    if (known < 0) this.next = (this.next + 1) % HINTS_MAX;
    this.offsets[slot] = offset;
    this.bases[slot] = segmentBase;
    this.positions[slot] = position;
  }

  /** Returns -1 if there's no hint. */
  positionOf(offset: number, segmentBase: number): number {
    const slot = this.offsets.indexOf(offset);
    return slot >= 0 && this.bases[slot] === segmentBase ? this.positions[slot]! : -1;
  }

  /** Call when bytes have been moved or removed. */
  clear(): void {
    this.offsets.fill(-1);
  }
}
