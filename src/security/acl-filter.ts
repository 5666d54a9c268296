// Which ACLs a client means by a filter (`AclBindingFilter`): what is null, or of the code ANY, may be anything.

import type { Acl } from "./acl.ts";
import { covers, PatternType } from "./acl.ts";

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
