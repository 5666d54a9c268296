// AlterClientQuotas: v0-1 (KIP-546). A change holds on every worker of this node when it is answered.
//
// Version notes:
// - v1: flexible

import {
  AlterClientQuotasRequest,
  AlterClientQuotasResponse,
} from "../../../../protocol/src/kafka/messages/49-alter-client-quotas.ts";
import { onCluster } from "../../../security/need.ts";
import { answerOfController } from "../ask-controller.ts";
import { errorText } from "../error-text.ts";
import { inKafkasOrder } from "../quotas/entity-order.ts";
import { handler } from "./handler.ts";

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

  *handle({ desk, config }, { entries, validateOnly }) {
    const alterations = entries.map(({ entity, ops }) => ({
      entity: entity.map(({ entityType, entityName }) => ({ entityType, entityName })),
      changes: ops.map(({ key, value, remove }) => ({ key, value: finite(value), remove })),
    }));
    const args = { alterations, validateOnly };
    const { requestTimeoutMs } = config;
    const { results } = yield* answerOfController(
      desk,
      "alterClientQuotas",
      args,
      requestTimeoutMs,
    );
    const answered = results.map(({ errorCode, errorMessage }, at) => ({
      errorCode,
      errorMessage: errorText(errorMessage),
      entity: inKafkasOrder(alterations[at]!.entity),
    }));
    // One that is named twice has one answer.
    const byEntity = new Map(answered.map((entry) => [JSON.stringify(entry.entity), entry]));
    return { entries: [...byEntity.values()] };
  },
});

/** The controller takes no others from nodes: NaN and minus infinity are refused there as what is too small. */
function finite(value: number): number {
  return Number.isNaN(value) ? 0 : Math.max(-Number.MAX_VALUE, Math.min(value, Number.MAX_VALUE));
}
