// `gofka groups list`.

import { listGroups } from "../../../../clients/node/src/admin/groups.ts";
import { ExitCode, explainError } from "../../frame/errors.ts";
import { patternOf, statesIn } from "../choose.ts";
import { verb } from "../../frame/verb.ts";

/** `GroupState` in Kafka. */
const known = [
  ...["Stable", "Empty", "PreparingRebalance", "CompletingRebalance", "Assigning", "Reconciling"],
  ...["NotReady", "Dead"],
];

export const command = verb({
  description: "list groups",
  takes: "[PATTERN...]",
  names: "groups",
  options: {
    "--state": {
      description: "only groups in this state, such as stable or empty",
      value: "STATE",
      isMany: true,
    },
  },
  gives: {
    group: "group ID",
    type: "classic, consumer, share or streams; null if unknown",
    state: "group state, such as Stable or Empty; null if unknown",
    coordinator: "ID of the coordinating broker",
    protocol: { description: "protocol type, such as consumer", isWide: true },
  },
  async run({ args, show, say, requests }) {
    const states = new Set(statesIn(args.all("--state"), known));
    const { groups, errors } = await listGroups(await requests());
    const isWanted = patternOf(args.words);
    const rows = groups
      .filter(({ groupId }) => isWanted(groupId))
      .filter(({ state }) => states.size === 0 || states.has(state))
      .map(({ groupId, type, state, coordinator, protocolType }) => ({
        group: groupId,
        type: type || null,
        state: state || null,
        coordinator,
        protocol: protocolType || null,
      }));
    show(rows);
    for (const error of errors.values())
      say(`gofka: the list of groups is incomplete: ${explainError(error).message}`);
    return errors.size === 0 ? ExitCode.OK : ExitCode.FAILED;
  },
});
