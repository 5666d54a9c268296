// `gofka streams list`.

import { patternOf } from "../choose.ts";
import { verb } from "../../frame/verb.ts";
import { findApplications } from "./applications.ts";

export const command = verb({
  description: "list streams applications",
  takes: "[PATTERN...]",
  names: "groups",
  gives: {
    application: "application ID, which is also its group ID",
    state: "group state, such as Stable, Empty (not running) or PreparingRebalance",
    members: "number of processes and threads running it",
    lag: "number of unread records; null if unknown",
    topics: "number of internal topics",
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
