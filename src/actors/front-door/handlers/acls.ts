// Handlers that describe, create and delete ACLs (Kafka's `AclApis`). All three return
// SECURITY_DISABLED if no authorizer is configured.
//
// Versions of all three:
// - v1: pattern types
// - v2: flexible
// - v3: user resources

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  DescribeAclsRequest,
  DescribeAclsResponse,
} from "../../../../protocol/src/kafka/messages/29-describe-acls.ts";
import {
  CreateAclsRequest,
  CreateAclsResponse,
} from "../../../../protocol/src/kafka/messages/30-create-acls.ts";
import {
  DeleteAclsRequest,
  DeleteAclsResponse,
} from "../../../../protocol/src/kafka/messages/31-delete-acls.ts";
import type { Acl, AclFilter } from "../../../security/acl.ts";
import { matches } from "../../../security/acl.ts";
import { onCluster } from "../../../security/authorizer.ts";
import { askControllerOrRefuse } from "../ask-controller.ts";
import type { Unanswered } from "../responses.ts";
import { closeConnection } from "../responses.ts";
import { handler } from "./handler.ts";

/** These requests have no timeout field. */
const TIMEOUT_MS = 60_000;

const withoutAuthorizer = {
  errorCode: ErrorCode.SECURITY_DISABLED,
  errorMessage: "No Authorizer is configured on the broker",
};

/** Like Kafka, closes the connection if an ACL or filter has a code of 0 (UNKNOWN). */
function closeIfCodesMissing(acls: readonly (readonly number[])[]): Unanswered | undefined {
  return acls.some((codes) => codes.includes(0))
    ? closeConnection(
        "invalid ACL request: an ACL without a resource type, pattern type, operation or permission",
      )
    : undefined;
}

/** The filter fields that DescribeAcls and DeleteAcls share. */
type Filter = Omit<DescribeAclsRequest, "unknownTags">;

function codesOf(filter: Filter): readonly number[] {
  const { resourceTypeFilter, patternTypeFilter, operation, permissionType } = filter;
  return [resourceTypeFilter, patternTypeFilter, operation, permissionType];
}

function filterOf(filter: Filter): AclFilter {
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

// ------------------------------------------------------------ DescribeAcls
//
// Returns the matching ACLs from this worker's image, grouped by resource.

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
    const end = closeIfCodesMissing([codesOf(request)]);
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

// ------------------------------------------------------------ CreateAcls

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

  *handle({ services, config }, { creations }) {
    const end = closeIfCodesMissing(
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
    const { results } = yield* askControllerOrRefuse(services, "createAcls", { acls }, TIMEOUT_MS);
    return {
      results: results.map(({ errorCode, errorMessage }) => ({
        errorCode,
        errorMessage: errorCode === ErrorCode.NONE ? "" : errorMessage,
      })),
    };
  },
});

// ------------------------------------------------------------ DeleteAcls
//
// Deletes the ACLs that match the filters, and returns them.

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

  *handle({ services, config }, request) {
    const end = closeIfCodesMissing(request.filters.map(codesOf));
    if (end !== undefined) return end;
    if (config.authorizer === null) {
      // Kafka's controller answers deletions, and words this differently than its brokers do.
      const refusal = { ...withoutAuthorizer, errorMessage: "No Authorizer is configured." };
      return { filterResults: request.filters.map(() => ({ ...refusal, matchingAcls: [] })) };
    }
    const filters = request.filters.map(filterOf);
    const { results } = yield* askControllerOrRefuse(
      services,
      "deleteAcls",
      { filters },
      TIMEOUT_MS,
    );
    return {
      filterResults: results.map(({ errorCode, errorMessage, acls }) => ({
        errorCode,
        errorMessage,
        matchingAcls: acls.map((acl) => ({ errorCode: 0, errorMessage: null, ...acl })),
      })),
    };
  },
});
