// A latency histogram in whole milliseconds, like that of Kafka's performance tools.

export class Latencies {
  private readonly counts = new Map<number, number>();
  private sum = 0;
  private largest = 0;
  count = 0;

  add(ms: number): void {
    const whole = Math.floor(ms);
    this.counts.set(whole, (this.counts.get(whole) ?? 0) + 1);
    this.sum += ms;
    this.largest = Math.max(this.largest, ms);
    this.count += 1;
  }

  get mean(): number {
    return this.count === 0 ? 0 : this.sum / this.count;
  }

  get max(): number {
    return this.largest;
  }

  /** Returns the quantile for `part`, from 0 to 1. */
  at(part: number): number {
    let left = Math.max(1, Math.ceil(part * this.count));
    for (const [ms, count] of [...this.counts].sort(([a], [b]) => a - b)) {
      left -= count;
      if (left <= 0) return ms;
    }
    return 0;
  }
}
