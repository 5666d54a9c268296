// A small file system of its own for one data directory: an ext4 image on a loop device. It can be filled, frozen,
// made to fail, copied and emptied without touching the machine's disks. Needs root and Linux.

import { execFileSync } from "node:child_process";
import {
  closeSync,
  mkdirSync,
  openSync,
  rmSync,
  statfsSync,
  truncateSync,
  writeSync,
} from "node:fs";
import { cpSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";

const BALLAST = "ballast";
const BLOCK_BYTES = 64 * 1024;

export class SmallDisk {
  readonly path: string;
  private readonly image: string;
  private readonly copy: string;

  constructor(folder: string, name: string, megabytes: number) {
    this.path = join(folder, name);
    this.image = `${this.path}.img`;
    this.copy = `${this.path}.backup`;
    mkdirSync(this.path, { recursive: true });
    writeFileSync(this.image, "");
    truncateSync(this.image, megabytes * 1024 * 1024);
    execFileSync("mkfs.ext4", ["-q", "-m", "0", this.image]);
    this.mount();
  }

  mount(): void {
    execFileSync("mount", ["-o", "loop", this.image, this.path]);
  }

  /** Waits for processes that still hold files there: call it when the node has ended. */
  unmount(): void {
    execFileSync("umount", [this.path]);
  }

  remove(): void {
    this.thaw();
    this.unmount();
    for (const path of [this.path, this.image, this.copy])
      rmSync(path, { recursive: true, force: true });
  }

  /** Directory for a node's data: the file system's root also has `lost+found`. */
  get data(): string {
    return join(this.path, "data");
  }

  backUp(): void {
    rmSync(this.copy, { recursive: true, force: true });
    cpSync(this.data, this.copy, { recursive: true, preserveTimestamps: true });
  }

  restore(): void {
    this.empty();
    cpSync(this.copy, this.data, { recursive: true, preserveTimestamps: true });
    execFileSync("sync", ["-f", this.path]);
  }

  empty(): void {
    for (const name of readdirSync(this.path)) {
      if (name !== "lost+found") rmSync(join(this.path, name), { recursive: true });
    }
  }

  /** Takes all room that is left. */
  fill(): void {
    const file = openSync(join(this.path, BALLAST), "w");
    const block = new Uint8Array(BLOCK_BYTES);
    try {
      while (statfsSync(this.path).bfree > 0) writeSync(file, block);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "ENOSPC") throw error;
    } finally {
      closeSync(file);
    }
  }

  makeRoom(): void {
    rmSync(join(this.path, BALLAST), { force: true });
  }

  /** Every write and sync waits until `thaw`. */
  freeze(): void {
    execFileSync("fsfreeze", ["-f", this.path]);
  }

  thaw(): void {
    try {
      execFileSync("fsfreeze", ["-u", this.path], { stdio: "ignore" });
    } catch {
      // It wasn't frozen.
    }
  }

  /** The kernel stops trusting the device, as after an error of its own: every write fails. */
  fail(): void {
    execFileSync("mount", ["-o", "remount,abort", this.path]);
  }

  /** Brings a failed file system back. The node that used it has ended. */
  repair(): void {
    this.unmount();
    execFileSync("e2fsck", ["-p", this.image], { stdio: "ignore" });
    this.mount();
  }
}
