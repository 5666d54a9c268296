// Groups.

import type { Route } from "../../route.ts";

export const groupRoutes: readonly Route[] = [];
