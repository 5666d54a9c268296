// Quotas of users, client ids and addresses.

import {
  DescribeClientQuotasRequest,
  DescribeClientQuotasResponse,
} from "../../../../protocol/src/kafka/messages/48-describe-client-quotas.ts";
import {
  AlterClientQuotasRequest,
  AlterClientQuotasResponse,
} from "../../../../protocol/src/kafka/messages/49-alter-client-quotas.ts";
import type { ClientError } from "../client-error.ts";
import { accept, errorIn } from "./answers.ts";
import type { AdminRequests } from "./requests.ts";

const describeApi = {
  request: DescribeClientQuotasRequest,
  response: DescribeClientQuotasResponse,
};
const alterApi = { request: AlterClientQuotasRequest, response: AlterClientQuotasResponse };

export type QuotaEntityType = "user" | "client-id" | "ip";
/** Whom a quota is for; null: whoever has none of his own. */
export type QuotaEntity = { readonly [T in QuotaEntityType]?: string | null };

export type DescribedQuota = {
  readonly entity: QuotaEntity;
  /** `producer_byte_rate` and so on. */
  readonly values: Readonly<Record<string, number>>;
};

/** `any`: of whatever name. */
export type QuotaFilter = {
  readonly [T in QuotaEntityType]?: string | null | { readonly any: true };
};

export async function describeQuotas(
  requests: AdminRequests,
  filter: QuotaFilter = {},
  { isStrict = false } = {},
): Promise<DescribedQuota[]> {
  const components = Object.entries(filter).map(([entityType, wanted]) => ({
    entityType,
    matchType: wanted === null ? 1 : typeof wanted === "string" ? 0 : 2,
    match: typeof wanted === "string" ? wanted : null,
  }));
  const body = { components, strict: isStrict };
  const answer = accept(await requests.any(describeApi, body, { mayRepeat: true }));
  return (answer.entries ?? []).map(({ entity, values }) => ({
    entity: Object.fromEntries(
      entity.map(({ entityType, entityName }) => [entityType, entityName]),
    ),
    values: Object.fromEntries(values.map(({ key, value }) => [key, value])),
  }));
}

export type QuotaChange = {
  readonly entity: QuotaEntity;
  /** Null takes one away. */
  readonly values: Readonly<Record<string, number | null>>;
};

/** An error for each, null: it is in force. */
export async function alterQuotas(
  requests: AdminRequests,
  changes: readonly QuotaChange[],
  { validateOnly = false } = {},
): Promise<(ClientError | null)[]> {
  const entries = changes.map(({ entity, values }) => ({
    entity: Object.entries(entity).map(([entityType, entityName]) => ({
      entityType,
      entityName: entityName ?? null,
    })),
    ops: Object.entries(values).map(([key, value]) => ({
      key,
      value: value ?? 0,
      remove: value === null,
    })),
  }));
  const answer = await requests.controller(alterApi, { entries, validateOnly }, (each) =>
    each.entries.map(({ errorCode }) => errorCode),
  );
  return answer.entries.map((each) => errorIn(each));
}
