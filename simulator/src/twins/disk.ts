// The simulated Disk port. Operations complete after a random delay, in order for each path. A
// power cut keeps, loses or tears unsynced data. A sync can fail once and then falsely succeed. The
// disk can also fill up, fail reads, flip bits and hang.
//
// The disk outlives the processes that use it. Each incarnation of a node gets its own port.

import type { Prng } from "../../../src/base/prng.ts";
import type { FaultCode, Outcome } from "../../../protocol/src/base/outcome.ts";
import { failure, success } from "../../../protocol/src/base/outcome.ts";
import type { Disk, DiskRequest } from "../../../src/runtime/ports.ts";
import { leavesReserve, reserveBytesOf } from "../../../src/storage/data-directory/disk-reserve.ts";
import type { MemoryNode } from "../../../src/storage/memory-disk.ts";
import {
  bytesBelow,
  carryOut,
  MemoryDirectory,
  writeWithin,
} from "../../../src/storage/memory-disk.ts";
import { DiskImage, SimFile } from "./disk-image.ts";

export type SimDiskOptions = {
  readonly latencyMs: number;
  readonly syncLatencyMs: number;
  /** Operations per thousand that take up to `stallMs`. */
  readonly stallsPerMille: number;
  readonly stallMs: number;
  /** Operations per thousand of each kind that fail with EIO. */
  readonly readFaultsPerMille: number;
  readonly writeFaultsPerMille: number;
  readonly syncFaultsPerMille: number;
};

export const calmDisk: SimDiskOptions = {
  latencyMs: 0.05,
  syncLatencyMs: 1,
  stallsPerMille: 1,
  stallMs: 50,
  readFaultsPerMille: 0,
  writeFaultsPerMille: 0,
  syncFaultsPerMille: 0,
};

/** Size of a disk without a quota. */
const SPACE_BYTES = 2 ** 40;
/** A hung operation is checked again at this interval. */
const STILL_MS = 5;

const changing: ReadonlySet<DiskRequest["operation"]> = new Set([
  "create",
  "write",
  "truncate",
  "rename",
  "unlink",
  "removeDirectory",
]);

/** Runs a callback later, unless the port's owner has ended by then. */
export type Schedule = (delayMs: number, run: () => void) => void;

type Done = (outcome: Outcome<unknown>) => void;

type Queued = {
  readonly request: DiskRequest;
  readonly done: Done;
  readonly port: Port;
  readonly keys: readonly string[];
  isStarted: boolean;
};

type Port = { isOpen: boolean; readonly schedule: Schedule };

type Injection = {
  readonly matches: (request: DiskRequest) => boolean;
  readonly fault: FaultCode;
};

export class SimDisk {
  /** Faults change these while the disk is in use. */
  options: SimDiskOptions;
  /** Capacity in bytes, or null for no limit. */
  quotaBytes: number | null = null;
  /** If set, half of all operations fail with this error and have no effect. */
  shortage: "EMFILE" | "EAGAIN" | null = null;
  /**
   * A directory on a separate disk that hangs, either on syncs only or on all operations. Reads can
   * be exempted, as if served from the page cache.
   */
  standsStill: {
    readonly below: string;
    readonly syncsAlone: boolean;
    readonly readsGoOn?: boolean;
  } | null = null;
  /** A directory on a separate disk that has failed. */
  failsBelow: string | null = null;
  /** A directory on a separate disk that is mounted read-only. */
  readOnlyBelow: string | null = null;
  /**
   * A directory on a separate disk that has no room for records. With `hasReserve: false`, it has
   * no room at all.
   */
  fullBelow: { readonly below: string; readonly hasReserve: boolean } | null = null;
  /** Number of completed operations, including failed ones. */
  operations = 0;
  /**
   * Called before each operation takes effect, with the count so far. A test can cut the power
   * here.
   */
  beforeOperation: ((operations: number, request: DiskRequest) => void) | undefined;

  private readonly prng: Prng;
  private readonly image = new DiskImage();
  private boots = 1;
  private ports: Port[] = [];
  private queue: Queued[] = [];
  /** Number of queued operations that wait for an earlier one on the same path. */
  private waiting = 0;
  private readonly injections: Injection[] = [];

  constructor(prng: Prng, options: SimDiskOptions = calmDisk) {
    this.prng = prng;
    this.options = options;
  }

  /** Returns a port for one process. It stops working after the next `kill` or `powerCut`. */
  port(schedule: Schedule): Disk {
    const port: Port = { isOpen: true, schedule };
    this.ports.push(port);
    return {
      submit: (request, done) => {
        if (port.isOpen) this.enqueue(request, done, port);
        return undefined;
      },
    };
  }

  /** Kills the processes but not the machine. Operations in progress may or may not take effect. */
  kill(): void {
    for (const port of this.ports.splice(0)) port.isOpen = false;
    const blocked = new Set<string>();
    this.waiting = 0;
    for (const { request, keys } of this.queue.splice(0)) {
      const happens = !keys.some((key) => blocked.has(key)) && this.prng.chance(0.5);
      if (happens) this.carryOut(request);
      else for (const key of keys) blocked.add(key);
    }
  }

