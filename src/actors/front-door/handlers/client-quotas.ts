// Handlers that describe and alter client quotas (KIP-546). Both are flexible from v1.

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  DescribeClientQuotasRequest,
  DescribeClientQuotasResponse,
} from "../../../../protocol/src/kafka/messages/48-describe-client-quotas.ts";
import {
  AlterClientQuotasRequest,
  AlterClientQuotasResponse,
} from "../../../../protocol/src/kafka/messages/49-alter-client-quotas.ts";
import type { EntityQuotas, QuotaEntity } from "../../../metadata/client-quotas.ts";
import { isEntityType, partsOf } from "../../../metadata/client-quotas.ts";
import { onCluster } from "../../../security/authorizer.ts";
import { askControllerOrRefuse } from "../ask-controller.ts";
import { errorText } from "../responses.ts";
import { handler } from "./handler.ts";

// ------------------------------------------------------------ DescribeClientQuotas

export const describeClientQuotas = handler({
  request: DescribeClientQuotasRequest,
  response: DescribeClientQuotasResponse,
  versions: [0, 1],
  access: ({ whole }) => [
    whole({
      needs: () => onCluster("DESCRIBE_CONFIGS"),
      refused: (errorCode) => ({ errorCode, errorMessage: null, entries: null }),
    }),
  ],

  *handle({ image }, { components, strict }) {
    const error = validateFilter(components);
    if (error !== undefined) return { ...error, entries: null };
    const entries = [...image.quotas.all()]
      .filter(({ entity }) => matchesFilter(entity, components, strict))
      .map(described);
    return { errorCode: ErrorCode.NONE, errorMessage: "", entries };
  },
});

/** With `strict`, the entity must have no types beyond those in the filter. */
function matchesFilter(
  entity: QuotaEntity,
  filter: readonly Component[],
  strict: boolean,
): boolean {
  if (strict && Object.keys(entity).length !== filter.length) return false;
  return filter.every(({ entityType, matchType, match }) => {
    const name = isEntityType(entityType) ? entity[entityType] : undefined;
    return matchType === ANY ? name !== undefined : name === match;
  });
}

function described({ entity, values }: EntityQuotas) {
  return {
    entity: inKafkasOrder(partsOf(entity)),
    values: [...values].map(([key, value]) => ({ key, value })),
  };
}

const EXACT = 0;
const DEFAULT = 1;
const ANY = 2;

type Component = DescribeClientQuotasRequest["components"][number];
type FilterError = { readonly errorCode: ErrorCode; readonly errorMessage: string };

/** Same checks as Kafka's `ClientQuotaCache.describeClientQuotas`. */
function validateFilter(components: readonly Component[]): FilterError | undefined {
  const types = new Set<string>();
  for (const { entityType, matchType, match } of components) {
    if (entityType === "") return invalid("An entity in the request has no type.");
    if (types.has(entityType)) return invalid(`The type ${entityType} is named more than once.`);
    types.add(entityType);
    if (!isEntityType(entityType)) {
      const errorMessage = `There are no quotas for entities of the type ${entityType}.`;
      return { errorCode: ErrorCode.UNSUPPORTED_VERSION, errorMessage };
    }
    const hasName = match !== null;
    const isKnown = matchType === EXACT ? hasName : matchType === DEFAULT || matchType === ANY;
    if (!isKnown || (hasName && matchType !== EXACT)) {
      return invalid(
        `Invalid filter for the entity type ${entityType}: match type ${matchType} with ${match ?? "no name"}.`,
      );
    }
  }
  if (types.has("ip") && types.size > 1)
    return invalid("The entity type ip cannot be combined with other entity types.");
  return undefined;
}

function invalid(errorMessage: string): FilterError {
  return { errorCode: ErrorCode.INVALID_REQUEST, errorMessage };
}

// ------------------------------------------------------------ AlterClientQuotas
//
// Responds once the change is in effect on every worker of this node.

export const alterClientQuotas = handler({
  request: AlterClientQuotasRequest,
  response: AlterClientQuotasResponse,
  versions: [0, 1],
  access: ({ whole }) => [
    whole({
      needs: () => onCluster("ALTER_CONFIGS"),
      refused: (errorCode, { entries }) => ({
        entries: entries.map(({ entity }) => ({ errorCode, errorMessage: null, entity })),
      }),
    }),
  ],

  *handle({ services, config }, { entries, validateOnly }) {
    const alterations = entries.map(({ entity, ops }) => ({
      entity: entity.map(({ entityType, entityName }) => ({ entityType, entityName })),
      changes: ops.map(({ key, value, remove }) => ({ key, value: finite(value), remove })),
    }));
    const args = { alterations, validateOnly };
    const { requestTimeoutMs } = config;
    const { results } = yield* askControllerOrRefuse(
      services,
      "alterClientQuotas",
      args,
      requestTimeoutMs,
    );
    const answered = results.map(({ errorCode, errorMessage }, at) => ({
      errorCode,
      errorMessage: errorText(errorMessage),
      entity: inKafkasOrder(alterations[at]!.entity),
    }));
    // An entity that's listed twice gets one result.
    const byEntity = new Map(answered.map((entry) => [JSON.stringify(entry.entity), entry]));
    return { entries: [...byEntity.values()] };
  },
});

/**
 * The controller only accepts finite numbers from nodes. NaN and -Infinity become values that it
 * rejects as too small.
 */
function finite(value: number): number {
  return Number.isNaN(value) ? 0 : Math.max(-Number.MAX_VALUE, Math.min(value, Number.MAX_VALUE));
}

/**
 * Kafka's hash map puts `client-id` before `user`, and clients that compare the lists depend on
 * that order.
 */
function inKafkasOrder<Part extends { readonly entityType: string }>(
  parts: readonly Part[],
): Part[] {
  const rank = ({ entityType }: Part): number => (entityType === "user" ? 1 : 0);
  return parts.toSorted((a, b) => rank(a) - rank(b));
}
