// What requests about ACLs have in common (`AclApis`). As by Kafka, who leaves a code at 0 has the connection
// ended.

import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { DescribeAclsRequest } from "../../../protocol/src/kafka/messages/29-describe-acls.ts";
import type { AclFilter } from "../../security/acl-filter.ts";
import type { Unanswered } from "./unanswered.ts";
import { closeConnection } from "./unanswered.ts";

/** The requests have no time of their own. */
export const WITHIN_MS = 60_000;

export const withoutAuthorizer = {
  errorCode: ErrorCode.SECURITY_DISABLED,
  errorMessage: "No Authorizer is configured on the broker",
};

/** Of one ACL, or of a filter for them: the codes that must be given. Undefined: they are. */
export function endForMissingCodes(acls: readonly (readonly number[])[]): Unanswered | undefined {
  return acls.some((codes) => codes.includes(0))
    ? closeConnection(
        "invalid ACL request: an ACL without a resource type, pattern type, operation or permission",
      )
    : undefined;
}

/** Without what each version says of the message itself. */
type Filter = Omit<DescribeAclsRequest, "unknownTags">;

export function codesOf(filter: Filter): readonly number[] {
  const { resourceTypeFilter, patternTypeFilter, operation, permissionType } = filter;
  return [resourceTypeFilter, patternTypeFilter, operation, permissionType];
}

export function filterOf(filter: Filter): AclFilter {
  return {
    resourceType: filter.resourceTypeFilter,
    resourceName: filter.resourceNameFilter,
    patternType: filter.patternTypeFilter,
    principal: filter.principalFilter,
    host: filter.hostFilter,
    operation: filter.operation,
    permissionType: filter.permissionType,
  };
}
