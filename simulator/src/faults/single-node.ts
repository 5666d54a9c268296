// Injects faults into a single-node world. Each kind repeats at random intervals until the world is
// healed.

import type { Prng } from "../../../src/base/prng.ts";
import type { DiskRequest } from "../../../src/runtime/ports.ts";
import type { SimDisk, SimDiskOptions } from "../twins/disk.ts";
import type { History } from "../workload/history.ts";
import type { SimNetwork } from "../twins/network.ts";
import type { Scheduler } from "../core/scheduler.ts";
import type { SimNode } from "../worlds/sim-node.ts";
import { isAboutTransactions } from "./faulty-disk.ts";
import { faultNames } from "../worlds/single/config.ts";
import type { FaultName } from "../worlds/single/config.ts";

/** Longest wait for a bad moment. After that, the fault fires anyway. */
const BAD_MOMENT_MS = 200;
const turningPoints = ["rename", "syncDirectory", "truncate", "unlink", "create"] as const;

/** The parts of the world that faults act on. */
export type Victims = {
  readonly scheduler: Scheduler;
  readonly network: SimNetwork;
  readonly node: SimNode;
  readonly disk: SimDisk;
  readonly history: History;
  readonly workers: number;
  readonly hasTransactions: boolean;
  clientMachines(): string[];
  replaceClient(prng: Prng): void;
};

export class Faults {
  /** Number of faults of each kind so far. */
  readonly counts = new Map<FaultName, number>();
  private readonly victims: Victims;
  private readonly prng: Prng;
  /** The disk's options without faults. */
  private readonly calmDisk: SimDiskOptions;
  private active = true;

  constructor(victims: Victims, means: Readonly<Record<FaultName, number>>) {
    this.victims = victims;
    this.prng = victims.scheduler.stream("faults");
    this.calmDisk = victims.disk.options;
    for (const name of faultNames) if (means[name] > 0) this.again(name, means[name]);
  }

  /**
   * True after a disk error, which only a restart repairs. A full disk or a resource shortage loses
   * no data.
   */
  get diskFailed(): boolean {
    return this.counts.has("diskError");
  }

  /** Stops injecting faults and repairs everything that can be repaired. */
  heal(): void {
    this.active = false;
    const { network, disk, node } = this.victims;
    network.mendAll();
    disk.quotaBytes = null;
    disk.shortage = null;
    disk.beforeOperation = undefined;
    disk.options = this.calmDisk;
    disk.forgetInjections();
    node.wall.reset();
    node.machine.powerOn();
    node.machine.endHalfOpen();
    if (node.state === "down") node.restartSoon();
  }

  /**
   * A failed sync loses unsynced records, including ones acknowledged after the failure. They
   * disappear when the worker restarts.
   */
  workerStarts(): void {
    if (this.diskFailed) this.maybeLost();
  }

  private maybeLost(): void {
    const { history, scheduler } = this.victims;
    for (const partition of history.all()) partition.maybeLost(scheduler.nowMs());
  }

  private again(name: FaultName, meanMs: number): void {
    const delayMs = meanMs * (0.1 + 1.8 * this.prng.float());
    this.victims.scheduler.after(delayMs, `fault ${name}`, () => {
      if (!this.active) return;
      this.counts.set(name, (this.counts.get(name) ?? 0) + 1);
      const { trace } = this.victims.scheduler;
      trace.line(this.victims.scheduler.nowMs(), `*** fault: ${name}`);
      this.happen(name);
      this.again(name, meanMs);
    });
  }

  private happen(name: FaultName): void {
    const { node, disk, history, scheduler, workers } = this.victims;
    const { prng } = this;
    switch (name) {
      case "kill":
        return this.atBadMoment(() => {
          node.kill();
          node.restartSoon();
        });
      case "powerCut":
        return this.atBadMoment(() => {
          this.maybeLost();
          node.powerCut();
          node.restartSoon();
        });
      case "restart":
        return node.stop(5_000, () => node.restartSoon());
      case "workerEscape":
        return node.killWorker(prng.below(workers), "escaped");
      case "workerCrash":
        return node.killWorker(prng.below(workers), "crashed");
      case "cutWire":
        return this.cutWire();
      case "resetConnection": {
        const connections = node.machine.connections();
        if (connections.length > 0) prng.pick(connections).reset();
        return;
      }
      case "clientDeath":
        return this.victims.replaceClient(prng);
      case "wallJump":
        for (const partition of history.all()) partition.wallClockMoved();
        if (prng.chance(0.5)) node.wall.jump(prng.between(-3_600_000, 3_600_000));
        else node.wall.drift(scheduler.nowMs(), prng.pick([0.5, 1, 2]));
        return;
      case "diskStall":
        disk.options = {
          ...this.calmDisk,
          stallsPerMille: 100,
          stallMs: prng.pick([100, 1_000, 5_000]),
        };
        return this.later(prng.between(50, 2_000), () => (disk.options = this.calmDisk));
      case "diskError":
        return this.failDisk();
      case "diskFull":
        disk.quotaBytes = disk.usedBytes + prng.below(5_000);
        return this.later(prng.between(50, 3_000), () => (disk.quotaBytes = null));
      case "shortage":
        disk.shortage = prng.pick(["EMFILE", "EAGAIN"]);
        return this.later(prng.between(10, 1_500), () => (disk.shortage = null));
    }
  }

  /** Runs the fault now, or just before the next disk operation that durability depends on. */
  private atBadMoment(run: () => void): void {
    const { disk } = this.victims;
    if (this.prng.chance(0.3)) return run();
    const isAwaited = this.badMoment();
    let due = true;
    const once = (): void => {
      if (!due || !this.active) return;
      due = false;
      disk.beforeOperation = undefined;
      run();
    };
    disk.beforeOperation = (_count, request) => {
      if (isAwaited(request)) once();
    };
    this.later(this.prng.between(1, BAD_MOMENT_MS), once);
  }

  private badMoment(): (request: DiskRequest) => boolean {
    if (this.victims.hasTransactions && this.prng.chance(0.5)) return isAboutTransactions;
    const operations: readonly string[] = this.prng.pick([
      ["datasync"],
      ["datasync"],
      turningPoints,
    ]);
    return ({ operation }) => operations.includes(operation);
  }

  /** Fails the next sync, write or read, on any file. */
  private failDisk(): void {
    const { disk } = this.victims;
    const kind = this.prng.pick(["datasync", "datasync", "write", "read"] as const);
    disk.failNext(({ operation }: DiskRequest) => {
      if (operation !== kind) return false;
      this.maybeLost();
      return true;
    }, "EIO");
  }

  private cutWire(): void {
    const { network, node } = this.victims;
    const machine = this.prng.pick(this.victims.clientMachines());
    const both = this.prng.chance(0.5);
    const inward = this.prng.chance(0.5);
    if (both || inward) network.cut(machine, node.name);
    if (both || !inward) network.cut(node.name, machine);
    this.later(this.prng.between(10, 5_000), () => {
      network.mend(machine, node.name);
      network.mend(node.name, machine);
    });
  }

  private later(delayMs: number, run: () => void): void {
    this.victims.scheduler.after(delayMs, "fault over", run);
  }
}
