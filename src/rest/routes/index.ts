// All routes, in the order of the OpenAPI document.

import type { Route } from "../route.ts";
import { clusterRoutes } from "./clusters.ts";

export const routes: readonly Route[] = [...clusterRoutes];
