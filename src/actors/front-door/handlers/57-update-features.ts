// UpdateFeatures: v0-2. Finalized levels of features, up or down: all of a request, or nothing.
//
// Version notes:
// - v0: a downgrade is allowed by a flag, which Kafka looks at no more: all are upgrades
// - v1: kinds of upgrades; it may be only checked (KIP-778)
// - v2: one error for the whole request

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  UpdateFeaturesRequest,
  UpdateFeaturesResponse,
} from "../../../../protocol/src/kafka/messages/57-update-features.ts";
import { onCluster } from "../../../security/need.ts";
import { answerOfController } from "../ask-controller.ts";
import { handler } from "./handler.ts";

const ONE_ERROR_FROM_VERSION = 2;

export const updateFeatures = handler({
  request: UpdateFeaturesRequest,
  response: UpdateFeaturesResponse,
  versions: [0, 2],
  access: ({ whole }) => [
    whole({
      needs: () => onCluster("ALTER"),
      refused: (errorCode) => ({ errorCode, errorMessage: null }),
    }),
  ],

  *handle({ desk, apiVersion }, { featureUpdates, validateOnly, timeoutMs }) {
    const updates = featureUpdates.map(({ feature, maxVersionLevel: level, upgradeType }) => ({
      feature,
      level,
      upgradeType,
    }));
    const args = { updates, validateOnly };
    const answer = yield* answerOfController(desk, "updateFeatures", args, timeoutMs);
    const { errorCode, errorMessage: why } = answer;
    if (errorCode !== ErrorCode.NONE) {
      const reason = "The update failed for all features since the following feature had an error:";
      const errorMessage = why === null ? null : `${reason} ${why}`;
      return { errorCode, errorMessage };
    }
    const results = updates.map(({ feature }) => ({ feature, errorCode, errorMessage: "NONE" }));
    const hasResults = apiVersion < ONE_ERROR_FROM_VERSION;
    return { errorCode, errorMessage: null, ...(hasResults && { results }) };
  },
});
