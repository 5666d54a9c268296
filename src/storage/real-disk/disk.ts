// The real Disk port, on node:fs. Reads and small writes run inline against the page cache, which
// measured faster than any alternative. Large writes (writes.ts) and syncs run in libuv's thread
// pool, so the worker never blocks on them.

import * as fs from "node:fs";
import { BufferPool } from "../../../protocol/src/base/buffer-pool.ts";
import type { Lease } from "../../base/lease.ts";
import { firstLease, LeasePool, release } from "../../base/lease.ts";
import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { success } from "../../../protocol/src/base/outcome.ts";
import { setImmediate } from "../../../protocol/src/base/timers.ts";
import { PathOrder, pathsOf } from "../../runtime/path-order.ts";
import type { DirectoryEntry, Disk, DiskArgs, DiskRequest } from "../../runtime/ports.ts";
import { bootIdAt } from "../../../protocol/src/adapters/boot-id.ts";
import { OPEN_FILES_MAX } from "./descriptors.ts";
import { diskFault, syncFault } from "./faults.ts";
import { DiskLanes } from "./lanes.ts";
import type { When } from "./name-changes.ts";
import { NameChanges } from "./name-changes.ts";
import { OpenFiles } from "./open-files.ts";
import type { Reserve } from "./space.ts";
import { spaceAt } from "./space.ts";
import { INLINE_BYTES_MAX, WriteRate, Writes } from "./writes.ts";

export type RealDisk = Disk & {
  /** Closes all descriptors. No operation may be in flight. */
  close(): void;
};

/** Reads of at least this size use pooled buffers. */
const POOLED_BYTES_MIN = 64 * 1024;
const READ_BYTES_KEPT_MAX = 16 * 1024 * 1024;

type Done = (outcome: Outcome<unknown>) => void;

export type RealDiskOptions = {
  readonly openFilesMax?: number;
  /** Larger writes go to the thread pool. With Infinity, all writes run inline. */
  readonly inlineBytesMax?: number;
  /**
   * Avoid blocking on the disk where that's cheap, so that other nodes can take over if it hangs.
   */
  readonly avoidsWaiting?: boolean;
  /** Directories that may each be on a separate disk. */
  readonly roots?: readonly string[];
  /** Maximum pool threads that each root may use at a time. */
  readonly poolThreadsMax?: number;
  /** Space that certain writes must leave free. Default: no reserve. */
  readonly reserve?: Reserve;
};

export function realDisk({
  openFilesMax = OPEN_FILES_MAX,
  inlineBytesMax = INLINE_BYTES_MAX,
  avoidsWaiting = false,
  roots = [],
  poolThreadsMax = Infinity,
  reserve,
}: RealDiskOptions = {}): RealDisk {
  const lanes = new DiskLanes(roots, poolThreadsMax, reserve);
  const files = new OpenFiles(openFilesMax, lanes);
  const directories = new DirectorySyncs(lanes);
  const buffers = new LeasePool(new BufferPool(READ_BYTES_KEPT_MAX), POOLED_BYTES_MIN);
  const order = new PathOrder();
  const writes = new Writes(
    { files, lanes, order },
    inlineBytesMax,
    avoidsWaiting ? new WriteRate() : undefined,
  );
  const inThePool = avoidsWaiting ? "always" : whenNamesGoToThePool(inlineBytesMax);
  const names = new NameChanges({ files, lanes, order }, inThePool);
  const parts = { files, lanes, order, writes, names, directories, buffers };
  return {
    submit: (request, done) => submit(parts, request, done),
    buffers,
    close: () => files.closeAll(),
  };
}

function whenNamesGoToThePool(inlineBytesMax: number): When {
  if (inlineBytesMax === Infinity) return "never";
  return inlineBytesMax < 0 ? "always" : "when busy";
}

type Parts = {
  readonly files: OpenFiles;
  readonly lanes: DiskLanes;
  readonly order: PathOrder;
  readonly writes: Writes;
  readonly names: NameChanges;
  readonly directories: DirectorySyncs;
  readonly buffers: LeasePool;
};

function submit(parts: Parts, request: DiskRequest, done: Done): Outcome<unknown> | undefined {
  if (parts.order.isIdle) return start(parts, request, done);
  const startLater = (): void => {
    const outcome = start(parts, request, done);
    if (outcome !== undefined) done(outcome);
  };
  if (parts.order.delay(request, startLater)) return undefined;
  return start(parts, request, done);
}