  /** The seed decides which unsynced changes survive. */
  powerCut(): void {
    this.kill();
    this.boots += 1;
    this.image.powerCut(this.prng);
  }

  /** Returns a fully synced copy of the disk, with the same boot count. */
  copy(prng: Prng): SimDisk {
    const disk = new SimDisk(prng, this.options);
    disk.image.copyFrom(this.image);
    disk.boots = this.boots;
    return disk;
  }

  /** Replaces a directory with one from `copy`, or with an empty one if `copy` is null. */
  replaceDirectory(path: string, copy: SimDisk | null, prng: Prng, pathInCopy = path): void {
    const source = copy === null ? null : copy.copy(prng).image;
    this.image.replaceTop(path.slice(1), source, pathInCopy.slice(1));
  }

  hasDirectory(path: string): boolean {
    return this.image.tree.directory(path).ok;
  }

  /** Identifies both the machine's boot and the file, so a restored copy has a different id. */
  bootIdOf(path: string): string {
    const file = this.image.tree.file(path);
    return `boot-${this.boots} device:${file.ok ? file.value.restores : 0}`;
  }

  /** Fails the next matching operation. A failed sync loses the unsynced data. */
  failNext(matches: (request: DiskRequest) => boolean, fault: FaultCode): void {
    this.injections.push({ matches, fault });
  }

  /** Cancels injected faults that haven't fired yet. */
  forgetInjections(): void {
    this.injections.length = 0;
  }

  /** Flips one durable bit of a file. Returns false if it has no durable bytes. */
  flipBit(path: string): boolean {
    const file = this.image.tree.file(path);
    return file.ok && file.value.flipBit(this.prng);
  }

  /** Returns the paths of all files, sorted. */
  paths(): string[] {
    const paths: string[] = [];
    collectPaths(this.image.tree.root, "", paths);
    return paths.sort((a, b) => (a < b ? -1 : 1));
  }

  /** Returns a directory's files as the running system sees them, sorted by name. */
  contentsOf(path: string): readonly (readonly [string, Uint8Array])[] {
    const directory = this.image.tree.directory(path);
    if (!directory.ok) return [];
    const files = [...directory.value.entries].flatMap(([name, node]) =>
      node instanceof SimFile ? [[name, node.read(0, node.sizeBytes)] as const] : [],
    );
    return files.sort(([a], [b]) => (a < b ? -1 : 1));
  }

  /** Returns the directory entries that would survive a power cut. */
  durableEntries(path: string): ReadonlyMap<string, MemoryNode<SimFile>> {
    return this.image.durableEntries(path);
  }

  get usedBytes(): number {
    return bytesBelow(this.image.tree.root);
  }

  private enqueue(request: DiskRequest, done: Done, port: Port): void {
    const { args } = request;
    const keys = "path" in args ? [args.path] : [args.from, args.to];
    const queued = { request, done, port, keys, isStarted: false };
    this.waiting += 1;
    this.queue.push(queued);
    if (this.queue.length === 1) this.start(queued);
    else this.startReady();
  }

  /** Starts operations that have no earlier operation on the same path. Reads overtake writes. */
  private startReady(): void {
    if (this.waiting === 0) return;
    const busy = new Set<string>();
    const busyForReads = new Set<string>();
    for (const queued of this.queue) {
      const { operation } = queued.request;
      const before = operation === "read" ? busyForReads : busy;
      const isReady = !queued.keys.some((key) => before.has(key));
      for (const key of queued.keys) busy.add(key);
      const isPassed = this.standsStill?.readsGoOn === true && this.isStill(queued);
      if (operation !== "write" && !isPassed) for (const key of queued.keys) busyForReads.add(key);
      if (isReady && !queued.isStarted) this.start(queued);
    }
  }

  private start(queued: Queued): void {
    queued.isStarted = true;
    this.waiting -= 1;
    queued.port.schedule(this.delayMs(queued.request), () => this.complete(queued));
  }

  private complete(queued: Queued): void {
    if (!queued.port.isOpen) return;
    if (this.isStill(queued)) {
      queued.port.schedule(STILL_MS, () => this.complete(queued));
      return;
    }
    this.beforeOperation?.(this.operations, queued.request);
    if (!queued.port.isOpen) return;
    this.queue.splice(this.queue.indexOf(queued), 1);
    const outcome = this.carryOut(queued.request);
    this.startReady();
    queued.done(outcome);
  }

  private isStill({ keys, request: { operation } }: Queued): boolean {
    if (this.standsStill === null) return false;
    const { below, syncsAlone, readsGoOn } = this.standsStill;
    if (operation === "read" && readsGoOn === true) return false;
    return isBelow(keys, below) && (!syncsAlone || operation === "datasync");
  }

  private delayMs({ operation }: DiskRequest): number {
    const { options, prng } = this;
    if (prng.chance(options.stallsPerMille / 1000)) return options.stallMs * prng.float();
    const isSync = operation === "datasync" || operation === "syncDirectory";
    // Exponential distribution: usually short, sometimes several times the mean.
    return (isSync ? options.syncLatencyMs : options.latencyMs) * -Math.log(1 - prng.float());
  }

