// Converts between quota entities and their command-line form.

import type { QuotaEntity } from "../../../../clients/node/src/admin/quotas.ts";
import { usageError } from "../../frame/errors.ts";
import type { Args } from "../../frame/given.ts";
import type { Fields, Options } from "../../frame/verb.ts";

export const entityOptions = {
  "--user": { description: "this user", value: "NAME" },
  "--client-id": { description: "clients that call themselves so", value: "NAME" },
  "--ip": { description: "whoever connects from this address", value: "ADDRESS" },
  "--default": {
    description: "whoever has no quota of his own",
    value: "WHAT",
    among: ["user", "client-id", "ip"],
    isMany: true,
  },
} as const satisfies Options;

export const entityFields = {
  user: { description: "the user; (default): those without a quota of their own", isRare: true },
  clientId: { description: "the client id, or (default)", isRare: true },
  ip: { description: "the address, or (default)", isRare: true },
} as const satisfies Fields;

const DEFAULT = "(default)";

/** Returns undefined if no entity option was passed. */
export function entityOf(args: Args): QuotaEntity | undefined {
  const types = ["user", "client-id", "ip"] as const;
  const defaults = args.all("--default");
  const named = types.flatMap((type): readonly (readonly [string, string | null])[] => {
    const name = args.text(`--${type}`);
    if (name !== undefined && defaults.includes(type)) {
      throw usageError(`--${type} ${name} and --default ${type} are two different quotas`);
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
