// The assignors by the names that groups know them by.

import type { ClientAssignor } from "./assignor.ts";
import { cooperativeStickyAssignor } from "./cooperative-sticky.ts";
import { rangeAssignor } from "./range.ts";
import { roundRobinAssignor } from "./round-robin.ts";
import { stickyAssignor } from "./sticky.ts";

/** Spelled out: programs see it, and nothing of the assignors. */
export type AssignorName = "range" | "roundrobin" | "sticky" | "cooperative-sticky";

export const clientAssignors = {
  range: rangeAssignor,
  roundrobin: roundRobinAssignor,
  sticky: stickyAssignor,
  "cooperative-sticky": cooperativeStickyAssignor,
} as const satisfies Readonly<Record<AssignorName, ClientAssignor>>;
