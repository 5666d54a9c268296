// DescribeAcls: v1-3. ACLs that match a filter, resource by resource, as this worker knows them.
//
// Version notes:
// - v1: kinds of patterns
// - v2: flexible
// - v3: users as resources

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  DescribeAclsRequest,
  DescribeAclsResponse,
} from "../../../../protocol/src/kafka/messages/29-describe-acls.ts";
import type { Acl } from "../../../security/acl.ts";
import { matches } from "../../../security/acl-filter.ts";
import { onCluster } from "../../../security/need.ts";
import { codesOf, endForMissingCodes, filterOf, withoutAuthorizer } from "../acls.ts";
import { handler } from "./handler.ts";

export const describeAcls = handler({
  request: DescribeAclsRequest,
  response: DescribeAclsResponse,
  versions: [1, 3],
  access: ({ whole }) => [
    whole({
      needs: () => onCluster("DESCRIBE"),
      refused: (errorCode) => ({ errorCode, errorMessage: null, resources: [] }),
    }),
  ],

  *handle({ config, image }, request) {
    const end = endForMissingCodes([codesOf(request)]);
    if (end !== undefined) return end;
    if (config.authorizer === null) return { ...withoutAuthorizer, resources: [] };
    const filter = filterOf(request);
    const found = [...image.acls.values()].filter((acl) => matches(filter, acl));
    return { errorCode: ErrorCode.NONE, errorMessage: "", resources: byPattern(found) };
  },
});

function byPattern(acls: readonly Acl[]): DescribeAclsResponse["resources"] {
  const resources = Map.groupBy(acls, ({ resourceType, resourceName, patternType }) =>
    JSON.stringify([resourceType, patternType, resourceName]),
  );
  return [...resources.values()].map((same) => {
    const { resourceType, resourceName, patternType } = same[0]!;
    return { resourceType, resourceName, patternType, acls: same };
  });
}