function start(parts: Parts, request: DiskRequest, done: Done): Outcome<unknown> | undefined {
  try {
    switch (request.operation) {
      case "datasync":
        return datasync(parts, request.args.path, done);
      case "write":
        return parts.writes.write(request.args, done);
      case "syncDirectory":
        return parts.directories.sync(request.args.path, done);
      case "truncate":
      case "create":
      case "rename":
      case "unlink":
      case "makeDirectory":
      case "removeDirectory":
        return parts.names.change(request, done);
      default:
        return success(carryOut(parts, request));
    }
  } catch (error) {
    return diskFault(error, pathsOf(request)[0]!);
  }
}

type Immediate = Extract<DiskRequest, { operation: "read" | "size" | "list" | "space" | "bootId" }>;

/** Throws node:fs errors. */
function carryOut({ files, buffers }: Parts, request: Immediate): unknown {
  switch (request.operation) {
    case "read":
      return read(files, buffers, request.args);
    case "size":
      return fs.fstatSync(files.forReading(request.args.path).fd).size;
    case "list":
      return list(request.args.path);
    case "space":
      return spaceAt(request.args.path);
    case "bootId":
      return bootIdAt(request.args.path);
  }
}

function read(
  files: OpenFiles,
  buffers: LeasePool,
  { path, position, length }: DiskArgs<"read">,
): Lease {
  const { fd } = files.forReading(path);
  const bytes = buffers.take(length);
  let filled = 0;
  while (filled < length) {
    const count = fs.readSync(fd, bytes, filled, length - filled, position + filled);
    if (count === 0) return shortened(bytes, filled);
    filled += count;
  }
  return bytes;
}

/** After a short read, copies the bytes into a buffer of the exact size. */
function shortened(bytes: Lease, length: number): Lease {
  const short = firstLease(bytes.slice(0, length));
  release(bytes);
  return short;
}

function list(path: string): DirectoryEntry[] {
  const entries: DirectoryEntry[] = [];
  for (const entry of fs.readdirSync(path, { withFileTypes: true })) {
    const { name } = entry;
    if (entry.isDirectory()) {
      entries.push({ name, isDirectory: true, sizeBytes: 0 });
      continue;
    }
    const stats = fs.statSync(`${path}/${name}`, { throwIfNoEntry: false });
    if (stats === undefined) continue;
    const isDirectory = stats.isDirectory();
    entries.push({ name, isDirectory, sizeBytes: isDirectory ? 0 : stats.size });
  }
  return entries.sort((a, b) => (a.name < b.name ? -1 : 1));
}

function datasync({ files, lanes }: Parts, path: string, done: Done): undefined {
  const lane = lanes.of(path);
  const file = files.forReading(path);
  const ended = lane.latency.begin();
  file.inFlight += 1;
  lane.wait((left) => {
    // The sync doesn't cover later writes, which mark the file dirty again.
    file.isDirty = false;
    fs.fdatasync(file.fd, (error) => {
      left();
      files.settled(file);
      ended();
      done(error === null ? success(null) : syncFault(error, path));
    });
  });
}

/**
 * Coalesces directory syncs. Requests that arrive during a sync share the next one, so a thousand
 * new partitions need only a few syncs of their parent.
 */
class DirectorySyncs {
  private readonly lanes: DiskLanes;
  private readonly waiting = new Map<string, Done[]>();

  constructor(lanes: DiskLanes) {
    this.lanes = lanes;
  }

  sync(path: string, done: Done): undefined {
    const waiting = this.waiting.get(path);
    if (waiting !== undefined) {
      waiting.push(done);
      return;
    }
    this.waiting.set(path, []);
    this.start(path, [done]);
  }

  private start(path: string, served: readonly Done[]): void {
    syncDirectory(this.lanes, path, (outcome) => {
      const next = this.waiting.get(path)!;
      if (next.length === 0) {
        this.waiting.delete(path);
      } else {
        this.waiting.set(path, []);
        this.start(path, next);
      }
      for (const done of served) done(outcome);
    });
  }
}

function syncDirectory(
  lanes: DiskLanes,
  path: string,
  done: (outcome: Outcome<null>) => void,
): void {
  // Windows can't sync a directory, and its file systems journal names themselves.
  if (process.platform === "win32") return setImmediate(done, success(null)) && undefined;
  const flags = fs.constants.O_RDONLY | fs.constants.O_DIRECTORY;
  lanes.of(path).wait((left) => {
    const settle = (error: Error | null): void => {
      left();
      done(error === null ? success(null) : diskFault(error, path));
    };
    fs.open(path, flags, (openError, fd) => {
      if (openError !== null) return settle(openError);
      fs.fsync(fd, (syncError) => fs.close(fd, () => settle(syncError)));
    });
  });
}
