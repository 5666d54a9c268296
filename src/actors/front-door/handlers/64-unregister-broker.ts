// UnregisterBroker: v0. A broker that will not come back is forgotten (KIP-631). One that is there comes
// back with its next start.

import {
  UnregisterBrokerRequest,
  UnregisterBrokerResponse,
} from "../../../../protocol/src/kafka/messages/64-unregister-broker.ts";
import { onCluster } from "../../../security/need.ts";
import { answerOfController } from "../ask-controller.ts";
import { handler } from "./handler.ts";

/** The request has no time of its own. */
const WITHIN_MS = 60_000;

export const unregisterBroker = handler({
  request: UnregisterBrokerRequest,
  response: UnregisterBrokerResponse,
  versions: [0, 0],
  access: ({ whole }) => [
    whole({
      needs: () => onCluster("ALTER"),
      refused: (errorCode) => ({ errorCode, errorMessage: null }),
    }),
  ],

  *handle({ desk }, { brokerId }) {
    const answer = yield* answerOfController(desk, "unregisterBroker", { brokerId }, WITHIN_MS);
    return { ...answer };
  },
});
