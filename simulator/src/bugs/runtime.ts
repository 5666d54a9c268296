// Bugs planted in the runtime that all actors stand on.

import { Lifecycle } from "../../../src/actors/partition/lifecycle.ts";
import { LentBuffers } from "../../../src/base/lent-buffers.ts";
import type { Cell, Note } from "../../../src/runtime/cell.ts";
import { DiskRetrier } from "../../../src/runtime/retrying-disk.ts";
import { Worker } from "../../../src/runtime/worker.ts";
import { SharedReads } from "../../../src/storage/log/read-cache.ts";
import type { PlantedBug } from "./single-node.ts";
import { replaceMethod } from "../core/replace-method.ts";

type CarryOutNote = (this: Worker, cell: Cell, note: Note) => void;

export const runtimeBugs: readonly PlantedBug[] = [
  {
    name: "routine-overtakes-turn",
    what: "a routine begins while notes of the turn that began it are still to be carried out",
    provoke: { faults: {}, pipeliners: 1 },
    plant: () =>
      replaceMethod(Worker.prototype, "carryOutNote", (kept: CarryOutNote): CarryOutNote => {
        return function (cell, note) {
          kept.call(this, cell, note);
          if (note.note === "run") this.startRoutines();
        };
      }),
  },
];

// Bugs planted where the buffers of reads go from hand to hand: among the readers of one log, and between
// workers. The simulated disk overwrites what nobody holds, and the simulated links what has moved.

export const bufferBugs: readonly PlantedBug[] = [
  {
    name: "read-again-too-soon",
    what: "a buffer counts as free when the first of its readers has no more use for it",
    provoke: { faults: {}, crowd: 10 },
    plant: () => replaceMethod(LentBuffers.prototype, "retain", () => () => {}),
  },
  {
    name: "moved-from-under-others",
    what: "what many readers share moves to another worker with one of them",
    provoke: { faults: {}, crowd: 10, workers: 2 },
    plant: () => replaceMethod(SharedReads.prototype, "isShared", () => () => false),
  },
];

// Planted bugs that take what passes for final: planted-bugs.ts has the rest.

export const passingBugs: readonly PlantedBug[] = [
  {
    name: "shortage-taken-for-final",
    what: "a file operation for which no descriptor was free is not tried again",
    provoke: { faults: { shortage: 300 } },
    plant: () => replaceMethod(DiskRetrier.prototype, "isTransient", () => () => false),
  },
  {
    name: "opened-once",
    what: "a partition for which there was no room stays closed when there is",
    provoke: { faults: { diskFull: 20 }, grouped: "classic" },
    plant: () => replaceMethod(Lifecycle.prototype, "reopenLater", () => () => {}),
  },
];
