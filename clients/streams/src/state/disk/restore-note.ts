// A note beside a task's file: the file is written without waiting for the disk, since all of it can be restored again. After
// a power cut such a file may lack writes anywhere, and still look whole. After a kill the kernel has all that was written.

import * as fs from "node:fs";
import { dirname } from "node:path";

/** Which run of the kernel holds what is not synced there; null: nobody can tell. */
export type KernelAt = (path: string) => string | null;

export const NOTE_SUFFIX = "-restoring";

export class RestoreNote {
  /** Of the task. */
  readonly file: string;
  readonly #path: string;
  readonly #kernelAt: KernelAt;

  constructor(file: string, kernelAt: KernelAt) {
    this.file = file;
    this.#path = `${file}${NOTE_SUFFIX}`;
    this.#kernelAt = kernelAt;
  }

  get isThere(): boolean {
    return fs.existsSync(this.#path);
  }

  /** The file, which is there, may lack what that kernel had not written yet. */
  get isOfAnotherKernel(): boolean {
    if (!this.isThere) return false;
    const noted = fs.readFileSync(this.#path, "latin1");
    return noted !== this.#kernelAt(this.file);
  }

  /** When it returns, the note is on disk. False: there is none, and everything has to be synced as ever. */
  write(): boolean {
    const kernel = this.#kernelAt(this.file);
    if (kernel === null) return false;
    try {
      fs.writeFileSync(this.#path, kernel, { flush: true });
      this.#syncDirectory();
      return true;
    } catch {
      // Where there is no room for it there is none for the state either, and that is told.
      fs.rmSync(this.#path, { force: true });
      return false;
    }
  }

  /** The file is on disk. */
  remove(): void {
    // What else has gone from the directory must not come back without the note.
    this.#syncDirectory();
    fs.rmSync(this.#path, { force: true });
  }

  /** The kernel could not write some of the file, and has forgotten it. */
  spoil(): void {
    fs.writeFileSync(this.#path, "not on disk", { flush: true });
  }

  #syncDirectory(): void {
    const directory = fs.openSync(dirname(this.#path), "r");
    try {
      fs.fsyncSync(directory);
    } finally {
      fs.closeSync(directory);
    }
  }
}
