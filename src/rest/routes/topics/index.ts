// Topics.

import type { Route } from "../../route.ts";

export const topicRoutes: readonly Route[] = [];
