// Bugs planted where the buffers of reads go from hand to hand: among the readers of one log, and between
// workers. The simulated disk overwrites what nobody holds, and the simulated links what has moved.

import { LentBuffers } from "../../src/base/lent-buffers.ts";
import { SharedReads } from "../../src/storage/log/read-cache.ts";
import type { PlantedBug } from "./planted-bugs.ts";
import { replaceMethod } from "./replace-method.ts";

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
