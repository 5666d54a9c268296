// Health, history and live updates.

import type { Route } from "../../route.ts";

export const historyRoutes: readonly Route[] = [];
