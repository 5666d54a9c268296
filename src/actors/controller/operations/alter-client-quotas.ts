// AlterClientQuotas, with Kafka's checks and error codes (`ClientQuotaControlManager`). Each entity
// succeeds or fails as a whole, independently of the others.

import type { QuotaEntity } from "../../../metadata/client-quotas.ts";
import { addressQuota, isEntityType, userQuotas } from "../../../metadata/client-quotas.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { MetadataRecord } from "../../../../protocol/src/kafka/records/metadata-record.ts";
import { isAddress } from "../../../security/host-bits.ts";
import { requireLevel } from "../feature-levels.ts";
import { planned } from "../operation.ts";
import type { Plan, PlanContext, Refusal } from "../plan.ts";
import { accepted, duplicates, listed, refusal } from "../plan.ts";
import type { ValueOf } from "../shape.ts";

const alteration = {
  entity: [{ entityType: "string", entityName: "string?" }],
  changes: [{ key: "string", value: "decimal", remove: "boolean" }],
} as const;
export type Alteration = ValueOf<typeof alteration>;

export const alterClientQuotas = planned({
  message: { alterations: [alteration], validateOnly: "boolean" },
  askedBy: "anyNode",
  plan: (context, { alterations }) => listed(planAlterClientQuotas(context, alterations)),
  refuse: ({ alterations }, why) => ({ results: alterations.map(() => why) }),
  answeredWhen: "applied",
  ifLost: "retry",
});

export function planAlterClientQuotas(
  context: PlanContext,
  alterations: readonly Alteration[],
): Plan<readonly Refusal[]> {
  const tooEarly = requireLevel(context.image, "quotas");
  if (tooEarly !== undefined) return { records: [], results: alterations.map(() => tooEarly) };
  const records: MetadataRecord[] = [];
  const twice = duplicates(alterations.map(({ entity }) => textOf(entity)));
  const results = alterations.map(({ entity, changes }) => {
    if (twice.has(textOf(entity))) return invalid("The request names an entity twice.");
    const problem = entityProblem(entity) ?? changesProblem(entity, changes);
    if (problem !== undefined) return invalid(problem);
    records.push(...recordsOf(context, entity, changes));
    return accepted;
  });
  return { records, results, inParts: true };
}

function invalid(why: string): Refusal {
  return refusal(ErrorCode.INVALID_REQUEST, why);
}

type Entity = Alteration["entity"];
type Changes = Alteration["changes"];

/** Puts an entity's parts in the order that records use. */
function sorted(entity: Entity): Entity {
  return entity.toSorted((a, b) => (a.entityType < b.entityType ? 1 : -1));
}

/** A canonical key for the entity. */
function textOf(entity: Entity): string {
  return JSON.stringify(
    sorted(entity).map(({ entityType, entityName }) => [entityType, entityName]),
  );
}

function recordsOf(
  { image }: PlanContext,
  entity: Entity,
  changes: Changes,
): readonly MetadataRecord[] {
  const named: QuotaEntity = Object.fromEntries(
    entity.map(({ entityType, entityName }) => [entityType, entityName]),
  );
  return changes.flatMap(({ key, value, remove }): MetadataRecord[] => {
    const current = image.quotas.get(named, key);
    if (current === (remove ? undefined : value)) return [];
    const change = { entity: sorted(entity), key, value: remove ? 0 : value, remove };
    return [{ kind: "ClientQuotaRecord", value: change }];
  });
}

function entityProblem(entity: Entity): string | undefined {
  if (entity.length === 0) return "A quota needs a user, a client id or an address.";
  const types = new Set<string>();
  for (const { entityType, entityName } of entity) {
    if (types.has(entityType)) return `The entity type ${entityType} appears twice.`;
    types.add(entityType);
    if (!isEntityType(entityType)) return `Unknown entity type: ${entityType}`;
    if (entityName === "") return `The ${entityType} name is empty.`;
    if (entityType === "ip" && entityName !== null && !isAddress(entityName)) {
      return `${entityName} is not an IP address. Host names aren't resolved.`;
    }
  }
  const isMixed = types.has("ip") && types.size > 1;
  return isMixed ? "A quota for an address cannot name a user or a client id." : undefined;
}

function changesProblem([first]: Entity, changes: Changes): string | undefined {
  const isOfAddress = first?.entityType === "ip";
  const known: readonly string[] = isOfAddress ? [addressQuota] : userQuotas;
  const seen = new Set<string>();
  for (const { key, value, remove } of changes) {
    if (seen.has(key)) return `The request changes ${key} of an entity twice.`;
    seen.add(key);
    if (remove) continue;
    if (!known.includes(key)) {
      return `Unknown quota ${key} for ${isOfAddress ? "an address" : "a user or client id"}; valid quotas are ${known.join(", ")}`;
    }
    if (value <= 0) return `Quota ${key} must be greater than 0`;
    const max = wholeNumbers.get(key);
    if (max === undefined) continue;
    if (value > max) return `${key} must be at most ${max}`;
    if (value % 1 > FRACTION_MAX) return `${key} must be a whole number`;
  }
  return undefined;
}

const FRACTION_MAX = 1e-6;
const wholeNumbers: ReadonlyMap<string, number> = new Map([
  ["producer_byte_rate", 2 ** 63],
  ["consumer_byte_rate", 2 ** 63],
  ["connection_creation_rate", 2 ** 31 - 1],
]);
