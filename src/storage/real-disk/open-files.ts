// A bounded cache of open file descriptors. Files with unsynced writes are closed last, because a
// writeback error is only reported to descriptors that were open at the time.

import * as fs from "node:fs";
import { codeOf } from "../../base/errno.ts";
import { assert } from "../../../protocol/src/base/assert.ts";
import type { DiskLanes } from "./lanes.ts";

export type OpenFile = {
  readonly fd: number;
  readonly path: string;
  readonly writable: boolean;
  isDirty: boolean;
  /** Number of syncs and writes in the thread pool. */
  inFlight: number;
  /** The file has left the cache, and is closed after its last operation. */
  isOrphan: boolean;
  /** Whether the file was used since the last eviction scan. */
  wasUsed: boolean;
};

/** Freeing a larger file takes longer than waking a pool thread. */
const FREED_INLINE_BYTES_MAX = 1024 * 1024;

export const CREATE_FLAGS = fs.constants.O_RDWR | fs.constants.O_CREAT | fs.constants.O_EXCL;

export class OpenFiles {
  private readonly max: number;
  private readonly lanes: Pick<DiskLanes, "of">;
  /** In eviction order. */
  private readonly byPath = new Map<string, OpenFile>();

  constructor(max: number, lanes: Pick<DiskLanes, "of">) {
    this.max = max;
    this.lanes = lanes;
  }

  create(path: string): void {
    this.add(path, CREATE_FLAGS, true);
  }

  /** Adds a descriptor that the thread pool has opened. */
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

  /** Opens read-write so that one descriptor serves both, and falls back to read-only. */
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
   * Call before unlinking. Dropping a file's last reference frees its pages, at about 150 µs per
   * MiB. Keeping a large file open moves that work to the thread pool.
   */
  holdLarge(path: string): void {
    if (this.byPath.has(path)) return;
    const size = fs.statSync(path, { throwIfNoEntry: false })?.size ?? 0;
    if (size > FREED_INLINE_BYTES_MAX) this.forReading(path);
  }

  /** Call after unlinking. */
  gone(path: string): void {
    const file = this.byPath.get(path);
    if (file !== undefined) this.release(file, () => this.closeLater(file));
  }

  /** Call after renaming. A file's descriptor follows it, and files in a directory are reopened. */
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

  /** Call when a thread pool operation on the file has finished. */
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
   * Evicts the first unused clean file, or else the first unused one. A used file gets a second
   * chance (the clock algorithm), because strict LRU order would add work to every write.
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
   * Closes one file at a time, since retention deletes many at once and would starve writers of
   * threads. Errors are ignored, because a sync has already reported them.
   */
  private closeLater({ fd, path }: OpenFile): void {
    this.lanes.of(path).free((left) => fs.close(fd, left));
  }
}
