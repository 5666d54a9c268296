// Planted bugs in the infrastructure under the actors: scheduling, shared buffers and retries.

import { Lifecycle } from "../../../src/actors/partition/lifecycle.ts";
import type { Lease } from "../../../src/base/lease.ts";
import { LeaseCount } from "../../../src/base/lease.ts";
import type { Cell, Note } from "../../../src/runtime/cell.ts";
import { DiskRetrier } from "../../../src/runtime/retrying-disk.ts";
import { Worker } from "../../../src/runtime/worker.ts";
import { SharedReads } from "../../../src/storage/log/read-cache.ts";
import type { PlantedBug } from "./planted-bug.ts";
import { replaceMethod } from "../core/replace-method.ts";

type FindRead = (this: SharedReads, ...range: Parameters<SharedReads["find"]>) => Lease | undefined;
type CarryOutNote = (this: Worker, cell: Cell, note: Note) => void;

export const runtimeBugs: readonly PlantedBug[] = [
  {
    name: "routine-overtakes-turn",
    what: "a routine starts before the remaining notes of its turn are carried out",
    provoke: { faults: {}, pipeliners: 1 },
    plant: () =>
      replaceMethod(Worker.prototype, "carryOutNote", (kept: CarryOutNote): CarryOutNote => {
        return function (cell, note) {
          kept.call(this, cell, note);
          if (note.note === "run") this.startRoutines();
        };
      }),
  },
  // The disk twin overwrites released buffers and the links twin overwrites transferred ones, which
  // exposes these.
  {
    name: "read-again-too-soon",
    what: "a shared buffer is reused as soon as its first reader is done",
    provoke: { faults: {}, crowd: 10 },
    // Only the leases that readers get from the cache go uncounted.
    plant: () =>
      replaceMethod(SharedReads.prototype, "find", (kept: FindRead): FindRead => {
        return function (...range) {
          const restore = replaceMethod(LeaseCount.prototype, "add", () => () => {});
          const found = kept.apply(this, range);
          restore();
          return found;
        };
      }),
  },
  {
    name: "moved-from-under-others",
    what: "a buffer that several readers share is transferred to another worker",
    provoke: { faults: {}, crowd: 10, workers: 2 },
    plant: () => replaceMethod(LeaseCount.prototype, "isShared", () => () => false),
  },
  // Bugs that treat a transient failure as permanent.
  {
    name: "shortage-taken-for-final",
    what: "a file operation that ran out of file descriptors isn't retried",
    provoke: { faults: { shortage: 300 } },
    plant: () => replaceMethod(DiskRetrier.prototype, "isTransient", () => () => false),
  },
  {
    name: "opened-once",
    what: "a partition that failed to open on a full disk stays closed after space is freed",
    provoke: { faults: { diskFull: 20 }, grouped: "classic" },
    plant: () => replaceMethod(Lifecycle.prototype, "reopenLater", () => () => {}),
  },
];
