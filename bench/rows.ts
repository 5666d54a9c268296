// All benchmark rows by name, in the order they run. See row.ts for the types.

import type { Rows } from "./row.ts";
import { connectionRows } from "./rows/connections.ts";
import { consumeRows } from "./rows/consume.ts";
import { hopRows } from "./rows/hop.ts";
import { latencyRows } from "./rows/latency.ts";
import { partitionRows } from "./rows/partitions.ts";
import { produceRows } from "./rows/produce.ts";
import { startRows } from "./rows/start.ts";

export type { Common, Measurement } from "./row.ts";

export const rows: Rows = {
  ...produceRows,
  ...consumeRows,
  ...latencyRows,
  ...startRows,
  ...partitionRows,
  ...connectionRows,
  ...hopRows,
};
