// Queries the cluster's history, and works out how complete the answer is.

import type {
  ClusterHistory,
  DescribedCluster,
  HistoryQuery,
  KafkaAdmin,
} from "../../../../clients/node/src/index.ts";
import type { Curves } from "../../../reports/series.ts";
import { ApiError } from "../../errors.ts";

/** A node that hangs delays every answer by this long. */
export const NODE_TIMEOUT_MS = 5_000;
/** The most that a node returns. */
const EVENTS_MAX = 10_000;

export type History = ClusterHistory & {
  /** The matching events are complete from this time on. Null if nothing is recorded. */
  readonly completeSinceMs: number | null;
};

export function noHistory(): ApiError {
  return new ApiError(404, "this cluster keeps no history; only Gofka nodes record one", 40410);
}

/** Returns null if the cluster keeps no history. */
export async function findHistory(admin: KafkaAdmin, query: HistoryQuery): Promise<History | null> {
  const found = await admin
    .withTimeout(NODE_TIMEOUT_MS)
    .describeHistory({ limit: EVENTS_MAX, ...query });
  if (found === null) return null;
  if (!found.isCut) return { ...found, completeSinceMs: found.sinceMs };
  if (found.sinceMs === null)
    throw new ApiError(503, "the nodes are busy with other history searches; try again", 50003);
  // The cut may have fallen between events with the same time.
  const [oldest] = found.events;
  return { ...found, completeSinceMs: oldest === undefined ? null : oldest.atMs + 1 };
}

export async function askHistory(admin: KafkaAdmin, query: HistoryQuery): Promise<History> {
  const history = await findHistory(admin, query);
  if (history === null) throw noHistory();
  return history;
}

/** Returns a time series without searching the events. */
export async function askCurves(
  admin: KafkaAdmin,
  query: Pick<HistoryQuery, "topic" | "group" | "total" | "curves">,
): Promise<Curves | undefined> {
  return (await askHistory(admin, { ...query, fromMs: Number.MAX_SAFE_INTEGER })).curves;
}

/** Returns the nodes that are down or didn't answer. Rebalances that they recorded are missing. */
export async function missingNodes(admin: KafkaAdmin, { silent }: History): Promise<number[]> {
  return downOrSilent(await admin.withTimeout(NODE_TIMEOUT_MS).describeBrokers(), silent);
}

export function downOrSilent({ brokers }: DescribedCluster, silent: readonly number[]): number[] {
  const down = brokers.filter(({ isFenced }) => isFenced).map(({ nodeId }) => nodeId);
  return [...new Set([...down, ...silent])].sort((a, b) => a - b);
}
