// `gofka transactions list`.

import { listTransactions } from "../../../../clients/node/src/admin/transactions.ts";
import { ExitCode, explainError } from "../../frame/errors.ts";
import { verb } from "../../frame/verb.ts";
import { statesIn } from "../choose.ts";
import { durationOf } from "../../frame/times.ts";

/** `TransactionState` in Kafka. */
const states = [
  ...["Empty", "Ongoing", "PrepareCommit", "PrepareAbort", "CompleteCommit", "CompleteAbort"],
  ...["PrepareEpochFence", "Dead"],
];

export const command = verb({
  description: "shows the transactional ids and what they are at",
  options: {
    "--state": {
      description: "only those in this state, like Ongoing",
      value: "STATE",
      isMany: true,
    },
    "--longer-than": {
      description: "only those that have run for longer, like 10m",
      value: "DURATION",
    },
    "--matching": {
      description: "only ids that a regular expression (RE2) fits",
      value: "PATTERN",
    },
  },
  gives: {
    id: "the transactional id",
    state: "Ongoing, CompleteCommit and so on",
    producer: "the producer id",
    coordinator: "the broker that looks after it",
  },
  async run({ args, show, say, requests }) {
    const wanted = statesIn(args.all("--state"), states);
    const longer = args.text("--longer-than");
    const { transactions, errors } = await listTransactions(await requests(), {
      states: wanted,
      longerThanMs: longer === undefined ? undefined : durationOf("--longer-than", longer),
      idPattern: args.text("--matching"),
    });
    show(
      transactions.map(({ transactionalId, state, producerId, coordinator }) => ({
        ...{ id: transactionalId, state, producer: producerId, coordinator },
      })),
    );
    for (const error of errors.values())
      say(`gofka: transactions are missing: ${explainError(error).message}`);
    return errors.size === 0 ? ExitCode.OK : ExitCode.FAILED;
  },
});
