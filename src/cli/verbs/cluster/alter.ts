// `gofka cluster alter`.

import { alterConfigs } from "../../../../clients/node/src/admin/configs.ts";
import { errorField, showChanges } from "../../frame/call.ts";
import { verb } from "../../frame/verb.ts";
import { settingChanges, settingOptions } from "../setting-changes.ts";
import { resourceOf, resourceOptions } from "./configs.ts";

export const command = verb({
  description: "change the settings of running brokers, a topic or a group",
  options: {
    ...settingOptions,
    ...resourceOptions,
    "--dry-run": { description: "validate without making changes" },
  },
  gives: { resource: 'resource name, or "all brokers"', ...errorField },
  changes: true,
  examples: ["cluster alter --set log.retention.ms=86400000"],
  async run(call) {
    const { args, say } = call;
    const configs = settingChanges(args);
    const resource = resourceOf(args) ?? { type: "broker", name: "" };
    const validateOnly = args.has("--dry-run");
    const changed = await alterConfigs(await call.requests(), [{ ...resource, configs }], {
      validateOnly,
    });
    if (validateOnly) say("dry run: nothing was changed");
    return showChanges(
      call,
      changed.map(({ name, error }) => ({ resource: name || "all brokers", error })),
    );
  },
});
