// `gofka streams list`.

import { patternOf } from "../choose.ts";
import { verb } from "../../frame/verb.ts";
import { findApplications } from "./applications.ts";

export const command = verb({
  description: "shows the applications of streams",
  takes: "[PATTERN...]",
  names: "groups",
  gives: {
    application: "its id, which is that of its group",
    state: "Stable, Empty (nobody runs it), PreparingRebalance and so on",
    members: "processes and threads that run it",
    lag: "how many records it has before it; null: not known",
    topics: "how many topics it has made for itself",
  },
  examples: ["streams list", "streams list 'orders-*'"],
  async run({ args, show, requests }) {
    const isWanted = patternOf(args.words);
    const applications = await findApplications(await requests());
    show(
      applications
        .filter(({ groupId }) => isWanted(groupId))
        .map(({ groupId, state, members, lag, ownTopics }) => ({
          application: groupId,
          state,
          members: members.length,
          lag,
          topics: ownTopics.length,
        })),
    );
  },
});
