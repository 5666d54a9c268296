// Intentional differences in the transaction coordinator's APIs.

import type { Exception } from "./exceptions.ts";

export const transactions: readonly Exception[] = [
  {
    name: "AddPartitionsToTxn without a transaction",
    reason: "returns an empty response; Kafka never responds",
    api: /^AddPartitionsToTxn$/,
    scenario: /^bodies of the wrong length$/,
    path: /^$/,
    versions: [4, 5],
    kafka: /^"\(silence\)"$/,
  },
  {
    name: "committing an aborted transaction",
    reason: "PRODUCER_FENCED, as in Kafka 4.3.2 and later; 4.3.1 returns INVALID_TXN_STATE",
    api: /^EndTxn$/,
    scenario: /^transactions v2: abort$/,
    path: /^errorCode$/,
    kafka: /^48$/,
    gofka: /^90$/,
  },
];
