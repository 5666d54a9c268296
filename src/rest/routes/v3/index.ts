// The routes of Confluent's REST Proxy.

import type { Route } from "../../route.ts";
import { aclRoutes } from "./acls.ts";
import { clusterRoutes } from "./clusters.ts";
import { configRoutes } from "./configs.ts";
import { groupRoutes } from "./groups.ts";
import { lagRoutes } from "./lags.ts";
import { partitionRoutes } from "./partitions.ts";
import { produceRoutes } from "./produce/routes.ts";
import { v2Routes } from "./produce/v2.ts";
import { topicRoutes } from "./topics.ts";

export const v3Routes: readonly Route[] = [
  ...clusterRoutes,
  ...topicRoutes,
  ...partitionRoutes,
  ...produceRoutes,
  ...v2Routes,
  ...configRoutes,
  ...groupRoutes,
  ...lagRoutes,
  ...aclRoutes,
];
