// Open descriptors of the real disk, a bounded number of them. Those with writes that no sync has covered
// stay the longest: an error of writing back is told to descriptors that were open at the time.

import * as fs from "node:fs";
import { codeOf } from "../../base/errno.ts";
import { assert } from "../../../protocol/src/base/assert.ts";
import type { DiskLanes } from "./lanes.ts";

export type OpenFile = {
  readonly fd: number;
  readonly path: string;
  readonly writable: boolean;
  isDirty: boolean;
  /** Syncs and writes that the thread pool works at. */
  inFlight: number;
  /** Its name is gone: to be closed with the last of them. */
  isOrphan: boolean;
  /** Since it was last looked at by who seeks one to close. */
  wasUsed: boolean;
};

/** Freeing more than this takes longer than waking a thread of the pool does. */
const FREED_ON_THE_SPOT_BYTES_MAX = 1024 * 1024;

export const CREATE_FLAGS = fs.constants.O_RDWR | fs.constants.O_CREAT | fs.constants.O_EXCL;

/** Open descriptors by path. */
export class OpenFiles {
  private readonly max: number;
  private readonly lanes: Pick<DiskLanes, "of">;
  /** In the order in which they are looked at when one has to be closed. */
  private readonly byPath = new Map<string, OpenFile>();

  constructor(max: number, lanes: Pick<DiskLanes, "of">) {
    this.max = max;
    this.lanes = lanes;
  }

  create(path: string): void {
    this.add(path, CREATE_FLAGS, true);
  }

  /** Somebody else has created the file. */
  opened(path: string, fd: number): void {
    this.makeRoom();
    this.keep(path, fd, true);
  }

  forWriting(path: string): OpenFile {
    const file = this.known(path);
    if (file?.writable === true) return file;
    if (file !== undefined) this.release(file);
    return this.add(path, fs.constants.O_RDWR, true);
  }

  /** Files are opened for both, so that one descriptor serves; those not ours to write, for reading. */
  forReading(path: string): OpenFile {
    const file = this.known(path);
    if (file !== undefined) return file;
    try {
      return this.add(path, fs.constants.O_RDWR, true);
    } catch (error) {
      const code = codeOf(error);
      if (code !== "EACCES" && code !== "EROFS") throw error;
      return this.add(path, fs.constants.O_RDONLY, false);
    }
  }

  /**
   * For who is about to unlink it. With its last name and descriptor a file goes, and its pages with it:
   * some 150 us for each MiB. So one that is large is kept open, and closed where it holds nobody up.
   */
  holdLarge(path: string): void {
    if (this.byPath.has(path)) return;
    const size = fs.statSync(path, { throwIfNoEntry: false })?.size ?? 0;
    if (size > FREED_ON_THE_SPOT_BYTES_MAX) this.forReading(path);
  }

  /** Its name is gone. */
  gone(path: string): void {
    const file = this.byPath.get(path);
    if (file !== undefined) this.release(file, () => this.closeLater(file));
  }

  /** Open descriptors follow a file to its new name; those below a directory are opened anew. */
  moved(from: string, to: string): void {
    this.gone(to);
    const file = this.byPath.get(from);
    if (file !== undefined) {
      this.byPath.delete(from);
      if (file.inFlight > 0) file.isOrphan = true;
      else this.byPath.set(to, { ...file, path: to });
      return;
    }
    const inside = `${from}/`;
    for (const file of this.byPath.values()) if (file.path.startsWith(inside)) this.release(file);
  }

  /** The thread pool is done with it: what was waiting for that happens now. */
  settled(file: OpenFile): void {
    file.inFlight -= 1;
    if (file.isOrphan && file.inFlight === 0) this.closeLater(file);
  }

  closeAll(): void {
    for (const file of [...this.byPath.values()]) this.release(file);
  }

  private known(path: string): OpenFile | undefined {
    const file = this.byPath.get(path);
    if (file !== undefined) file.wasUsed = true;
    return file;
  }

  private add(path: string, flags: number, writable: boolean): OpenFile {
    this.makeRoom();
    let fd: number;
    try {
      fd = fs.openSync(path, flags, 0o644);
    } catch (error) {
      if (codeOf(error) !== "EMFILE" || !this.releaseOne()) throw error;
      fd = fs.openSync(path, flags, 0o644);
    }
    if (fs.fstatSync(fd).isDirectory()) {
      fs.closeSync(fd);
      throw Object.assign(new Error(`${path} is a directory`), { code: "EISDIR" });
    }
    return this.keep(path, fd, writable);
  }

  private makeRoom(): void {
    while (this.byPath.size >= this.max && this.releaseOne());
  }

  private keep(path: string, fd: number, writable: boolean): OpenFile {
    const file: OpenFile = {
      fd,
      path,
      writable,
      isDirty: false,
      inFlight: 0,
      isOrphan: false,
      wasUsed: true,
    };
    this.byPath.set(path, file);
    return file;
  }

  /**
   * The first that is clean and was not used since the last look, or else the first that was not. One that
   * was used gets a second chance behind all others (the clock algorithm): to put a file in its place with
   * every use would cost each write what only this needs.
   */
  private releaseOne(): boolean {
    let chosen: OpenFile | undefined;
    for (const file of this.byPath.values()) {
      if (file.inFlight > 0) continue;
      if (file.wasUsed) {
        file.wasUsed = false;
        this.byPath.delete(file.path);
        this.byPath.set(file.path, file);
        continue;
      }
      chosen ??= file;
      if (file.isDirty) continue;
      chosen = file;
      break;
    }
    if (chosen === undefined) return false;
    this.release(chosen);
    return true;
  }

  private release(file: OpenFile, close: (fd: number) => void = fs.closeSync): void {
    assert(this.byPath.get(file.path) === file, `${file.path} is not open`);
    this.byPath.delete(file.path);
    if (file.inFlight > 0) file.isOrphan = true;
    else close(file.fd);
  }

  /**
   * One at a time: retention lets go of files of many partitions together, and those who write would wait
   * for a thread. What an error here would tell, a sync has told before.
   */
  private closeLater({ fd, path }: OpenFile): void {
    this.lanes.of(path).free((left) => fs.close(fd, left));
  }
}
