// `gofka cluster alter`.

import { alterConfigs } from "../../../../clients/node/src/admin/configs.ts";
import { errorField, showChanges } from "../../frame/changes.ts";
import { verb } from "../../frame/verb.ts";
import { settingChanges, settingOptions } from "../setting-changes.ts";
import { resourceOf, resourceOptions } from "./configs.ts";

export const command = verb({
  what: "changes settings of all brokers, or of one, while they run",
  options: {
    ...settingOptions,
    ...resourceOptions,
    "--dry-run": { what: "checks all and changes nothing" },
  },
  gives: { resource: "whose settings; all brokers, or a name", ...errorField },
  changes: true,
  examples: ["cluster alter --set log.retention.ms=86400000"],
  async run(call) {
    const { given, say } = call;
    const configs = settingChanges(given);
    const resource = resourceOf(given) ?? { type: "broker", name: "" };
    const validateOnly = given.has("--dry-run");
    const changed = await alterConfigs(await call.requests(), [{ ...resource, configs }], {
      validateOnly,
    });
    if (validateOnly) say("nothing has been changed: this was --dry-run");
    return showChanges(
      call,
      changed.map(({ name, error }) => ({ resource: name || "all brokers", error })),
    );
  },
});
