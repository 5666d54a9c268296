// `gofka transactions list`.

import { listTransactions } from "../../../../clients/node/src/admin/transactions.ts";
import { transactionStates } from "../../../reports/transactions.ts";
import { ExitCode, explainError } from "../../frame/errors.ts";
import { verb } from "../../frame/verb.ts";
import { statesIn } from "../choose.ts";
import { durationOf } from "../../frame/times.ts";

export const command = verb({
  description: "list transactional IDs and their states",
  options: {
    "--state": {
      description: "only transactions in this state, such as Ongoing",
      value: "STATE",
      isMany: true,
    },
    "--longer-than": {
      description: "only transactions open for longer than this, such as 10m",
      value: "DURATION",
    },
    "--matching": {
      description: "only IDs that match this regular expression (RE2)",
      value: "PATTERN",
    },
  },
  gives: {
    id: "transactional ID",
    state: "transaction state, such as Ongoing or CompleteCommit",
    producer: "producer ID",
    coordinator: "ID of the coordinating broker",
  },
  async run({ args, show, say, requests }) {
    const wanted = statesIn(args.all("--state"), transactionStates);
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
      say(`gofka: the list of transactions is incomplete: ${explainError(error).message}`);
    return errors.size === 0 ? ExitCode.OK : ExitCode.FAILED;
  },
});
