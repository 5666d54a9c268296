// `gofka topics alter`.

import { alterConfigs } from "../../../../clients/node/src/admin/configs.ts";
import { describeTopics } from "../../../../clients/node/src/admin/topics.ts";
import { errorField, showChanges } from "../../frame/changes.ts";
import { verb } from "../../frame/verb.ts";
import { chooseNames } from "../choose.ts";
import { settingChanges, settingOptions } from "../setting-changes.ts";

export const command = verb({
  what: "changes the settings of topics",
  takes: "TOPIC...",
  names: "topics",
  options: { ...settingOptions, "--dry-run": { what: "checks all and changes nothing" } },
  gives: { topic: "its name", ...errorField },
  changes: true,
  examples: ["topics alter orders --set retention.ms=86400000 --unset cleanup.policy"],
  async run(call) {
    const { given, say } = call;
    const configs = settingChanges(given);
    const requests = await call.requests();
    const existing = (await describeTopics(requests, null)).map(({ name }) => name);
    const changes = chooseNames("topic", given.words, existing).map(
      (name) => ({ type: "topic", name, configs }) as const,
    );
    const validateOnly = given.has("--dry-run");
    const changed = await alterConfigs(requests, changes, { validateOnly });
    if (validateOnly) say("nothing has been changed: this was --dry-run");
    return showChanges(
      call,
      changed.map(({ name, error }) => ({ topic: name, error })),
    );
  },
});
