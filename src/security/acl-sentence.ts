// What an ACL says, in the words of kafka-acls.sh's options: "ALLOW READ on TOPIC orders for User:alice from *".

import type { Acl } from "./acl.ts";
import { PatternType, Permission, ResourceTypeCode } from "./acl.ts";
import { Operation } from "./authorizer.ts";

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
