// A Disk wrapper that retries transient faults. When descriptors or memory run out, the operation
// has no effect and succeeds a moment later. The caller would have to fail a whole partition on
// that fault, so it only sees a slow disk instead.
//
// ENOSPC is reported for operations that need space. Other operations can hit it too on some file
// systems (a rename needs a directory entry), midway through work that must finish. Those are
// retried for a while.

import type { Fault, FaultCode, Outcome } from "../../protocol/src/base/outcome.ts";
import type { Clock, Disk, DiskOperation, DiskRequest, Logger } from "./ports.ts";
import { mustFollow } from "./path-order.ts";

const RETRY_MS = 50;
const ROOM_WITHIN_MS = 10_000;
const WARN_EVERY_MS = 60_000;

/** Faults that don't indicate a bad disk, and clear up when other work releases resources. */
const shortages: ReadonlySet<FaultCode> = new Set(["EMFILE", "EAGAIN"]);
const takesRoom: ReadonlySet<DiskOperation> = new Set(["create", "write", "makeDirectory"]);

type Done = (outcome: Outcome<unknown>) => void;
type PendingRequest = {
  readonly request: DiskRequest;
  readonly done: Done;
  readonly sinceMs: number;
  /** The last fault. Undefined if the request is only waiting for an earlier one. */
  fault: FaultCode | undefined;
  isInFlight: boolean;
};
type Ports = { readonly disk: Disk; readonly clock: Clock; readonly log: Logger };

export function retryingDisk(ports: Ports): Disk {
  const { buffers } = ports.disk;
  const retrier = new DiskRetrier(ports);
  return {
    submit: (request, done) => retrier.submit(request, done),
    ...(buffers === undefined ? {} : { buffers }),
  };
}

export class DiskRetrier {
  readonly #ports: Ports;
  /** In submission order. */
  #waiting: PendingRequest[] = [];
  #isTimerRunning = false;
  #warnedMs = -Infinity;

  constructor(ports: Ports) {
    this.#ports = ports;
  }

  submit(request: DiskRequest, done: Done): Outcome<unknown> | undefined {
    if (this.#waiting.length > 0 && mustFollow(request, this.#waiting)) {
      this.#wait(request, done, undefined);
      return undefined;
    }
    const outcome = this.#ports.disk.submit(request, (late) => {
      if (late.ok || !this.isTransient(request, late)) done(late);
      else this.#wait(request, done, late);
    });
    if (outcome === undefined || outcome.ok || !this.isTransient(request, outcome)) return outcome;
    this.#wait(request, done, outcome);
    return undefined;
  }

  isTransient({ operation }: DiskRequest, { fault }: Fault, waitedMs = 0): boolean {
    if (shortages.has(fault)) return true;
    return fault === "ENOSPC" && !takesRoom.has(operation) && waitedMs < ROOM_WITHIN_MS;
  }

  #wait(request: DiskRequest, done: Done, fault: Fault | undefined): void {
    const sinceMs = this.#ports.clock.monotonicMs();
    this.#waiting.push({ request, done, sinceMs, fault: fault?.fault, isInFlight: false });
    if (fault !== undefined) this.#warn(fault, sinceMs);
    this.#tryLater();
  }

  #tryLater(): void {
    if (this.#isTimerRunning || this.#waiting.length === 0) return;
    this.#isTimerRunning = true;
    this.#ports.clock.startTimer(RETRY_MS, () => {
      this.#isTimerRunning = false;
      this.#tryAll("again");
      this.#tryLater();
    });
  }

  /**
   * Requests that only waited for others run at once. A fault that recurs isn't retried for the
   * rest.
   */
  #tryAll(when: "again" | "at once"): void {
    const short = new Set<FaultCode>();
    for (const each of [...this.#waiting]) {
      if (each.isInFlight) continue;
      if (each.fault !== undefined && (when === "at once" || short.has(each.fault))) continue;
      const before = this.#waiting.slice(0, this.#waiting.indexOf(each));
      if (mustFollow(each.request, before)) continue;
      this.#tryOne(each);
      if (!each.isInFlight && each.fault !== undefined) short.add(each.fault);
    }
  }

  #tryOne(each: PendingRequest): void {
    each.isInFlight = true;
    const outcome = this.#ports.disk.submit(each.request, (late) => {
      this.#onOutcome(each, late);
      this.#tryAll("at once");
    });
    if (outcome !== undefined) this.#onOutcome(each, outcome);
  }

  #onOutcome(each: PendingRequest, outcome: Outcome<unknown>): void {
    each.isInFlight = false;
    const waitedMs = this.#ports.clock.monotonicMs() - each.sinceMs;
    if (!outcome.ok && this.isTransient(each.request, outcome, waitedMs)) {
      each.fault = outcome.fault;
      return this.#warn(outcome, each.sinceMs + waitedMs);
    }
    each.fault = undefined;
    this.#waiting.splice(this.#waiting.indexOf(each), 1);
    each.done(outcome);
  }

  #warn({ fault, detail }: Fault, nowMs: number): void {
    if (nowMs - this.#warnedMs < WARN_EVERY_MS) return;
    this.#warnedMs = nowMs;
    const remedy =
      fault === "EMFILE"
        ? "raise the limit on open files (ulimit -n, LimitNOFILE), or reduce the number of connections"
        : "free the resource named in the fault";
    this.#ports.log.write("warn", "disk operations are failing and will be retried", {
      fault,
      detail,
      remedy,
    });
  }
}
