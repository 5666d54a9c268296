// Describes, creates and deletes ACLs.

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
import type { ClientError } from "../client-error.ts";
import { accept, errorIn } from "./answers.ts";
import type { AdminRequests } from "./requests.ts";

const describeApi = { request: DescribeAclsRequest, response: DescribeAclsResponse };
const createApi = { request: CreateAclsRequest, response: CreateAclsResponse };
const deleteApi = { request: DeleteAclsRequest, response: DeleteAclsResponse };

/** Resource types for ACLs. Names and codes match Kafka and kafkajs. */
export const AclResourceTypes = {
  UNKNOWN: 0,
  ANY: 1,
  TOPIC: 2,
  GROUP: 3,
  CLUSTER: 4,
  TRANSACTIONAL_ID: 5,
  DELEGATION_TOKEN: 6,
  USER: 7,
} as const;
/** Ways in which an ACL's resource name is matched. */
export const ResourcePatternTypes = {
  UNKNOWN: 0,
  ANY: 1,
  MATCH: 2,
  LITERAL: 3,
  PREFIXED: 4,
} as const;
/** Permission types for ACLs. */
export const AclPermissionTypes = { UNKNOWN: 0, ANY: 1, DENY: 2, ALLOW: 3 } as const;
/** Operations that an ACL allows or denies. */
export const AclOperationTypes = {
  UNKNOWN: 0,
  ANY: 1,
  ALL: 2,
  READ: 3,
  WRITE: 4,
  CREATE: 5,
  DELETE: 6,
  ALTER: 7,
  DESCRIBE: 8,
  CLUSTER_ACTION: 9,
  DESCRIBE_CONFIGS: 10,
  ALTER_CONFIGS: 11,
  IDEMPOTENT_WRITE: 12,
  CREATE_TOKENS: 13,
  DESCRIBE_TOKENS: 14,
  TWO_PHASE_COMMIT: 15,
} as const;

/** An access control rule, in kafkajs's format. */
export type AclEntry = {
  /** A value of `AclResourceTypes`. */
  readonly resourceType: number;
  /** Resource name or prefix, or `*` for all. */
  readonly resourceName: string;
  /** A value of `ResourcePatternTypes`. */
  readonly resourcePatternType: number;
  /** Principal that the rule applies to, such as `User:alice`. */
  readonly principal: string;
  /** Client IP address, or `*` for any. */
  readonly host: string;
  /** A value of `AclOperationTypes`. */
  readonly operation: number;
  /** A value of `AclPermissionTypes`. */
  readonly permissionType: number;
};

/** Selects ACLs. An omitted field matches any value. */
export type AclFilter = { readonly [K in keyof AclEntry]?: AclEntry[K] | undefined };

function wireFilter(filter: AclFilter) {
  return {
    resourceTypeFilter: filter.resourceType ?? AclResourceTypes.ANY,
    resourceNameFilter: filter.resourceName ?? null,
    patternTypeFilter: filter.resourcePatternType ?? ResourcePatternTypes.ANY,
    principalFilter: filter.principal ?? null,
    hostFilter: filter.host ?? null,
    operation: filter.operation ?? AclOperationTypes.ANY,
    permissionType: filter.permissionType ?? AclPermissionTypes.ANY,
  };
}

export async function describeAcls(
  requests: AdminRequests,
  filter: AclFilter = {},
): Promise<AclEntry[]> {
  const answer = accept(await requests.any(describeApi, wireFilter(filter), { mayRepeat: true }));
  return answer.resources.flatMap(({ resourceType, resourceName, patternType, acls }) =>
    acls.map(({ principal, host, operation, permissionType }) => ({
      ...{ resourceType, resourceName, resourcePatternType: patternType },
      ...{ principal, host, operation, permissionType },
    })),
  );
}

/** Returns an error or null for each ACL. */
export async function createAcls(
  requests: AdminRequests,
  acls: readonly AclEntry[],
): Promise<(ClientError | null)[]> {
  const codesOf = ({ results }: { readonly results: readonly { readonly errorCode: number }[] }) =>
    results.map(({ errorCode }) => errorCode);
  const answer = await requests.controller(createApi, { creations: acls }, codesOf);
  return answer.results.map((each, at) => errorIn(each, acls[at]?.resourceName));
}

export type DeletedAcls = {
  readonly deleted: readonly AclEntry[];
  readonly error: ClientError | null;
};

/** Returns the deleted ACLs for each filter. */
export async function deleteAcls(
  requests: AdminRequests,
  filters: readonly AclFilter[],
): Promise<DeletedAcls[]> {
  const body = { filters: filters.map(wireFilter) };
  const answer = await requests.controller(deleteApi, body, ({ filterResults }) =>
    filterResults.map(({ errorCode }) => errorCode),
  );
  return answer.filterResults.map((result) => {
    const refused = result.matchingAcls.map((each) => errorIn(each)).find((each) => each !== null);
    return {
      deleted: result.matchingAcls
        .filter(({ errorCode }) => errorCode === 0)
        .map(({ resourceType, resourceName, patternType, ...acl }) => ({
          ...{ resourceType, resourceName, resourcePatternType: patternType },
          ...{ principal: acl.principal, host: acl.host },
          ...{ operation: acl.operation, permissionType: acl.permissionType },
        })),
      error: errorIn(result) ?? refused ?? null,
    };
  });
}

/** Returns the values of `AclOperationTypes` in a response's field of authorized operations. */
export function operationsIn(bits: number): number[] {
  return Object.values(AclOperationTypes).filter((code) => (bits & (1 << code)) !== 0);
}
