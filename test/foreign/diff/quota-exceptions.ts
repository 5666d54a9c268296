// Intentional differences in the client quota APIs.

import type { Exception } from "./exceptions.ts";

export const quotas: readonly Exception[] = [
  {
    name: "a duplicate entity keeps its quotas",
    reason: "a request that returns an error changes nothing; Kafka applies the first entry",
    api: /^DescribeClientQuotas$/,
    scenario: /duplicate entities and keys/,
    path: /^entries/,
  },
  {
    name: "an entity with two users",
    reason: "it's rejected; Kafka uses the last user",
    api: /^AlterClientQuotas$/,
    scenario: /duplicate entities and keys/,
    path: /^entries\{user=\S+-v\}|^entries\{user=\S+-u user=\S+-v\}/,
  },
];
