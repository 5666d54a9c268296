// Differences of what coordinators of transactions answer.

import type { Exception } from "./exceptions.ts";

export const transactions: readonly Exception[] = [
  {
    name: "AddPartitionsToTxn without a transaction",
    reason: "there is nothing to be done, and that is answered; Kafka gives no answer ever",
    api: /^AddPartitionsToTxn$/,
    scenario: /^bodies of another length$/,
    path: /^$/,
    versions: [4, 5],
    kafka: /^"\(silence\)"$/,
  },
  {
    name: "a commit of a transaction that has been aborted",
    reason: "PRODUCER_FENCED, as Kafka answers from 4.3.2 on; 4.3.1 answers INVALID_TXN_STATE",
    api: /^EndTxn$/,
    scenario: /^second protocol: abort$/,
    path: /^errorCode$/,
    kafka: /^48$/,
    gofka: /^90$/,
  },
];
