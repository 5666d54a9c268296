// `gofka quotas list`.

import { describeQuotas } from "../../../../clients/node/src/admin/quotas.ts";
import { verb } from "../../frame/verb.ts";
import { entityFields, entityOf, entityOptions, entityRow } from "./entity.ts";

export const command = verb({
  description: "list the quotas of users, client IDs and IP addresses",
  options: entityOptions,
  gives: {
    ...entityFields,
    quota: "producer_byte_rate, consumer_byte_rate, request_percentage, ...",
    value: "limit per second, per broker",
  },
  async run({ args, show, requests }) {
    const quotas = await describeQuotas(await requests(), entityOf(args));
    show(
      quotas.flatMap(({ entity, values }) =>
        Object.entries(values)
          .sort(([a], [b]) => (a < b ? -1 : 1))
          .map(([quota, value]) => ({ ...entityRow(entity), quota, value })),
      ),
    );
  },
});
