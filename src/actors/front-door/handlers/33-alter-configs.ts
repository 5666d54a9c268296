// AlterConfigs: v0-2. Replaces all configs of a resource: keys that are not named return to their
// defaults.
//
// Version notes:
// - v2: flexible

import {
  AlterConfigsRequest,
  AlterConfigsResponse,
} from "../../../../protocol/src/kafka/messages/33-alter-configs.ts";
import { answerOfController } from "../ask-controller.ts";
import { askedBy } from "../asked-by.ts";
import { alterResponses, needOfConfigs, refusedConfigs } from "../config-resources.ts";
import { handler } from "./handler.ts";

export const alterConfigs = handler({
  request: AlterConfigsRequest,
  response: AlterConfigsResponse,
  versions: [0, 2],
  access: ({ each }) => [
    each({
      of: "resources",
      into: "responses",
      needs: (resource) => needOfConfigs("ALTER_CONFIGS", resource),
      refused: refusedConfigs,
    }),
  ],

  *handle(context, request) {
    const args = {
      resources: request.resources.map(({ resourceType, resourceName, configs }) => ({
        resource: { type: resourceType, name: resourceName },
        configs: configs.map(({ name, value }) => ({ name, value })),
      })),
      validateOnly: request.validateOnly,
      askedBy: askedBy(context),
    };
    const { results } = yield* answerOfController(
      context.desk,
      "replaceConfigs",
      args,
      context.config.requestTimeoutMs,
    );
    return { responses: alterResponses(results) };
  },
});
