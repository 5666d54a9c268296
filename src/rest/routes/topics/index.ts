// Topics, beyond Confluent's routes.

import type { Route } from "../../route.ts";
import { deleteRecordsRoutes } from "./delete-records.ts";
import { partitionRoutes } from "./partitions.ts";
import { producerRoutes } from "./producers.ts";
import { topicSummaryRoutes } from "./summaries.ts";

export const topicRoutes: readonly Route[] = [
  ...topicSummaryRoutes,
  ...partitionRoutes,
  ...producerRoutes,
  ...deleteRecordsRoutes,
];
