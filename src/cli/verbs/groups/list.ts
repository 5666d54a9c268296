// `gofka groups list`.

import { listGroups } from "../../../../clients/node/src/admin/groups.ts";
import { ExitCode } from "../../frame/exit-codes.ts";
import { explained } from "../../frame/explain-error.ts";
import { patternOf } from "../../frame/pattern.ts";
import { verb } from "../../frame/verb.ts";
import { statesIn } from "../choose.ts";

/** `GroupState` in Kafka. */
const known = [
  ...["Stable", "Empty", "PreparingRebalance", "CompletingRebalance", "Assigning", "Reconciling"],
  ...["NotReady", "Dead"],
];

export const command = verb({
  what: "shows the groups",
  takes: "[PATTERN...]",
  names: "groups",
  options: {
    "--state": {
      what: "only those in this state, like stable or empty",
      value: "STATE",
      isMany: true,
    },
  },
  gives: {
    group: "its id",
    type: "classic, consumer, share or streams; null: not told",
    state: "Stable, Empty, PreparingRebalance and so on; null: not told",
    coordinator: "the broker that looks after it",
    protocol: { what: "what it is for; consumer: it reads topics", isWide: true },
  },
  async run({ given, show, say, requests }) {
    const states = new Set(statesIn(given.all("--state"), known));
    const { groups, errors } = await listGroups(await requests());
    const isWanted = patternOf(given.words);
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
      say(`gofka: groups are missing: ${explained(error).message}`);
    return errors.size === 0 ? ExitCode.DONE : ExitCode.FAILED;
  },
});
