// A worker's disk, on which faults that pass are waited out. No free file descriptor, no memory: the operation
// has not happened, and the same one succeeds a moment later. Whoever asked for it would have to take the
// fault for the end of a file or of a partition, so it is not told; for him the disk was slow.
//
// A full disk is told to whoever wants to put more on it. Operations that take no room meet it on some file
// systems too (a rename needs a place in the directory), in the middle of what must not stay half done: these
// are tried for a while.

import type { Fault, FaultCode, Outcome } from "../../protocol/src/base/outcome.ts";
import type { Clock, Disk, DiskOperation, DiskRequest, Logger } from "./ports.ts";
import { mustFollow } from "./path-order.ts";

const RETRY_MS = 50;
const ROOM_WITHIN_MS = 10_000;
const TOLD_EVERY_MS = 60_000;

/** Nothing is wrong with the disk, and others give back what is short. */
const shortages: ReadonlySet<FaultCode> = new Set(["EMFILE", "EAGAIN"]);
const takesRoom: ReadonlySet<DiskOperation> = new Set(["create", "write", "makeDirectory"]);

type Done = (outcome: Outcome<unknown>) => void;
type Waiting = {
  readonly request: DiskRequest;
  readonly done: Done;
  readonly sinceMs: number;
  /** What it met last; undefined: it waits for one before it. */
  fault: FaultCode | undefined;
  isUnderWay: boolean;
};
type Ports = { readonly disk: Disk; readonly clock: Clock; readonly log: Logger };

export function patientDisk(ports: Ports): Disk {
  const { buffers } = ports.disk;
  const patience = new Patience(ports);
  return {
    submit: (request, done) => patience.submit(request, done),
    ...(buffers === undefined ? {} : { buffers }),
  };
}

export class Patience {
  readonly #ports: Ports;
  /** In the order submitted. */
  #waiting: Waiting[] = [];
  #isTimerRunning = false;
  #toldMs = -Infinity;

  constructor(ports: Ports) {
    this.#ports = ports;
  }

  submit(request: DiskRequest, done: Done): Outcome<unknown> | undefined {
    if (this.#waiting.length > 0 && mustFollow(request, this.#waiting)) {
      this.#wait(request, done, undefined);
      return undefined;
    }
    const outcome = this.#ports.disk.submit(request, (late) => {
      if (late.ok || !this.mayPass(request, late)) done(late);
      else this.#wait(request, done, late);
    });
    if (outcome === undefined || outcome.ok || !this.mayPass(request, outcome)) return outcome;
    this.#wait(request, done, outcome);
    return undefined;
  }

  mayPass({ operation }: DiskRequest, { fault }: Fault, waitedMs = 0): boolean {
    if (shortages.has(fault)) return true;
    return fault === "ENOSPC" && !takesRoom.has(operation) && waitedMs < ROOM_WITHIN_MS;
  }

  #wait(request: DiskRequest, done: Done, fault: Fault | undefined): void {
    const sinceMs = this.#ports.clock.monotonicMs();
    this.#waiting.push({ request, done, sinceMs, fault: fault?.fault, isUnderWay: false });
    if (fault !== undefined) this.#tell(fault, sinceMs);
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

  /** Those that waited for others alone go at once. What is still short for one is short for all. */
  #tryAll(when: "again" | "at once"): void {
    const short = new Set<FaultCode>();
    for (const each of [...this.#waiting]) {
      if (each.isUnderWay) continue;
      if (each.fault !== undefined && (when === "at once" || short.has(each.fault))) continue;
      const before = this.#waiting.slice(0, this.#waiting.indexOf(each));
      if (mustFollow(each.request, before)) continue;
      this.#tryOne(each);
      if (!each.isUnderWay && each.fault !== undefined) short.add(each.fault);
    }
  }

  #tryOne(each: Waiting): void {
    each.isUnderWay = true;
    const outcome = this.#ports.disk.submit(each.request, (late) => {
      this.#heard(each, late);
      this.#tryAll("at once");
    });
    if (outcome !== undefined) this.#heard(each, outcome);
  }

  #heard(each: Waiting, outcome: Outcome<unknown>): void {
    each.isUnderWay = false;
    const waitedMs = this.#ports.clock.monotonicMs() - each.sinceMs;
    if (!outcome.ok && this.mayPass(each.request, outcome, waitedMs)) {
      each.fault = outcome.fault;
      return this.#tell(outcome, each.sinceMs + waitedMs);
    }
    each.fault = undefined;
    this.#waiting.splice(this.#waiting.indexOf(each), 1);
    each.done(outcome);
  }

  #tell({ fault, detail }: Fault, nowMs: number): void {
    if (nowMs - this.#toldMs < TOLD_EVERY_MS) return;
    this.#toldMs = nowMs;
    const remedy =
      fault === "EMFILE"
        ? "raise the limit on open files (ulimit -n, LimitNOFILE), or have fewer connections"
        : "free the resource that the fault names";
    this.#ports.log.write("warn", "disk operations fail and are tried again", {
      fault,
      detail,
      remedy,
    });
  }
}
