// Describes and changes quotas for users, client ids and IP addresses.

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

/** Kinds of clients that a quota can apply to. */
export type QuotaEntityType = "user" | "client-id" | "ip";
/**
 * The user, client id or IP address that a quota applies to. A null name means the default quota.
 */
export type QuotaEntity = { readonly [T in QuotaEntityType]?: string | null };

/** The quotas of one entity. */
export type DescribedQuota = {
  /** Clients that the quotas apply to. */
  readonly entity: QuotaEntity;
  /** Limits by name, such as `producer_byte_rate`. */
  readonly values: Readonly<Record<string, number>>;
};

/**
 * Selects quotas. A string matches that name, null matches the default, and `{ any: true }` matches
 * every name.
 */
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

/** A change to the quotas of one entity. */
export type QuotaChange = {
  /** Clients that the quotas apply to. */
  readonly entity: QuotaEntity;
  /** Limits to set, by name. Null removes a limit. */
  readonly values: Readonly<Record<string, number | null>>;
};

/** Returns an error or null for each change. */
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
