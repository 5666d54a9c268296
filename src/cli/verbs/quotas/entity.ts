// Converts between quota entities and their command-line form.

import type { QuotaEntity } from "../../../../clients/node/src/admin/quotas.ts";
import { usageError } from "../../frame/errors.ts";
import type { Args } from "../../frame/given.ts";
import type { Fields, Options } from "../../frame/verb.ts";

export const entityOptions = {
  "--user": { description: "user name", value: "NAME" },
  "--client-id": { description: "client ID", value: "NAME" },
  "--ip": { description: "client IP address", value: "ADDRESS" },
  "--default": {
    description: "use the default quota for this entity type",
    value: "TYPE",
    among: ["user", "client-id", "ip"],
    isMany: true,
  },
} as const satisfies Options;

export const entityFields = {
  user: { description: "user name, or (default)", isRare: true },
  clientId: { description: "client ID, or (default)", isRare: true },
  ip: { description: "IP address, or (default)", isRare: true },
} as const satisfies Fields;

const DEFAULT = "(default)";

/** Returns undefined if no entity option was passed. */
export function entityOf(args: Args): QuotaEntity | undefined {
  const types = ["user", "client-id", "ip"] as const;
  const defaults = args.all("--default");
  const named = types.flatMap((type): readonly (readonly [string, string | null])[] => {
    const name = args.text(`--${type}`);
    if (name !== undefined && defaults.includes(type)) {
      throw usageError(`--${type} ${name} can't be used with --default ${type}`);
    }
    if (name !== undefined) return [[type, name]];
    return defaults.includes(type) ? [[type, null]] : [];
  });
  return named.length === 0 ? undefined : Object.fromEntries(named);
}

export function entityRow(entity: QuotaEntity) {
  const shown = (name: string | null | undefined): string | null =>
    name === undefined ? null : (name ?? DEFAULT);
  return {
    user: shown(entity.user),
    clientId: shown(entity["client-id"]),
    ip: shown(entity.ip),
  };
}
