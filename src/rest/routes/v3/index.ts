// The routes of Confluent's REST Proxy.

import type { Route } from "../../route.ts";
import { clusterRoutes } from "./clusters.ts";

export const v3Routes: readonly Route[] = [...clusterRoutes];
