// ACLs and ACL filters. An ACL allows or denies a principal an operation on the resources that
// match a pattern. Fields and codes are those of Kafka's `AccessControlEntryRecord`.

import { Operation } from "./authorizer.ts";

export type Acl = {
  readonly resourceType: number;
  readonly resourceName: string;
  readonly patternType: number;
  /** For example `User:alice`. `User:*` matches every user. */
  readonly principal: string;
  /** An address, a range (`10.0.0.0/8`), or `*`. */
  readonly host: string;
  readonly operation: number;
  readonly permissionType: number;
};

/** Codes of Kafka's `ResourceType`. */
export const ResourceTypeCode = {
  TOPIC: 2,
  GROUP: 3,
  CLUSTER: 4,
  TRANSACTIONAL_ID: 5,
  DELEGATION_TOKEN: 6,
  USER: 7,
} as const;

/** Kafka's `PatternType`. ANY and MATCH are only valid in filters. */
export const PatternType = { ANY: 1, MATCH: 2, LITERAL: 3, PREFIXED: 4 } as const;

/** Kafka's `AclPermissionType`. */
export const Permission = { DENY: 2, ALLOW: 3 } as const;

/** Matches any resource, principal or host. */
export const WILDCARD = "*";

/** Whether the pattern matches a resource name. */
export function covers(
  { patternType, resourceName }: Pick<Acl, "patternType" | "resourceName">,
  name: string,
): boolean {
  if (patternType === PatternType.PREFIXED) return name.startsWith(resourceName);
  return resourceName === name || resourceName === WILDCARD;
}

/** A key that's equal for identical ACLs. */
export function textOf(acl: Acl): string {
  const { resourceType, patternType, operation, permissionType } = acl;
  const codes = [resourceType, patternType, operation, permissionType];
  return JSON.stringify([...codes, acl.resourceName, acl.principal, acl.host]);
}

/** Kafka's `AclBindingFilter`. Null fields and the code ANY match everything. */
export type AclFilter = {
  readonly resourceType: number;
  readonly resourceName: string | null;
  /** With MATCH, `resourceName` names a resource, and selects every pattern that matches it. */
  readonly patternType: number;
  readonly principal: string | null;
  readonly host: string | null;
  readonly operation: number;
  readonly permissionType: number;
};

/** ANY has the same code for resource types, pattern types, operations and permissions. */
export const ANY = 1;

const isMeant = (wanted: number, code: number): boolean => wanted === ANY || wanted === code;

export function matches(filter: AclFilter, acl: Acl): boolean {
  const { principal, host } = filter;
  return (
    isMeant(filter.resourceType, acl.resourceType) &&
    matchesPattern(filter, acl) &&
    (principal === null || principal === acl.principal) &&
    (host === null || host === acl.host) &&
    isMeant(filter.operation, acl.operation) &&
    isMeant(filter.permissionType, acl.permissionType)
  );
}

function matchesPattern({ patternType, resourceName }: AclFilter, acl: Acl): boolean {
  if (patternType === PatternType.MATCH) return resourceName === null || covers(acl, resourceName);
  const isSameName = resourceName === null || resourceName === acl.resourceName;
  return isSameName && isMeant(patternType, acl.patternType);
}

// ------------------------------------------------------------ display

const nameIn = (codes: Readonly<Record<string, number>>, code: number): string =>
  Object.entries(codes).find(([, each]) => each === code)?.[0] ?? String(code);

/** For example: "ALLOW READ on TOPIC orders for User:alice from *". */
export function sentenceOf(acl: Acl): string {
  const { resourceName, patternType, principal, host } = acl;
  const permission = nameIn(Permission, acl.permissionType);
  const operation = nameIn({ ALL: 2, ...Operation }, acl.operation);
  const type = nameIn(ResourceTypeCode, acl.resourceType);
  const names = patternType === PatternType.PREFIXED ? `names with ${resourceName}` : resourceName;
  return `${permission} ${operation} on ${type} ${names} for ${principal} from ${host}`;
}
