// Watches this worker's data directories for a disk that is full, hangs or has disappeared, and reports to the controller of
// this node, so that replicas on other nodes lead meanwhile (ADR 0028). A node without others has no use for that.
//
// A disk hangs when a partition has waited for it for a while without any progress. A slow sync that no record waits for
// doesn't count.

import type { Routine } from "../../runtime/routine.ts";
import { tryDisk } from "../../runtime/routine.ts";
import { hasRoomAgain } from "../../storage/data-directory/disk-reserve.ts";
import { META_PROPERTIES_FILE } from "../../storage/data-directory/meta-properties.ts";
import { controllerRef } from "../controller/messages.ts";
import { directoryAt, failDirectory, suspectDirectory } from "./directories.ts";
import type { BrokerState, LogDirectory, OwnPartition } from "./state.ts";

const LOOK_EVERY_MS = 500;
/** Well above a stall of one second, which healthy disks have now and then. */
const HANGS_AFTER_MS = 2_500;

type Wait = { readonly progress: number; readonly sinceMs: number };

export class DiskWatch {
  readonly #b: BrokerState;
  readonly #full = new Set<LogDirectory>();
  readonly #checking = new Set<LogDirectory>();
  #hanging: ReadonlySet<LogDirectory> = new Set();
  #waits = new Map<OwnPartition, Wait>();
  /** Since when the worker has been applying the same metadata change. */
  #following: Wait | undefined;
  /** A metadata change waits for a disk that hangs, so the worker learns of no later one. */
  #isBehind = false;

  constructor(b: BrokerState) {
    this.#b = b;
  }

  get #hasOthers(): boolean {
    return this.#b.settings.config.quorum.listen !== null;
  }

  look(): void {
    const { out, draining, directories } = this.#b;
    if (!this.#hasOthers || draining) return;
    out.startTimer("disks", LOOK_EVERY_MS, "disksDue", {});
    this.#lookForHangs();
    this.#report();
    for (const directory of directories) {
      if (directory.failure !== undefined) this.#full.delete(directory);
      else if (!this.#checking.has(directory)) out.run(this.#check(directory));
    }
  }

  /** A record didn't fit. */
  noRoom(path: string): void {
    const directory = directoryAt(this.#b, path);
    if (directory === undefined || !this.#hasOthers || this.#full.has(directory)) return;
    this.#full.add(directory);
    const event =
      "no space left on the disk: other replicas lead its partitions until there is room";
    this.#b.out.log("warn", event, { directory: path });
    this.#report();
  }

  #report(): void {
    const { out } = this.#b;
    const { workerIndex } = out;
    const blocked = [...this.#full, ...this.#hanging].map(({ directoryId }) => directoryId);
    out.tell(controllerRef(), "directoriesSeen", {
      workerIndex,
      blocked,
      isBehind: this.#isBehind,
    });
  }

  #lookForHangs(): void {
    const { partitions, environment, queue, image, settings } = this.#b;
    const nowMs = environment.monotonicMs();
    const isServing = image?.brokers().get(settings.nodeId)?.fenced === false;
    const waits = new Map<OwnPartition, Wait>();
    const hanging = new Set<LogDirectory>();
    for (const own of partitions.values()) {
      const progress = own.gauge.partition?.diskProgress();
      // Recovering a log at the start takes its time.
      if (progress === undefined || own.home === undefined || !(own.isOpen || isServing)) continue;
      const wait = continued(this.#waits.get(own), progress, nowMs);
      waits.set(own, wait);
      if (nowMs - wait.sinceMs >= HANGS_AFTER_MS) hanging.add(own.home);
    }
    this.#waits = waits;
    this.#following = queue.isBusy ? continued(this.#following, queue.finished, nowMs) : undefined;
    const followedMs = nowMs - (this.#following?.sinceMs ?? nowMs);
    this.#isBehind = hanging.size > 0 && followedMs >= HANGS_AFTER_MS;
    for (const directory of this.#b.directories) {
      const hangs = hanging.has(directory);
      if (hangs !== this.#hanging.has(directory)) this.#changed(directory, hangs);
    }
    this.#hanging = hanging;
  }

  #changed(directory: LogDirectory, hangs: boolean): void {
    const { out, partitions } = this.#b;
    const fields = { directory: directory.path };
    if (hangs)
      out.log("warn", "a disk hangs: other replicas lead its partitions meanwhile", fields);
    else out.log("info", "a disk that hung responds again", fields);
    for (const { home, ref } of partitions.values()) {
      if (home === directory) out.tell(ref, "diskHangs", { hangs });
    }
  }

  /** Writes to open files succeed even after their directory was deleted or unmounted, so one worker looks it up by name. */
  *#check(directory: LogDirectory): Routine<void> {
    const b = this.#b;
    const { path } = directory;
    this.#checking.add(directory);
    if (b.out.workerIndex === 0) {
      const found = yield* tryDisk("bootId", { path: `${path}/${META_PROPERTIES_FILE}` });
      if (!found.ok && found.fault === "ENOENT") {
        failDirectory(b, directory, "the directory was deleted or unmounted while the node ran");
      } else if (!found.ok) suspectDirectory(b, path);
    }
    if (this.#full.has(directory)) {
      const space = yield* tryDisk("space", { path });
      if (space.ok && hasRoomAgain(space.value)) this.#full.delete(directory);
    }
    this.#checking.delete(directory);
  }
}

function continued(wait: Wait | undefined, progress: number, nowMs: number): Wait {
  return wait?.progress === progress ? wait : { progress, sinceMs: nowMs };
}
