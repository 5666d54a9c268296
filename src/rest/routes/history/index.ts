// Health, history and live updates.

import type { Route } from "../../route.ts";
import { changeRoutes } from "./changes.ts";
import { watchChanges } from "./events.ts";
import { momentRoutes } from "./moments.ts";
import { getOverview } from "./overview.ts";
import { explainGroup } from "./rebalances.ts";
import { getSeries } from "./series.ts";

export const historyRoutes: readonly Route[] = [
  getOverview,
  watchChanges,
  ...changeRoutes,
  ...momentRoutes,
  getSeries,
  explainGroup,
];
