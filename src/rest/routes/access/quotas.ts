// Quotas for users, client ids and IP addresses.

import Type from "typebox";
import type { Static, TSchema } from "typebox";
import type { DescribedQuota } from "../../../../clients/node/src/index.ts";
import { ApiError } from "../../errors.ts";
import type { ListOptions } from "../../lists.ts";
import { listOf, listQuery, pageOf } from "../../lists.ts";
import { clusterRoute } from "../../route.ts";
import { Name, nullable, strict } from "../../schemas.ts";

const tag = "Quotas";

const EntityPart = Type.Optional(
  Type.Union([Name, Type.Null()], { description: "Null selects the default quota." }),
);
const Entity = strict({ user: EntityPart, client_id: EntityPart, ip: EntityPart }, "QuotaEntity");

function limitFields<Value extends TSchema>(value: Value) {
  const limit = Type.Optional(value);
  return {
    producer_byte_rate: limit,
    consumer_byte_rate: limit,
    request_percentage: limit,
    controller_mutation_rate: limit,
    connection_creation_rate: limit,
  };
}

const Quota = Type.Object(
  {
    kind: Type.Literal("KafkaQuota"),
    entity: Entity,
    limits: Type.Object(limitFields(Type.Number()), { title: "QuotaLimits" }),
  },
  { title: "KafkaQuota" },
);
type Quota = Static<typeof Quota>;

const NewLimit = Type.Number({ exclusiveMinimum: 0, maximum: Number.MAX_SAFE_INTEGER });

function quotaOf({ entity: { "client-id": clientId, ...others }, values }: DescribedQuota): Quota {
  const entity = { ...others, ...(clientId !== undefined && { client_id: clientId }) };
  return { kind: "KafkaQuota", entity, limits: values };
}

function nameOf({ entity: { user, client_id, ip } }: Quota): string {
  return Object.entries({ user, client_id, ip })
    .flatMap(([type, name]) => (name === undefined ? [] : `${type} ${name ?? "(default)"}`))
    .join(" ");
}

const listing: ListOptions<Quota> = {
  text: nameOf,
  sorts: {
    entity: nameOf,
    producer_byte_rate: (row) => row.limits.producer_byte_rate ?? null,
    consumer_byte_rate: (row) => row.limits.consumer_byte_rate ?? null,
  },
};

export const quotaRoutes = [
  clusterRoute(
    {
      id: "listQuotas",
      method: "GET",
      path: "/quotas",
      tag,
      summary: "List quotas",
      query: listQuery(listing),
      response: listOf("KafkaQuotaList", Quota),
    },
    async (request) => {
      const quotas = await request.caller.admin.describeQuotas();
      return { kind: "KafkaQuotaList", ...pageOf(request, quotas.map(quotaOf), listing) } as const;
    },
  ),

  clusterRoute(
    {
      id: "alterQuota",
      method: "POST",
      path: "/quotas:alter",
      tag,
      summary: "Set an entity's limits, or remove them with null",
      body: strict(
        { entity: Entity, limits: strict(limitFields(nullable(NewLimit))) },
        "AlterQuotaRequest",
      ),
    },
    async ({ caller, body }) => {
      if (Object.keys(body.entity).length === 0) {
        throw new ApiError(400, "body.entity needs a user, a client_id or an ip");
      }
      const { client_id: clientId, ...others } = body.entity;
      const entity = { ...others, ...(clientId !== undefined && { "client-id": clientId }) };
      await caller.admin.alterQuotas([{ entity, values: body.limits }]);
    },
  ),
];
