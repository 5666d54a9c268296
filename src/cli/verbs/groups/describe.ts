// `gofka groups describe`.

import { describeProgress } from "../../../../clients/node/src/admin/group-progress.ts";
import { ExitCode } from "../../frame/exit-codes.ts";
import { verb } from "../../frame/verb.ts";
import { chooseGroups } from "./choose-groups.ts";
import { progressFields, progressRow } from "./progress-rows.ts";

export const command = verb({
  what: "shows how far groups are with each partition, and who reads it",
  takes: "GROUP...",
  names: "groups",
  gives: progressFields,
  examples: ["groups describe billing", "groups describe '*' --format csv"],
  async run({ given, show, say, requests: connect }) {
    const requests = await connect();
    const ids = await chooseGroups(requests, given.words);
    const described = await describeProgress(requests, ids);
    show(described.map(progressRow));
    const errors = described.flatMap(({ error }) => error ?? []);
    for (const error of errors) say(`gofka: ${error.message}`);
    return errors.length === 0 ? ExitCode.DONE : ExitCode.FAILED;
  },
});
