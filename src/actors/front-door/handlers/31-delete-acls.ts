// DeleteAcls: v1-3. Removes the ACLs that match filters, and tells which. Refused where there is no authorizer.
//
// Version notes:
// - v1: kinds of patterns
// - v2: flexible
// - v3: users as resources

import {
  DeleteAclsRequest,
  DeleteAclsResponse,
} from "../../../../protocol/src/kafka/messages/31-delete-acls.ts";
import { onCluster } from "../../../security/need.ts";
import { codesOf, endForMissingCodes, filterOf, WITHIN_MS, withoutAuthorizer } from "../acls.ts";
import { answerOfController } from "../ask-controller.ts";
import { handler } from "./handler.ts";

export const deleteAcls = handler({
  request: DeleteAclsRequest,
  response: DeleteAclsResponse,
  versions: [1, 3],
  access: ({ whole }) => [
    whole({
      needs: () => onCluster("ALTER"),
      refused: (errorCode, { filters }) => ({
        filterResults: filters.map(() => ({ errorCode, errorMessage: null, matchingAcls: [] })),
      }),
    }),
  ],

  *handle({ desk, config }, request) {
    const end = endForMissingCodes(request.filters.map(codesOf));
    if (end !== undefined) return end;
    if (config.authorizer === null) {
      // The controller's words: Kafka has deletions answered there.
      const refusal = { ...withoutAuthorizer, errorMessage: "No Authorizer is configured." };
      return { filterResults: request.filters.map(() => ({ ...refusal, matchingAcls: [] })) };
    }
    const filters = request.filters.map(filterOf);
    const { results } = yield* answerOfController(desk, "deleteAcls", { filters }, WITHIN_MS);
    return {
      filterResults: results.map(({ errorCode, errorMessage, acls }) => ({
        errorCode,
        errorMessage,
        matchingAcls: acls.map((acl) => ({ errorCode: 0, errorMessage: null, ...acl })),
      })),
    };
  },
});
