// An ACL: that a principal may, or must not, do something with the resources of a pattern. Its fields and
// their codes are those of Kafka's `AccessControlEntryRecord`.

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
