// DescribeClientQuotas: v0-1 (KIP-546). The quotas of all entities that a filter matches.
//
// Version notes:
// - v1: flexible

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  DescribeClientQuotasRequest,
  DescribeClientQuotasResponse,
} from "../../../../protocol/src/kafka/messages/48-describe-client-quotas.ts";
import type { EntityQuotas, QuotaEntity } from "../../../metadata/quota-book.ts";
import { isEntityType, partsOf } from "../../../metadata/quota-book.ts";
import { onCluster } from "../../../security/need.ts";
import { inKafkasOrder } from "../quotas/entity-order.ts";
import { handler } from "./handler.ts";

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
    const wrong = whatIsWrong(components);
    if (wrong !== undefined) return { ...wrong, entries: null };
    const entries = [...image.quotas.all()]
      .filter(({ entity }) => fits(entity, components, strict))
      .map(described);
    return { errorCode: ErrorCode.NONE, errorMessage: "", entries };
  },
});

/** `strict`: it has no types that the filter does not name. */
function fits(entity: QuotaEntity, filter: readonly Component[], strict: boolean): boolean {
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
type Wrong = { readonly errorCode: ErrorCode; readonly errorMessage: string };

/** As `ClientQuotaCache.describeClientQuotas` has it. */
function whatIsWrong(components: readonly Component[]): Wrong | undefined {
  const types = new Set<string>();
  for (const { entityType, matchType, match } of components) {
    if (entityType === "") return invalid("An entity of the request has no type.");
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

function invalid(errorMessage: string): Wrong {
  return { errorCode: ErrorCode.INVALID_REQUEST, errorMessage };
}
