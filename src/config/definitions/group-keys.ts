// Per-group configs (`GroupConfig`). Each defaults to the broker key with the prefix `group.`.

import type { ConfigDefinition } from "../definition.ts";
import { int } from "../definition.ts";

export const groupKeyDefinitions: readonly ConfigDefinition[] = [
  int(
    "consumer.session.timeout.ms",
    "45000",
    "medium",
    "Time without a heartbeat after which a member is removed from the group.",
    { atLeast: 1 },
  ),
  int(
    "consumer.heartbeat.interval.ms",
    "5000",
    "medium",
    "Heartbeat interval for the group's members.",
    { atLeast: 1 },
  ),
  int(
    "consumer.assignment.interval.ms",
    "1000",
    "medium",
    "Minimum time between two assignments of the group.",
    { atLeast: 0 },
  ),
];
