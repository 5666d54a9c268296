// What somebody may still use of a quota, as one point in time: that at which all that was used has been made good at
// the rate of the limit. Before it somebody owes; as long as it lies in the past they have saved something up, at most
// what a burst may be (the windows that Kafka averages over). So what is used in the long run is the limit, whatever
// the sizes of the requests.
//
// Hot.

const MS_PER_UNIT_MAX = 1e9;

/** In how much time a limit makes one unit good. */
export function msPerUnit(perSecond: number): number {
  return Math.min(MS_PER_UNIT_MAX, 1000 / perSecond);
}

export class Allowance {
  /** The same on all workers. */
  readonly name: string;
  msPerUnit: number;
  paidUntilMs = Number.NEGATIVE_INFINITY;
  /** Of what was used here: what the other workers have not been told. */
  untoldMs = 0;
  /** Somebody else has its place: it is to be looked up again. */
  isForgotten = false;

  constructor(name: string, perSecond: number) {
    this.name = name;
    this.msPerUnit = msPerUnit(perSecond);
  }

  /** What is saved up; below 0: what is owed. */
  creditMs(nowMs: number, burstMs: number): number {
    return Math.min(burstMs, nowMs - this.paidUntilMs);
  }

  use(costMs: number, nowMs: number, burstMs: number): void {
    this.paidUntilMs = Math.max(this.paidUntilMs, nowMs - burstMs) + costMs;
  }
}
