// `gofka transactions describe`.

import { wallMs } from "../../../../protocol/src/base/timers.ts";
import type { AdminRequests } from "../../../../clients/node/src/admin/requests.ts";
import type { DescribedTransaction } from "../../../../clients/node/src/admin/transactions.ts";
import {
  describeTransactions,
  listTransactions,
} from "../../../../clients/node/src/admin/transactions.ts";
import { errorField, showChanges } from "../../frame/call.ts";
import { chooseNames, isPattern } from "../choose.ts";
import { verb } from "../../frame/verb.ts";
import { isoTime } from "../../frame/times.ts";

export const command = verb({
  description: "show the state and partitions of transactions",
  takes: "ID...",
  gives: {
    id: "transactional ID",
    state: "transaction state, such as Ongoing or CompleteCommit",
    producer: "producer ID",
    epoch: "producer epoch",
    coordinator: "ID of the coordinating broker",
    started: "start time of the open transaction; null if none",
    runsMs: {
      description: "age of the open transaction in milliseconds; null if none",
      isRare: true,
    },
    timeoutMs: "transaction timeout in milliseconds",
    partitions: "partitions in the transaction, as topic-partition",
    ...errorField,
  },
  async run(call) {
    const requests = await call.requests();
    const described = await describeTransactions(requests, await idsIn(requests, call.args.words));
    return showChanges(
      call,
      described.map(({ transactionalId, startedMs, partitions, error, ...each }) => ({
        id: transactionalId,
        ...(error === null ? stateOf(each, startedMs) : nothing),
        partitions: partitions.map(({ topic, partition }) => `${topic}-${partition}`),
        error,
      })),
    );
  },
});

async function idsIn(
  requests: AdminRequests,
  words: readonly string[],
): Promise<readonly string[]> {
  if (!words.some(isPattern)) return words;
  const { transactions } = await listTransactions(requests);
  return chooseNames(
    "transaction",
    words,
    transactions.map(({ transactionalId }) => transactionalId),
  );
}

const nothing = {
  ...{ state: null, producer: null, epoch: null, coordinator: null },
  ...{ started: null, runsMs: null, timeoutMs: null },
};

function stateOf(
  transaction: Omit<DescribedTransaction, "startedMs" | "partitions" | "error" | "transactionalId">,
  startedMs: number | null,
) {
  const { state, producerId, producerEpoch, coordinator, timeoutMs } = transaction;
  return {
    ...{ state, producer: producerId, epoch: producerEpoch, coordinator, timeoutMs },
    started: isoTime(startedMs),
    runsMs: startedMs === null ? null : Math.max(0, wallMs() - startedMs),
  };
}
