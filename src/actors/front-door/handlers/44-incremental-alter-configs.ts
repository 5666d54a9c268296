// IncrementalAlterConfigs: v0-1 (KIP-339). Edits single keys: 0 sets, 1 deletes, 2 and 3 add to and
// take from a list.
//
// Version notes:
// - v1: flexible

import {
  IncrementalAlterConfigsRequest,
  IncrementalAlterConfigsResponse,
} from "../../../../protocol/src/kafka/messages/44-incremental-alter-configs.ts";
import { answerOfController } from "../ask-controller.ts";
import { askedBy } from "../asked-by.ts";
import { alterResponses, needOfConfigs, refusedConfigs } from "../config-resources.ts";
import { handler } from "./handler.ts";

export const incrementalAlterConfigs = handler({
  request: IncrementalAlterConfigsRequest,
  response: IncrementalAlterConfigsResponse,
  versions: [0, 1],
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
        changes: configs.map(({ name, configOperation, value }) => ({
          name,
          operation: configOperation,
          value,
        })),
      })),
      validateOnly: request.validateOnly,
      askedBy: askedBy(context),
    };
    const { results } = yield* answerOfController(
      context.desk,
      "changeConfigs",
      args,
      context.config.requestTimeoutMs,
    );
    return { responses: alterResponses(results) };
  },
});
