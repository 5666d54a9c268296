// An ACL: that a principal may, or must not, do something with the resources of a pattern. Its fields and
// their codes are those of Kafka's `AccessControlEntryRecord`.

import { Operation } from "./authorizer.ts";

export type Acl = {
  readonly resourceType: number;
  readonly resourceName: string;
  readonly patternType: number;
  /** `User:alice`; `User:*` is everybody. */
  readonly principal: string;
  /** An address, a range (`10.0.0.0/8`), or `*`. */
  readonly host: string;
  readonly operation: number;
  readonly permissionType: number;
};

/** By the codes of Kafka's `ResourceType`. */
export const ResourceTypeCode = {
  TOPIC: 2,
  GROUP: 3,
  CLUSTER: 4,
  TRANSACTIONAL_ID: 5,
  DELEGATION_TOKEN: 6,
  USER: 7,
} as const;

/** `PatternType`. MATCH is for filters alone: all patterns that a name comes under. */
export const PatternType = { ANY: 1, MATCH: 2, LITERAL: 3, PREFIXED: 4 } as const;

/** `AclPermissionType`. */
export const Permission = { DENY: 2, ALLOW: 3 } as const;

/** Of any resource, principal or host. */
export const WILDCARD = "*";

/** Whether a resource of that name comes under the pattern. */
export function covers(
  { patternType, resourceName }: Pick<Acl, "patternType" | "resourceName">,
  name: string,
): boolean {
  if (patternType === PatternType.PREFIXED) return name.startsWith(resourceName);
  return resourceName === name || resourceName === WILDCARD;
}

/** The same text for ACLs that say the same. */
export function textOf(acl: Acl): string {
  const { resourceType, patternType, operation, permissionType } = acl;
  const codes = [resourceType, patternType, operation, permissionType];
  return JSON.stringify([...codes, acl.resourceName, acl.principal, acl.host]);
}

// Which ACLs a client means by a filter (`AclBindingFilter`): what is null, or of the code ANY, may be anything.

export type AclFilter = {
  readonly resourceType: number;
  readonly resourceName: string | null;
  /** MATCH: the name is that of a resource, and means all patterns that it comes under. */
  readonly patternType: number;
  readonly principal: string | null;
  readonly host: string | null;
  readonly operation: number;
  readonly permissionType: number;
};

/** The code of ANY is the same for resource types, patterns, operations and permissions. */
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

// What an ACL says, in the words of kafka-acls.sh's options: "ALLOW READ on TOPIC orders for User:alice from *".

const nameIn = (codes: Readonly<Record<string, number>>, code: number): string =>
  Object.entries(codes).find(([, each]) => each === code)?.[0] ?? String(code);

export function sentenceOf(acl: Acl): string {
  const { resourceName, patternType, principal, host } = acl;
  const permission = nameIn(Permission, acl.permissionType);
  const operation = nameIn({ ALL: 2, ...Operation }, acl.operation);
  const type = nameIn(ResourceTypeCode, acl.resourceType);
  const names = patternType === PatternType.PREFIXED ? `names with ${resourceName}` : resourceName;
  return `${permission} ${operation} on ${type} ${names} for ${principal} from ${host}`;
}
