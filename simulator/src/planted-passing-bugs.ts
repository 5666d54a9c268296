// Planted bugs that take what passes for final: planted-bugs.ts has the rest.

import { Lifecycle } from "../../src/actors/partition/lifecycle.ts";
import { DiskRetrier } from "../../src/runtime/retrying-disk.ts";
import type { PlantedBug } from "./planted-bugs.ts";
import { replaceMethod } from "./replace-method.ts";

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
