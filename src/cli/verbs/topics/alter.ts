// `gofka topics alter`.

import { alterConfigs } from "../../../../clients/node/src/admin/configs.ts";
import { describeTopics } from "../../../../clients/node/src/admin/topics.ts";
import { errorField, showChanges } from "../../frame/call.ts";
import { verb } from "../../frame/verb.ts";
import { chooseNames } from "../choose.ts";
import { settingChanges, settingOptions } from "../setting-changes.ts";

export const command = verb({
  description: "change the settings of topics",
  takes: "TOPIC...",
  names: "topics",
  options: { ...settingOptions, "--dry-run": { description: "validate without making changes" } },
  gives: { topic: "topic name", ...errorField },
  changes: true,
  examples: ["topics alter orders --set retention.ms=86400000 --unset cleanup.policy"],
  async run(call) {
    const { args, say } = call;
    const configs = settingChanges(args);
    const requests = await call.requests();
    const existing = (await describeTopics(requests, null)).map(({ name }) => name);
    const changes = chooseNames("topic", args.words, existing).map(
      (name) => ({ type: "topic", name, configs }) as const,
    );
    const validateOnly = args.has("--dry-run");
    const changed = await alterConfigs(requests, changes, { validateOnly });
    if (validateOnly) say("dry run: nothing was changed");
    return showChanges(
      call,
      changed.map(({ name, error }) => ({ topic: name, error })),
    );
  },
});
