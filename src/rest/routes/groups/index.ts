// Groups, beyond Confluent's routes.

import type { Route } from "../../route.ts";
import { groupChangeRoutes } from "./changes.ts";
import { groupDetailRoutes } from "./details.ts";
import { groupSummaryRoutes } from "./summaries.ts";

export const groupRoutes: readonly Route[] = [
  ...groupSummaryRoutes,
  ...groupDetailRoutes,
  ...groupChangeRoutes,
];
