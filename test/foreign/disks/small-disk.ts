// A small, dedicated file system for one data directory: an ext4 image on a loop device. It can be
// filled, frozen, failed, copied and emptied without affecting the machine's disks. Requires root
// and Linux.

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

  /** Call this after the node has exited: open files keep the file system busy. */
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

  /** Uses up all free space. */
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
      // The file system wasn't frozen.
    }
  }

  /** Aborts the file system, as the kernel does after a device error. Every write then fails. */
  fail(): void {
    execFileSync("mount", ["-o", "remount,abort", this.path]);
  }

  /** Restores a failed file system. The node that used it must have exited. */
  repair(): void {
    this.unmount();
    execFileSync("e2fsck", ["-p", this.image], { stdio: "ignore" });
    this.mount();
  }
}
