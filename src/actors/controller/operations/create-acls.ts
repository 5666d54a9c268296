// CreateAcls, with Kafka's checks and messages (`AclControlManager.validateNewAcl`). Creating an
// existing ACL has no effect.

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { MetadataRecord } from "../../../../protocol/src/kafka/records/metadata-record.ts";
import type { Acl } from "../../../security/acl.ts";
import { ANY, PatternType, Permission, ResourceTypeCode, textOf } from "../../../security/acl.ts";
import { theCluster } from "../../../security/authorizer.ts";
import { requireLevel } from "../feature-levels.ts";
import { planned } from "../operation.ts";
import type { Plan, PlanContext, Refusal } from "../plan.ts";
import { accepted, listed, refusal } from "../plan.ts";

const aclShape = {
  resourceType: "number",
  resourceName: "string",
  patternType: "number",
  principal: "string",
  host: "string",
  operation: "number",
  permissionType: "number",
} as const;

export const createAcls = planned({
  message: { acls: [aclShape] },
  askedBy: "anyNode",
  plan: (context, { acls }) => listed(planCreateAcls(context, acls)),
  refuse: ({ acls }, why) => ({ results: acls.map(() => why) }),
  answeredWhen: "applied",
  ifLost: "retry",
});

export function planCreateAcls(
  context: PlanContext,
  acls: readonly Acl[],
): Plan<readonly Refusal[]> {
  const { image } = context;
  const tooEarly = requireLevel(image, "acls");
  if (tooEarly !== undefined) return { records: [], results: acls.map(() => tooEarly) };
  const records: MetadataRecord[] = [];
  const made = new Set<string>();
  const results = acls.map((acl) => {
    const problem = problemOf(acl);
    if (problem !== undefined) return refusal(ErrorCode.INVALID_REQUEST, problem);
    const text = textOf(acl);
    if (!made.has(text) && !image.acls.has(acl)) {
      made.add(text);
      const value = { id: context.newId(), ...acl };
      records.push({ kind: "AccessControlEntryRecord", value });
    }
    return accepted;
  });
  return { records, results, inParts: true };
}

/** `AclOperation.TWO_PHASE_COMMIT` and `ResourceType.USER`. */
export const OPERATION_MAX = 15;
export const RESOURCE_TYPE_MAX = 7;

function problemOf(acl: Acl): string | undefined {
  const { resourceType, resourceName, principal } = acl;
  if (resourceType === ResourceTypeCode.CLUSTER && resourceName !== theCluster.name) {
    return `The only valid name for the CLUSTER resource is ${theCluster.name}`;
  }
  if (resourceName === "") return "Invalid empty resource name";
  const wrong =
    invalid("resourceType", resourceType, 2, RESOURCE_TYPE_MAX) ??
    invalid("patternType", acl.patternType, PatternType.LITERAL, PatternType.PREFIXED) ??
    invalid("operation", acl.operation, 2, OPERATION_MAX) ??
    invalid("permissionType", acl.permissionType, Permission.DENY, Permission.ALLOW);
  if (wrong !== undefined || principal.includes(":")) return wrong;
  return (
    `Could not parse principal from \`${principal}\` ` +
    "(no colon is present separating the principal type from the principal name)"
  );
}

/**
 * Also rejects codes that are valid only in filters. Kafka returns UNKNOWN_SERVER_ERROR for those.
 */
function invalid(field: string, code: number, least: number, most: number): string | undefined {
  if (code >= least && code <= most) return undefined;
  const isMatch = field === "patternType" && code === PatternType.MATCH;
  return `Invalid ${field} ${code === ANY ? "ANY" : isMatch ? "MATCH" : "UNKNOWN"}`;
}
