// Requests that web consoles and mirroring tools send at start-up, on a broker with no ACLs,
// quotas, users, tokens, reassignments or transactions.

import type { ApiScenarios } from "../scenario.ts";
import { each, one } from "../scenario.ts";

const anyAcl = {
  resourceTypeFilter: 1,
  resourceNameFilter: null,
  patternTypeFilter: 1,
  principalFilter: null,
  hostFilter: null,
  operation: 1,
  permissionType: 1,
};
const acl = {
  resourceType: 2,
  resourceName: "a",
  resourcePatternType: 3,
  principal: "User:a",
  host: "*",
  operation: 3,
  permissionType: 3,
};
const oddities = [
  { operation: 0 },
  { operation: 99 },
  { permissionType: 0 },
  { permissionType: 9 },
];

export const unconfigured: readonly ApiScenarios[] = [
  {
    api: "DescribeAcls",
    scenarios: [
      one("any", anyAcl),
      one("a topic", { ...anyAcl, resourceTypeFilter: 2, resourceNameFilter: "a" }),
      each(
        "invalid values",
        [...oddities, { resourceTypeFilter: 0 }, { patternTypeFilter: 0 }],
        (odd) => ({
          ...anyAcl,
          ...odd,
        }),
      ),
    ],
  },
  {
    api: "CreateAcls",
    scenarios: [
      one("two", { creations: [acl, { ...acl, resourceName: "b" }] }),
      one("none", { creations: [] }),
      each("invalid values", [...oddities, { resourceType: 0 }, { resourceName: "" }], (odd) => ({
        creations: [{ ...acl, ...odd }],
      })),
    ],
  },
  {
    api: "DeleteAcls",
    scenarios: [
      one("two", { filters: [anyAcl, { ...anyAcl, resourceTypeFilter: 2 }] }),
      one("none", { filters: [] }),
      each("invalid values", oddities, (odd) => ({ filters: [{ ...anyAcl, ...odd }] })),
    ],
  },
  {
    api: "DescribeDelegationToken",
    scenarios: [
      one("all", { owners: null }),
      one("no owners", { owners: [] }),
      one("a user", { owners: [{ principalType: "User", principalName: "a" }] }),
    ],
  },
  {
    api: "ListPartitionReassignments",
    scenarios: [
      {
        name: "reassignments",
        topics: { a: {} },
        steps: [
          { body: { topics: null } },
          { body: { topics: [] } },
          { body: { topics: [{ name: "~a", partitionIndexes: [0] }] } },
          { body: { topics: [{ name: "~a", partitionIndexes: [0, 7, -1] }] } },
          { body: { topics: [{ name: "~none", partitionIndexes: [0] }] } },
          { body: { topics: [{ name: "", partitionIndexes: [0] }] } },
        ],
      },
    ],
  },
  {
    api: "DescribeClientQuotas",
    scenarios: [
      one("all", { components: [], strict: false }),
      one("strict, without components", { components: [], strict: true }),
      each(
        "one component",
        [
          ...["user", "client-id", "ip", "nobody", ""].flatMap((entityType) =>
            [0, 1, 2, 3, -1].map((matchType) => ({
              entityType,
              matchType,
              match: matchType === 0 ? "127.0.0.1" : null,
            })),
          ),
          { entityType: "user", matchType: 0, match: null },
          { entityType: "user", matchType: 1, match: "a" },
          { entityType: "ip", matchType: 0, match: "no address" },
        ],
        (component) => ({ components: [component], strict: false }),
      ),
      each(
        "two components",
        [
          ["user", "client-id"],
          ["user", "user"],
          ["user", "ip"],
          ["client-id", "ip"],
        ],
        (types) => ({
          components: types.map((entityType) => ({ entityType, matchType: 2, match: null })),
          strict: false,
        }),
      ),
    ],
  },
  {
    api: "DescribeUserScramCredentials",
    scenarios: [
      one("all", { users: null }),
      one("no users", { users: [] }),
      one("two users", { users: [{ name: "a" }, { name: "b" }] }),
      one("a duplicate user", { users: [{ name: "a" }, { name: "a" }, { name: "b" }] }),
      one("an empty name", { users: [{ name: "" }] }),
    ],
  },
  {
    api: "ListTransactions",
    scenarios: [
      one("all", {}),
      one("by producer id", { producerIdFilters: [7] }),
      each(
        "by state",
        [
          "Empty",
          "Ongoing",
          "PrepareCommit",
          "PrepareAbort",
          "CompleteCommit",
          "CompleteAbort",
        ].concat("Dead", "PrepareEpochFence", "ongoing", "nonsense", ""),
        (state) => ({ stateFilters: ["Ongoing", state] }),
      ),
      each("by duration", [0, 1, -1, -7], (durationFilter) => ({ durationFilter }), {
        versions: [1, 2],
      }),
      each(
        "by pattern",
        ["a.*", "", "(?i)a", "("],
        (transactionalIdPattern) => ({
          transactionalIdPattern,
        }),
        { versions: [2, 2] },
      ),
    ],
  },
];
