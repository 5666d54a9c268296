// Nodes, reassignments, transactions and connectors.

import type { Route } from "../../route.ts";
import { connectorRoutes } from "./connectors.ts";
import { nodeRoutes } from "./nodes.ts";
import { quorumRoutes } from "./quorum.ts";
import { reassignmentRoutes } from "./reassignments.ts";
import { transactionRoutes } from "./transactions.ts";

export const operationRoutes: readonly Route[] = [
  ...nodeRoutes,
  ...quorumRoutes,
  ...reassignmentRoutes,
  ...transactionRoutes,
  ...connectorRoutes,
];
