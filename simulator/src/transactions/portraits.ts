// All that the nodes tell of their transactions. Two of these, from before and after a restart, must be the same: what
// is replayed is what was alive.

import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import {
  DescribeTransactionsRequest,
  DescribeTransactionsResponse,
} from "../../../protocol/src/kafka/messages/65-describe-transactions.ts";
import type { Infer } from "../../../protocol/src/kafka/schema.ts";
import { findCoordinator } from "./transaction-apis.ts";
import type { TransactionalClient } from "./transactional-client.ts";

const describeApi = {
  request: DescribeTransactionsRequest,
  response: DescribeTransactionsResponse,
};
const AGAIN_MS = 100;
const underWay = /^(Ongoing|Prepare)/;

export type Portrait = Infer<typeof DescribeTransactionsResponse>["transactionStates"][number];

/** Of each transactional id, asked until it is told and nothing is under way. */
export class TransactionPortraits {
  readonly latest = new Map<string, Portrait>();
  taken = 0;
  private readonly client: TransactionalClient;

  constructor(client: TransactionalClient, transactionalIds: readonly string[]) {
    this.client = client;
    for (const transactionalId of transactionalIds) this.take(transactionalId);
  }

  private take(transactionalId: string): void {
    const { cluster } = this.client;
    const again = (): void => this.client.after(AGAIN_MS, () => this.take(transactionalId));
    findCoordinator(cluster, transactionalId, (found) => {
      if (!found.ok) return again();
      const body = { transactionalIds: [transactionalId] };
      cluster.callBroker(found.value, describeApi, body, (outcome) => {
        const state = outcome.ok ? outcome.value.transactionStates[0] : undefined;
        if (state !== undefined) this.latest.set(transactionalId, state);
        const isTold =
          state?.errorCode === ErrorCode.NONE ||
          state?.errorCode === ErrorCode.TRANSACTIONAL_ID_NOT_FOUND;
        if (isTold && !underWay.test(state.transactionState)) this.taken += 1;
        else again();
      });
    });
  }
}
