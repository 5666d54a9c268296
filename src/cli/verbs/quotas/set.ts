// `gofka quotas set`.

import { alterQuotas } from "../../../../clients/node/src/admin/quotas.ts";
import { usageError } from "../../frame/errors.ts";
import { verb } from "../../frame/verb.ts";
import { entityFields, entityOf, entityOptions, entityRow } from "./entity.ts";

export const command = verb({
  description: "set or remove quotas",
  takes: "QUOTA=VALUE...",
  options: { ...entityOptions, "--dry-run": { description: "validate without making changes" } },
  gives: {
    ...entityFields,
    quota: "quota name",
    value: "limit per second, per broker; null if removed",
  },
  changes: true,
  details: `QUOTA is producer_byte_rate or consumer_byte_rate (bytes), request_percentage (of one thread's time),
controller_mutation_rate, or connection_creation_rate (for --ip). An empty value removes the quota.`,
  examples: [
    "quotas set --user alice producer_byte_rate=1048576",
    "quotas set --default client-id consumer_byte_rate=",
  ],
  async run({ args, show, say, requests }) {
    const entity = entityOf(args);
    if (entity === undefined) {
      throw usageError(`${args.called} requires --user, --client-id, --ip or --default`);
    }
    const values = args.words.map((word) => {
      const [, quota, text = ""] = /^([^=]+)=(.*)$/s.exec(word) ?? [];
      const value = text === "" ? null : Number(text);
      if (quota === undefined || Number.isNaN(value)) {
        throw usageError(
          `invalid quota "${word}"; expected QUOTA=VALUE, like producer_byte_rate=1048576`,
        );
      }
      return [quota, value] as const;
    });
    const change = { entity, values: Object.fromEntries(values) };
    const validateOnly = args.has("--dry-run");
    const [error] = await alterQuotas(await requests(), [change], { validateOnly });
    if (error) throw error;
    if (validateOnly) say("dry run: nothing was changed");
    show(values.map(([quota, value]) => ({ ...entityRow(entity), quota, value })));
  },
});
