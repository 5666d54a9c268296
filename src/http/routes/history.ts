// `/api/history`: this node's events and time series, for web consoles. `gofka history` uses
// Kafka's protocol instead, and merges the results from all nodes.

import type { HistoryQuery } from "../../../protocol/src/kafka/history-query.ts";
import { historyQueryIn } from "../../../protocol/src/kafka/history-query.ts";
import type { Route } from "../route.ts";
import { json, refusal } from "../route.ts";

const numbers: ReadonlySet<string> = new Set(["fromMs", "toMs", "node", "limit"]);

const usage =
  "accepts topic=NAME, group=NAME or node=ID, fromMs and toMs in milliseconds since 1970, limit=N, and curves=hour or day";

/** Parses a query such as `?topic=orders&curves=hour`. Returns undefined if it's invalid. */
export function queryOf(given: URLSearchParams): HistoryQuery | undefined {
  const fields = [...given].map(([name, text]) => {
    const isNumber = numbers.has(name);
    return [name, isNumber && /^\d{1,15}$/.test(text) ? Number(text) : text];
  });
  const query = historyQueryIn(
    new TextEncoder().encode(JSON.stringify(Object.fromEntries(fields))),
  );
  return query !== undefined && Object.keys(query).length === fields.length ? query : undefined;
}

const history: Route = {
  method: "GET",
  path: "/api/history",
  answer: async ({ query }, ask) => {
    const asked = queryOf(query);
    if (asked === undefined) return refusal(400, `/api/history ${usage}`);
    const found = await ask("history", asked);
    return found.ok ? json(200, found.value) : refusal(503, found.detail);
  },
};

export const historyRoutes: readonly Route[] = [history];
