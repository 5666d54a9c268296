// Nodes, reassignments, transactions and connectors.

import type { Route } from "../../route.ts";

export const operationRoutes: readonly Route[] = [];
