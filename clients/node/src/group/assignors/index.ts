// The built-in assignors, by protocol name.

import type { ClientAssignor } from "./assignor.ts";
import { cooperativeStickyAssignor } from "./cooperative-sticky.ts";
import { rangeAssignor } from "./range.ts";
import { roundRobinAssignor } from "./round-robin.ts";
import { stickyAssignor } from "./sticky.ts";

/** Spelled out so that the public types don't depend on the assignors' internals. */
export type AssignorName = "range" | "roundrobin" | "sticky" | "cooperative-sticky";

export const clientAssignors = {
  range: rangeAssignor,
  roundrobin: roundRobinAssignor,
  sticky: stickyAssignor,
  "cooperative-sticky": cooperativeStickyAssignor,
} as const satisfies Readonly<Record<AssignorName, ClientAssignor>>;
