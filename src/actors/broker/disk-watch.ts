// Detects data directories that are full, hung or gone. It reports them to this node's controller,
// so that replicas on other nodes can lead in the meantime (ADR 0028). It's off for a node that
// runs alone.
//
// A disk is hung when a partition has waited on it for a while without progress. A slow sync that
// no record is waiting for doesn't make it hung.

import type { Routine } from "../../runtime/routine.ts";
import { tryDisk } from "../../runtime/routine.ts";
import { hasRoomAgain } from "../../storage/data-directory/disk-reserve.ts";
import { META_PROPERTIES_FILE } from "../../storage/data-directory/meta-properties.ts";
import { controllerRef } from "../controller/messages.ts";
import type { BrokerContext } from "./context.ts";
import type { DataDirectories, DataDirectory } from "./directories.ts";
import type { LocalPartition, Partitions } from "./partitions.ts";

const CHECK_INTERVAL_MS = 500;
/** Well above the one-second stalls that healthy disks sometimes have. */
const HUNG_AFTER_MS = 2_500;

/** `progress` hasn't changed since `sinceMs`. */
type Stall = { readonly progress: number; readonly sinceMs: number };

export class DiskWatch {
  readonly #context: BrokerContext;
  readonly #directories: DataDirectories;
  readonly #partitions: Partitions;
  readonly #full = new Set<DataDirectory>();
  readonly #inspecting = new Set<DataDirectory>();
  #hung: ReadonlySet<DataDirectory> = new Set();
  #stalls = new Map<LocalPartition, Stall>();
  #updateStall: Stall | undefined;
  /** True if a metadata update is stuck on a hung disk, which blocks all later updates. */
  #isBehind = false;

  constructor(context: BrokerContext, directories: DataDirectories, partitions: Partitions) {
    this.#context = context;
    this.#directories = directories;
    this.#partitions = partitions;
  }

  get #isEnabled(): boolean {
    return this.#context.settings.config.quorum.listen !== null;
  }

  /** Checks every directory, and schedules the next check. */
  check(): void {
    const { out, isDraining } = this.#context;
    if (!this.#isEnabled || isDraining) return;
    out.startTimer("disks", CHECK_INTERVAL_MS, "disksDue", {});
    this.#detectHangs();
    this.#report();
    for (const directory of this.#directories.all) {
      if (directory.failure !== undefined) this.#full.delete(directory);
      else if (!this.#inspecting.has(directory)) out.run(this.#inspect(directory));
    }
  }

  markFull(path: string): void {
    const directory = this.#directories.at(path);
    if (directory === undefined || !this.#isEnabled || this.#full.has(directory)) return;
    this.#full.add(directory);
    const message =
      "no space left on the disk: other replicas lead its partitions until there is room";
    this.#context.out.log("warn", message, { directory: path });
    this.#report();
  }

  #report(): void {
    const { out } = this.#context;
    const blocked = [...this.#full, ...this.#hung].map(({ directoryId }) => directoryId);
    const args = { workerIndex: out.workerIndex, blocked, isBehind: this.#isBehind };
    out.tell(controllerRef(), "directoriesSeen", args);
  }

  #detectHangs(): void {
    const { environment, updateQueue, image, settings } = this.#context;
    const nowMs = environment.monotonicMs();
    const isServing = image?.brokers().get(settings.nodeId)?.fenced === false;
    const stalls = new Map<LocalPartition, Stall>();
    const hung = new Set<DataDirectory>();
    for (const partition of this.#partitions.values()) {
      const { gauge, dataDirectory, isOpen } = partition;
      const progress = gauge.partition?.diskProgress();
      if (progress === undefined || dataDirectory === undefined) continue;
      // Recovering a log at startup can legitimately take long.
      if (!isOpen && !isServing) continue;
      const stall = extend(this.#stalls.get(partition), progress, nowMs);
      stalls.set(partition, stall);
      if (nowMs - stall.sinceMs >= HUNG_AFTER_MS) hung.add(dataDirectory);
    }
    this.#stalls = stalls;
    const { isBusy, finished } = updateQueue;
    this.#updateStall = isBusy ? extend(this.#updateStall, finished, nowMs) : undefined;
    const updateMs = nowMs - (this.#updateStall?.sinceMs ?? nowMs);
    this.#isBehind = hung.size > 0 && updateMs >= HUNG_AFTER_MS;
    for (const directory of this.#directories.all) {
      const hangs = hung.has(directory);
      if (hangs !== this.#hung.has(directory)) this.#announce(directory, hangs);
    }
    this.#hung = hung;
  }

  #announce(directory: DataDirectory, hangs: boolean): void {
    const { out } = this.#context;
    const fields = { directory: directory.path };
    if (hangs)
      out.log("warn", "a disk is not responding: other replicas will lead its partitions", fields);
    else out.log("info", "a hung disk is responding again", fields);
    for (const { ref } of this.#partitions.inDirectory(directory))
      out.tell(ref, "diskHangs", { hangs });
  }

  *#inspect(directory: DataDirectory): Routine<void> {
    const { path } = directory;
    this.#inspecting.add(directory);
    // Writes to open files still succeed after their directory is deleted or unmounted, so look up
    // a file by name.
    if (this.#context.out.workerIndex === 0) {
      const found = yield* tryDisk("bootId", { path: `${path}/${META_PROPERTIES_FILE}` });
      if (!found.ok && found.fault === "ENOENT") {
        this.#directories.fail(
          directory,
          "the directory was deleted or unmounted while the node ran",
        );
      } else if (!found.ok) this.#directories.probe(path);
    }
    if (this.#full.has(directory)) {
      const space = yield* tryDisk("space", { path });
      if (space.ok && hasRoomAgain(space.value)) this.#full.delete(directory);
    }
    this.#inspecting.delete(directory);
  }
}

function extend(stall: Stall | undefined, progress: number, nowMs: number): Stall {
  return stall?.progress === progress ? stall : { progress, sinceMs: nowMs };
}