  private carryOut(request: DiskRequest): Outcome<unknown> {
    this.operations += 1;
    const injected = this.injectionFor(request) ?? this.faultFor(request);
    if (injected !== null) return this.fail(request, injected);
    if (request.operation === "write") return this.write(request.args);
    if (!this.hasPlaceFor(request)) return failure("ENOSPC", "simulated");
    if (
      request.operation === "space" &&
      isBelow([request.args.path], this.fullBelow?.below ?? null)
    ) {
      const freeBytes = this.fullBelow?.hasReserve === true ? reserveBytesOf(SPACE_BYTES) : 0;
      return success({ totalBytes: SPACE_BYTES, freeBytes });
    }
    const used = () => this.usedBytes;
    const outcome = carryOut(this.image.tree, request, this.quotaBytes ?? SPACE_BYTES, used);
    if (!outcome.ok) return outcome;
    this.makeDurable(request);
    return request.operation === "bootId" ? success(this.bootIdOf(request.args.path)) : outcome;
  }

  private write(args: Extract<DiskRequest, { operation: "write" }>["args"]): Outcome<unknown> {
    return writeWithin(this.image.tree, args, this.freeBytesFor("write", args.path));
  }

  /** Returns null if there's no limit. */
  private freeBytesFor(operation: "write" | "makeDirectory", path: string): number | null {
    const { quotaBytes, fullBelow } = this;
    if (fullBelow !== null && isBelow([path], fullBelow.below)) {
      if (!fullBelow.hasReserve || leavesReserve(operation, path)) return 0;
    }
    if (quotaBytes === null) return null;
    const reserve = leavesReserve(operation, path) ? reserveBytesOf(quotaBytes) : 0;
    return quotaBytes - reserve - this.usedBytes;
  }

  private hasPlaceFor({ operation, args }: DiskRequest): boolean {
    if (operation !== "makeDirectory" || this.image.tree.directory(args.path).ok) return true;
    return (this.freeBytesFor(operation, args.path) ?? 1) > 0;
  }

  private makeDurable({ operation, args }: DiskRequest): void {
    if (!("path" in args)) return;
    if (operation === "datasync") {
      const file = this.image.tree.file(args.path);
      if (file.ok) file.value.sync();
    } else if (operation === "syncDirectory") {
      const directory = this.image.tree.directory(args.path);
      if (directory.ok) this.image.syncDirectory(directory.value);
    }
  }

  private injectionFor(request: DiskRequest): FaultCode | null {
    const at = this.injections.findIndex(({ matches }) => matches(request));
    return at < 0 ? null : this.injections.splice(at, 1)[0]!.fault;
  }

  private faultFor({ operation, args }: DiskRequest): FaultCode | null {
    const keys = "path" in args ? [args.path] : [args.from, args.to];
    if (isBelow(keys, this.failsBelow)) return "EIO";
    if (isBelow(keys, this.readOnlyBelow) && this.changesDisk(operation, keys[0]!)) return "EROFS";
    if (this.shortage !== null && this.prng.chance(0.5)) return this.shortage;
    const { readFaultsPerMille, writeFaultsPerMille, syncFaultsPerMille } = this.options;
    const perMille =
      operation === "read"
        ? readFaultsPerMille
        : operation === "write"
          ? writeFaultsPerMille
          : operation === "datasync"
            ? syncFaultsPerMille
            : 0;
    return perMille > 0 && this.prng.chance(perMille / 1000) ? "EIO" : null;
  }

  private changesDisk(operation: DiskRequest["operation"], path: string): boolean {
    return operation === "makeDirectory" ? !this.hasDirectory(path) : changing.has(operation);
  }

  private fail(request: DiskRequest, fault: FaultCode): Outcome<unknown> {
    if (fault === "EMFILE" || fault === "EAGAIN" || fault === "EROFS") {
      return failure(fault, "simulated");
    }
    if (request.operation === "datasync") {
      const file = this.image.tree.file(request.args.path);
      if (file.ok) file.value.failSync(this.prng);
    }
    if (request.operation === "write") {
      const { path, position, chunks } = request.args;
      const wanted = chunks.reduce((sum, chunk) => sum + chunk.length, 0);
      // Any prefix of a failed write may have reached the file.
      const limit = Math.max(0, position + this.prng.below(wanted + 1));
      const file = this.image.tree.file(path);
      const free = file.ok ? limit - file.value.sizeBytes : 0;
      if (free > 0) writeWithin(this.image.tree, request.args, free);
    }
    return failure(fault, `simulated, ${request.operation}`);
  }
}

function isBelow(paths: readonly string[], directory: string | null): boolean {
  return directory !== null && paths.some((path) => `${path}/`.startsWith(`${directory}/`));
}

function collectPaths(node: MemoryNode<SimFile>, path: string, paths: string[]): void {
  if (!(node instanceof MemoryDirectory)) {
    paths.push(path);
    return;
  }
  for (const [name, child] of node.entries) collectPaths(child, `${path}/${name}`, paths);
}
