// DeleteAcls (`AclControlManager.deleteAcls`). Removes every ACL that matches any filter. Each
// filter's result lists all of its matches.

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { Acl, AclFilter } from "../../../security/acl.ts";
import { ANY, matches, PatternType, Permission } from "../../../security/acl.ts";
import { planned } from "../operation.ts";
import type { Plan, PlanContext, Refusal } from "../plan.ts";
import { accepted, listed, refusal } from "../plan.ts";
import { OPERATION_MAX, RESOURCE_TYPE_MAX } from "./create-acls.ts";

const filter = {
  resourceType: "number",
  resourceName: "string?",
  patternType: "number",
  principal: "string?",
  host: "string?",
  operation: "number",
  permissionType: "number",
} as const;

type Deleted = Refusal & { readonly acls: readonly Acl[] };

export const deleteAcls = planned({
  message: { filters: [filter] },
  askedBy: "anyNode",
  plan: (context, { filters }) => listed(planDeleteAcls(context, filters)),
  refuse: ({ filters }, why) => ({ results: filters.map(() => ({ ...why, acls: [] })) }),
  answeredWhen: "applied",
  ifLost: "report",
});

export function planDeleteAcls(
  { image }: PlanContext,
  filters: readonly AclFilter[],
): Plan<readonly Deleted[]> {
  const removed = new Set<string>();
  const results = filters.map((each): Deleted => {
    const problem = problemOf(each);
    if (problem !== undefined) {
      return { ...refusal(ErrorCode.INVALID_REQUEST, problem), acls: [] };
    }
    const acls: Acl[] = [];
    for (const { id, ...acl } of image.acls.values()) {
      if (!matches(each, acl)) continue;
      removed.add(id);
      acls.push(acl);
    }
    return { ...accepted, acls };
  });
  const records = [...removed].map(
    (id) => ({ kind: "RemoveAccessControlEntryRecord", value: { id } }) as const,
  );
  return { records, results, inParts: true };
}

function problemOf(filter: AclFilter): string | undefined {
  const { resourceType, patternType, operation, permissionType } = filter;
  const isKnown = (code: number, most: number): boolean => code >= ANY && code <= most;
  if (!isKnown(resourceType, RESOURCE_TYPE_MAX) || !isKnown(patternType, PatternType.PREFIXED)) {
    return "Unknown patternFilter.";
  }
  const isEntryKnown =
    isKnown(operation, OPERATION_MAX) && isKnown(permissionType, Permission.ALLOW);
  return isEntryKnown ? undefined : "Unknown entryFilter.";
}
