// `gofka quotas set`.

import { alterQuotas } from "../../../../clients/node/src/admin/quotas.ts";
import { usageError } from "../../frame/errors.ts";
import { verb } from "../../frame/verb.ts";
import { entityFields, entityOf, entityOptions, entityRow } from "./entity.ts";

export const command = verb({
  description: "limits how much somebody may send, fetch or ask, or lifts a limit",
  takes: "QUOTA=VALUE...",
  options: { ...entityOptions, "--dry-run": { description: "checks all and changes nothing" } },
  gives: {
    ...entityFields,
    quota: "its name",
    value: "how much a second, for each broker; null: there is no such limit any more",
  },
  changes: true,
  details: `Quotas are producer_byte_rate and consumer_byte_rate in bytes, request_percentage of a thread's time,
controller_mutation_rate, and connection_creation_rate for addresses. An empty value lifts one.`,
  examples: [
    "quotas set --user alice producer_byte_rate=1048576",
    "quotas set --default client-id consumer_byte_rate=",
  ],
  async run({ args, show, say, requests }) {
    const entity = entityOf(args);
    if (entity === undefined) {
      throw usageError(`${args.called} needs --user, --client-id, --ip or --default`);
    }
    const values = args.words.map((word) => {
      const [, quota, text = ""] = /^([^=]+)=(.*)$/s.exec(word) ?? [];
      const value = text === "" ? null : Number(text);
      if (quota === undefined || Number.isNaN(value)) {
        throw usageError(`"${word}" is not QUOTA=VALUE, like producer_byte_rate=1048576`);
      }
      return [quota, value] as const;
    });
    const change = { entity, values: Object.fromEntries(values) };
    const validateOnly = args.has("--dry-run");
    const [error] = await alterQuotas(await requests(), [change], { validateOnly });
    if (error) throw error;
    if (validateOnly) say("nothing has been changed: this was --dry-run");
    show(values.map(([quota, value]) => ({ ...entityRow(entity), quota, value })));
  },
});
