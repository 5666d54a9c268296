// Bugs planted in the runtime that all actors stand on.

import type { Cell, Note } from "../../src/runtime/cell.ts";
import { Worker } from "../../src/runtime/worker.ts";
import type { PlantedBug } from "./planted-bugs.ts";
import { replaceMethod } from "./replace-method.ts";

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
