// All routes, in the order of the OpenAPI document.

import type { Route } from "../route.ts";
import { documentRoutes } from "./v3/document.ts";
import { v3Routes } from "./v3/index.ts";
import { sessionRoutes } from "./session/index.ts";
import { recordRoutes } from "./records/index.ts";
import { topicRoutes } from "./topics/index.ts";
import { groupRoutes } from "./groups/index.ts";
import { searchRoutes } from "./search/index.ts";
import { historyRoutes } from "./history/index.ts";
import { operationRoutes } from "./operations/index.ts";
import { accessRoutes } from "./access/index.ts";

export const routes: readonly Route[] = [
  ...v3Routes,
  ...sessionRoutes,
  ...recordRoutes,
  ...topicRoutes,
  ...groupRoutes,
  ...searchRoutes,
  ...historyRoutes,
  ...operationRoutes,
  ...accessRoutes,
  ...documentRoutes(() => routes),
];
