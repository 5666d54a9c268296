// Disk faults for cluster worlds. A disk is replaced by an older copy, an empty disk or another
// node's, or it goes missing, turns read-only, fills up, hangs or fails.

import type { Prng } from "../../../src/base/prng.ts";
import type { ClusterFault, DiskFaultName } from "../worlds/cluster/plan.ts";
import { DATA_DIRECTORIES } from "../worlds/data-directories.ts";
import type { SimDisk } from "../twins/disk.ts";
import type { SimNode } from "../worlds/sim-node.ts";

const STOP_WITHIN_MS = 5_000;
const [FIRST, SECOND] = DATA_DIRECTORIES;
const FOREIGN = "/foreign";

export type DiskVictims = {
  readonly nodes: readonly SimNode[];
  /** Number of data directories of each node. */
  readonly directories: number;
  /** True if the cluster can survive losing this node's data. */
  mayLoseDisk(node: SimNode): boolean;
  /** True if the cluster can survive a temporary failure of this node's disk. */
  mayFailDisk(node: SimNode): boolean;
  /** Marks the node's disk as possibly missing acknowledged records. */
  suspect(node: SimNode): void;
  later(afterMs: number, run: () => void): void;
};

export class DiskFaults {
  readonly #victims: DiskVictims;
  readonly #prng: Prng;
  /** The latest backup of each node. */
  readonly #copies = new Map<SimNode, SimDisk>();
  /** Nodes that keep a directory offline until they restart. */
  readonly #failed = new Set<SimNode>();

  constructor(victims: DiskVictims, prng: Prng) {
    this.#victims = victims;
    this.#prng = prng;
  }

  happen(kind: DiskFaultName, fault: ClusterFault, node: SimNode): void {
    switch (kind) {
      case "backup":
        return this.#backUp(node);
      case "restore":
        return this.#restore(fault, node);
      case "replaceDirectory":
        return this.#replace(fault, node);
      case "unmountDirectory":
        return this.#unmount(fault, node);
      case "dropDirectory":
        return this.#drop(fault, node);
      case "vanishDirectory":
        return this.#vanish(fault, node);
      case "foreignDirectory":
        return this.#addForeign(fault, node);
      case "fullDisk":
        return this.#during(fault, node, (disk) => {
          disk.fullBelow = { below: this.#oneDirectory(), hasReserve: this.#prng.chance(0.7) };
        });
      case "hangDisk":
        return this.#during(fault, node, (disk) => {
          disk.standsStill = { below: this.#oneDirectory(), syncsAlone: this.#prng.chance(0.3) };
        });
      case "failDirectory":
      case "readOnlyDirectory":
        if (!this.#victims.mayFailDisk(node)) return;
        node.failDirectory(this.#oneDirectory(), kind === "readOnlyDirectory");
        return this.#untilRestart(fault, node);
    }
  }

  /** Ends every fault of the node's disks. */
  heal(node: SimNode): void {
    node.disk.fullBelow = null;
    node.disk.standsStill = null;
    node.disk.failsBelow = null;
    node.disk.readOnlyBelow = null;
    if (this.#failed.delete(node)) this.#restartWith(node, this.#directories);
  }

  /** Stops the node and copies its disk, or takes a snapshot while it runs. */
  #backUp(node: SimNode): void {
    const copy = (): void => void this.#copies.set(node, node.disk.copy(this.#prng));
    if (this.#prng.chance(0.3)) return copy();
    node.stop(STOP_WITHIN_MS, () => {
      copy();
      node.restartSoon();
    });
  }

  /** Other nodes may be down at the same time, and come back before or after this one. */
  #restore(fault: ClusterFault, node: SimNode): void {
    const copy = this.#copies.get(node);
    if (copy === undefined || !this.#victims.mayLoseDisk(node)) return;
    this.#swap(node, this.#prng.chance(0.5) ? this.#directories : [this.#oneDirectory()], copy);
    const others = this.#prng.chance(0.5) ? fault.others : [];
    for (const other of others) {
      const each = this.#victims.nodes[other - 1];
      if (each === undefined) continue;
      const restart = (): void =>
        this.#victims.later(fault.forMs * this.#prng.float(), () => each.restartSoon());
      if (this.#prng.chance(0.5)) each.stop(STOP_WITHIN_MS, restart);
      else {
        each.kill();
        restart();
      }
    }
    this.#victims.later(fault.forMs * this.#prng.float(), () => node.restartSoon());
  }

  #replace(fault: ClusterFault, node: SimNode): void {
    if (!this.#victims.mayLoseDisk(node)) return;
    this.#swap(node, [this.#oneDirectory()], null);
    this.#victims.later(fault.forMs, () => node.restartSoon());
  }

  /** Remounting the disk hides the data written to the mount point, which is a second loss. */
  #unmount(fault: ClusterFault, node: SimNode): void {
    if (!this.#victims.mayLoseDisk(node)) return;
    const directories = [this.#oneDirectory()];
    const unmounted = this.#swap(node, directories, null);
    node.restartSoon();
    this.#victims.later(fault.forMs, () => {
      if (!this.#victims.mayLoseDisk(node)) return;
      this.#swap(node, directories, unmounted);
      node.restartSoon();
    });
  }

  #drop(fault: ClusterFault, node: SimNode): void {
    if (!this.#directories.includes(SECOND) || !this.#victims.mayLoseDisk(node)) return;
    this.#swap(node, [], null);
    this.#restartWith(node, [FIRST]);
    this.#untilRestart(fault, node);
  }

  #vanish(fault: ClusterFault, node: SimNode): void {
    if (!this.#directories.includes(SECOND) || !this.#victims.mayLoseDisk(node)) return;
    node.loseDirectory(SECOND, node.disk.copy(this.#prng), this.#prng);
    this.#untilRestart(fault, node);
  }

  /** The node must refuse to start, and leave its own directories unchanged. */
  #addForeign(fault: ClusterFault, node: SimNode): void {
    const other = this.#victims.nodes[(fault.others[0] ?? 0) - 1];
    if (other?.state !== "up") return;
    this.#restartWith(node, [...this.#directories, FOREIGN]);
    node.disk.replaceDirectory(FOREIGN, other.disk, this.#prng, FIRST);
    this.#untilRestart(fault, node);
  }

  /**
   * Kills the node and replaces the directories with those in `copy`, or with empty ones if it's
   * null. Returns the old disk.
   */
  #swap(node: SimNode, directories: readonly string[], copy: SimDisk | null): SimDisk {
    node.kill();
    const before = node.disk;
    const disk = before.copy(this.#prng);
    for (const directory of directories) disk.replaceDirectory(directory, copy, this.#prng);
    node.loseDisk(disk);
    return before;
  }

  #restartWith(node: SimNode, logDirectories: readonly string[]): void {
    node.kill();
    node.config = { ...node.config, logDirectories };
    node.restartSoon();
  }

  #untilRestart({ forMs }: ClusterFault, node: SimNode): void {
    this.#failed.add(node);
    this.#victims.suspect(node);
    this.#victims.later(forMs, () => this.heal(node));
  }

  #during({ forMs }: ClusterFault, node: SimNode, begin: (disk: SimDisk) => void): void {
    const { disk } = node;
    this.#victims.suspect(node);
    begin(disk);
    this.#victims.later(forMs, () => {
      disk.fullBelow = null;
      disk.standsStill = null;
    });
  }

  get #directories(): readonly string[] {
    return DATA_DIRECTORIES.slice(0, this.#victims.directories);
  }

  #oneDirectory(): string {
    return this.#prng.pick(this.#directories);
  }
}
