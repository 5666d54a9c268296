// CreateAcls: v1-3. Refused where there is no authorizer: nobody would keep to them.
//
// Version notes:
// - v1: kinds of patterns
// - v2: flexible
// - v3: users as resources

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  CreateAclsRequest,
  CreateAclsResponse,
} from "../../../../protocol/src/kafka/messages/30-create-acls.ts";
import { onCluster } from "../../../security/need.ts";
import { endForMissingCodes, WITHIN_MS, withoutAuthorizer } from "../acls.ts";
import { answerOfController } from "../ask-controller.ts";
import { handler } from "./handler.ts";

export const createAcls = handler({
  request: CreateAclsRequest,
  response: CreateAclsResponse,
  versions: [1, 3],
  access: ({ whole }) => [
    whole({
      needs: () => onCluster("ALTER"),
      refused: (errorCode, { creations }) => ({
        results: creations.map(() => ({ errorCode, errorMessage: null })),
      }),
    }),
  ],

  *handle({ desk, config }, { creations }) {
    const end = endForMissingCodes(
      creations.map(({ resourceType, resourcePatternType, operation, permissionType }) => [
        resourceType,
        resourcePatternType,
        operation,
        permissionType,
      ]),
    );
    if (end !== undefined) return end;
    if (config.authorizer === null) return { results: creations.map(() => withoutAuthorizer) };
    const acls = creations.map((each) => ({
      resourceType: each.resourceType,
      resourceName: each.resourceName,
      patternType: each.resourcePatternType,
      principal: each.principal,
      host: each.host,
      operation: each.operation,
      permissionType: each.permissionType,
    }));
    const { results } = yield* answerOfController(desk, "createAcls", { acls }, WITHIN_MS);
    return {
      results: results.map(({ errorCode, errorMessage }) => ({
        errorCode,
        errorMessage: errorCode === ErrorCode.NONE ? "" : errorMessage,
      })),
    };
  },
});
