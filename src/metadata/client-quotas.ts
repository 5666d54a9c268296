// The client quotas in a metadata image, and the lookup of the quota that applies to a client. A
// quota belongs to an entity: a user, a client id, both, or an IP address. An entity without a name
// is the default for all that have no quota of their own.

import type { ClientQuotaRecord } from "../../protocol/src/kafka/records/metadata/14-client-quota-record.ts";

export const entityTypes = ["user", "client-id", "ip"] as const;
export type EntityType = (typeof entityTypes)[number];
/** Null means the default entity. Omitted types don't affect the quota. */
export type QuotaEntity = { readonly [type in EntityType]?: string | null };

/** Kafka's `QuotaConfig`. */
export const userQuotas = [
  "producer_byte_rate",
  "consumer_byte_rate",
  "request_percentage",
  "controller_mutation_rate",
] as const;
export const addressQuota = "connection_creation_rate";
export type UserQuota = (typeof userQuotas)[number];
export type QuotaName = UserQuota | typeof addressQuota;

export type EntityQuotas = {
  readonly entity: QuotaEntity;
  /** Never empty. */
  readonly values: ReadonlyMap<string, number>;
};

/** A rate limit, and a key for the clients that share it. */
export type Limit = { readonly perSecond: number; readonly sharedBy: string };

export class QuotaImage {
  /** Incremented on every change. */
  generation = 0;
  readonly #entities = new Map<string, { entity: QuotaEntity; values: Map<string, number> }>();
  /** Number of entities that have each quota. */
  readonly #counts = new Map<string, number>();

  /** In creation order, which is the same on every node. */
  all(): Iterable<EntityQuotas> {
    return this.#entities.values();
  }

  get(entity: QuotaEntity, name: string): number | undefined {
    return this.#entities.get(keyOf(entity))?.values.get(name);
  }

  /** Whether any entity has this quota. */
  has(name: QuotaName): boolean {
    return (this.#counts.get(name) ?? 0) > 0;
  }

  apply({ entity: parts, key: name, value, remove }: ClientQuotaRecord): void {
    const entity = entityOf(parts);
    if (entity === undefined) return;
    const key = keyOf(entity);
    const known = this.#entities.get(key) ?? { entity, values: new Map<string, number>() };
    const before = known.values.size;
    if (remove) known.values.delete(name);
    else known.values.set(name, value);
    this.#counts.set(name, (this.#counts.get(name) ?? 0) + known.values.size - before);
    if (known.values.size === 0) this.#entities.delete(key);
    else this.#entities.set(key, known);
    this.generation += 1;
  }

  *records(): Iterable<ClientQuotaRecord> {
    for (const { entity, values } of this.#entities.values()) {
      const parts = partsOf(entity);
      for (const [key, value] of values) yield { entity: parts, key, value, remove: false };
    }
  }

  /**
   * The most specific entity wins (KIP-55). A user's quota is shared by all of that user's client
   * ids, and so on.
   */
  limitOf(name: UserQuota, user: string, clientId: string): Limit | undefined {
    const both = JSON.stringify([user, clientId]);
    const ofUser = JSON.stringify([user]);
    const ofClient = JSON.stringify([null, clientId]);
    return (
      this.#limit(name, { user, "client-id": clientId }, both) ??
      this.#limit(name, { user, "client-id": null }, both) ??
      this.#limit(name, { user }, ofUser) ??
      this.#limit(name, { user: null, "client-id": clientId }, both) ??
      this.#limit(name, { user: null, "client-id": null }, both) ??
      this.#limit(name, { user: null }, ofUser) ??
      this.#limit(name, { "client-id": clientId }, ofClient) ??
      this.#limit(name, { "client-id": null }, ofClient)
    );
  }

  limitOfAddress(ip: string): Limit | undefined {
    return this.#limit(addressQuota, { ip }, ip) ?? this.#limit(addressQuota, { ip: null }, ip);
  }

  #limit(name: QuotaName, entity: QuotaEntity, sharedBy: string): Limit | undefined {
    const perSecond = this.get(entity, name);
    return perSecond === undefined ? undefined : { perSecond, sharedBy };
  }
}

function keyOf(entity: QuotaEntity): string {
  return JSON.stringify(
    partsOf(entity).map(({ entityType, entityName }) => [entityType, entityName]),
  );
}

export function partsOf(entity: QuotaEntity): ClientQuotaRecord["entity"] {
  return entityTypes.flatMap((entityType) => {
    const entityName = entity[entityType];
    return entityName === undefined ? [] : [{ entityType, entityName }];
  });
}

/** Returns undefined for an unknown entity type. */
function entityOf(parts: ClientQuotaRecord["entity"]): QuotaEntity | undefined {
  const isKnown = parts.every(({ entityType }) => isEntityType(entityType));
  if (!isKnown || parts.length === 0) return undefined;
  return Object.fromEntries(parts.map(({ entityType, entityName }) => [entityType, entityName]));
}

export function isEntityType(type: string): type is EntityType {
  return (entityTypes as readonly string[]).includes(type);
}
