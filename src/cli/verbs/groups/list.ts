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
  description: "shows the groups",
  takes: "[PATTERN...]",
  names: "groups",
  options: {
    "--state": {
      description: "only those in this state, like stable or empty",
      value: "STATE",
      isMany: true,
    },
  },
  gives: {
    group: "its id",
    type: "classic, consumer, share or streams; null: not told",
    state: "Stable, Empty, PreparingRebalance and so on; null: not told",
    coordinator: "the broker that looks after it",
    protocol: { description: "what it is for; consumer: it reads topics", isWide: true },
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
      say(`gofka: groups are missing: ${explainError(error).message}`);
    return errors.size === 0 ? ExitCode.OK : ExitCode.FAILED;
  },
});
