// `gofka transactions list`.

import { listTransactions } from "../../../../clients/node/src/admin/transactions.ts";
import { ExitCode } from "../../frame/exit-codes.ts";
import { explained } from "../../frame/explain-error.ts";
import { verb } from "../../frame/verb.ts";
import { statesIn } from "../choose.ts";
import { durationOf } from "../times.ts";

/** `TransactionState` in Kafka. */
const states = [
  ...["Empty", "Ongoing", "PrepareCommit", "PrepareAbort", "CompleteCommit", "CompleteAbort"],
  ...["PrepareEpochFence", "Dead"],
];

export const command = verb({
  what: "shows the transactional ids and what they are at",
  options: {
    "--state": { what: "only those in this state, like Ongoing", value: "STATE", isMany: true },
    "--longer-than": { what: "only those that have run for longer, like 10m", value: "DURATION" },
    "--matching": { what: "only ids that a regular expression (RE2) fits", value: "PATTERN" },
  },
  gives: {
    id: "the transactional id",
    state: "Ongoing, CompleteCommit and so on",
    producer: "the producer id",
    coordinator: "the broker that looks after it",
  },
  async run({ given, show, say, requests }) {
    const wanted = statesIn(given.all("--state"), states);
    const longer = given.text("--longer-than");
    const { transactions, errors } = await listTransactions(await requests(), {
      states: wanted,
      longerThanMs: longer === undefined ? undefined : durationOf("--longer-than", longer),
      idPattern: given.text("--matching"),
    });
    show(
      transactions.map(({ transactionalId, state, producerId, coordinator }) => ({
        ...{ id: transactionalId, state, producer: producerId, coordinator },
      })),
    );
    for (const error of errors.values())
      say(`gofka: transactions are missing: ${explained(error).message}`);
    return errors.size === 0 ? ExitCode.DONE : ExitCode.FAILED;
  },
});
