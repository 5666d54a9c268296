// Reading records.

import type { Route } from "../../route.ts";
import { checkFilter } from "./filters.ts";
import { oneRecordRoutes } from "./one-record.ts";
import { scanRoutes } from "./scans.ts";
import { tailRecords } from "./tail.ts";

export const recordRoutes: readonly Route[] = [
  ...scanRoutes,
  tailRecords,
  ...oneRecordRoutes,
  checkFilter,
];
