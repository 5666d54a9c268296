// Users and quotas. ACLs are part of Confluent's API, in ../v3.

import type { Route } from "../../route.ts";
import { quotaRoutes } from "./quotas.ts";
import { userRoutes } from "./users.ts";

export const accessRoutes: readonly Route[] = [...userRoutes, ...quotaRoutes];
