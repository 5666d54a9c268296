// Intentional differences in the ACL APIs.

import type { Exception } from "./exceptions.ts";

export const acls: readonly Exception[] = [
  {
    name: "filter-only values in CreateAcls",
    reason: "ANY and MATCH return INVALID_REQUEST; Kafka returns UNKNOWN_SERVER_ERROR",
    api: /^CreateAcls$/,
    path: /^results\[\d+\]\.error(Code|Message)$/,
    kafka: /^(-1|null)$/,
  },
];
