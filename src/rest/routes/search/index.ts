// Finds topics, groups, nodes, users and transactional ids by name.

import Type from "typebox";
import type { Static } from "typebox";
import { bootstrapAddress } from "../../../../protocol/src/base/bootstrap-address.ts";
import { counted } from "../../../reports/text.ts";
import { Catalog } from "../../catalog/catalog.ts";
import { Notices, noticesOf, Visibility } from "../../catalog/notices.ts";
import type { Route } from "../../route.ts";
import { clusterRoute } from "../../route.ts";
import { oneOf } from "../../schemas.ts";

const LIMIT = 8;

const SearchResult = Type.Object(
  {
    type: oneOf(["topic", "group", "node", "user", "transaction"]),
    name: Type.String({ description: "For a node, its id." }),
    detail: Type.String({ description: "A few words about it, such as a group's state." }),
  },
  { title: "SearchResult" },
);

type Match = Static<typeof SearchResult> & { readonly rank: number };

export const searchRoutes: readonly Route[] = [
  clusterRoute(
    {
      id: "search",
      method: "GET",
      path: "/search",
      tag: "Clusters",
      summary: "Find topics, groups, nodes, users and transactional ids by name",
      query: {
        q: Type.String({
          minLength: 1,
          maxLength: 1_000,
          description: "Text to find, in any case.",
        }),
        limit: Type.Optional(
          Type.Integer({ minimum: 1, maximum: 100, default: LIMIT, description: "For each type." }),
        ),
      },
      response: Type.Object(
        {
          kind: Type.Literal("SearchResultList"),
          data: Type.Array(SearchResult, { description: "Best match first." }),
          total_size: Type.Integer({ description: "Number of matches, ignoring `limit`." }),
          notices: Notices,
        },
        { title: "SearchResultList" },
      ),
    },
    async ({ caller, query: { q, limit = LIMIT } }) => {
      const [catalog, visibility] = [caller.state(Catalog), caller.state(Visibility)];
      const [topics, groups, { brokers }, users, transactions, ...hidden] = await Promise.all([
        catalog.topics.all(),
        catalog.groups.all(),
        caller.admin.describeBrokers(),
        catalog.users.soon(),
        catalog.transactions.soon(),
        visibility.noticesOf("topics"),
        visibility.noticesOf("groups"),
      ]);
      const nodes = new Map(brokers.map((each) => [`${each.nodeId}`, bootstrapAddress(each)]));
      const matches = [
        find(q, "topic", topics.values, ({ partitions }) =>
          counted(partitions.length, "partition"),
        ),
        find(q, "group", groups.values, ({ state }) => state),
        find(q, "node", nodes, (address) => address),
        find(q, "user", users.values, (mechanisms) => mechanisms.join(", ")),
        find(q, "transaction", transactions.values, (state) => state),
      ];
      const best = matches.flatMap((each) => each.sort(byRank).slice(0, limit)).sort(byRank);
      return {
        kind: "SearchResultList" as const,
        data: best.map(({ type, name, detail }) => ({ type, name, detail })),
        total_size: matches.reduce((sum, each) => sum + each.length, 0),
        notices: [
          ...hidden.flat(),
          ...noticesOf("groups", groups),
          ...noticesOf("users", users),
          ...noticesOf("transactions", transactions),
        ],
      };
    },
  ),
];

/** A node also matches by its address, and by `node 1`. */
function find<Value>(
  text: string,
  type: Match["type"],
  values: ReadonlyMap<string, Value>,
  detailOf: (value: Value) => string,
): Match[] {
  const needle = text.toLowerCase();
  const matches: Match[] = [];
  for (const [name, value] of values) {
    const searched = (type === "node" ? `node ${name} ${detailOf(value)}` : name).toLowerCase();
    const at = searched.indexOf(needle);
    if (at < 0) continue;
    const rank = name.toLowerCase() === needle ? 0 : at === 0 ? 1 : 2;
    matches.push({ type, name, detail: detailOf(value), rank });
  }
  return matches;
}

/** Exact matches come first, then prefixes, then the rest. Shorter names win ties. */
function byRank(a: Match, b: Match): number {
  return a.rank - b.rank || a.name.length - b.name.length;
}
