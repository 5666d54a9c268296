// Works out what a set of ACLs allows, by Kafka's rules. Super users and
// `allow.everyone.if.no.acl.found` are node settings, so they aren't taken into account.

import type { CreateAclRequest } from "../../api/operations.ts";

export type Resource = Readonly<Record<"resource_type" | "resource_name" | "pattern_type", string>>;
export type Client = Readonly<Record<"principal" | "host", string>>;
export type Acl = Resource & Client & Readonly<Record<"operation" | "permission", string>>;

export const theCluster: Resource = {
  resource_type: "CLUSTER",
  resource_name: "kafka-cluster",
  pattern_type: "LITERAL",
};

const configs = ["DESCRIBE_CONFIGS", "ALTER_CONFIGS"];
export const operationsByType: ReadonlyMap<string, readonly string[]> = new Map([
  ["TOPIC", ["READ", "WRITE", "DESCRIBE", "CREATE", "DELETE", "ALTER", ...configs]],
  ["GROUP", ["READ", "DESCRIBE", "DELETE", ...configs]],
  ["CLUSTER", ["DESCRIBE", "ALTER", "CREATE", ...configs, "IDEMPOTENT_WRITE", "CLUSTER_ACTION"]],
  ["TRANSACTIONAL_ID", ["WRITE", "DESCRIBE", "TWO_PHASE_COMMIT"]],
  ["DELEGATION_TOKEN", ["DESCRIBE"]],
  ["USER", ["CREATE_TOKENS", "DESCRIBE_TOKENS"]],
]);

const impliedBy: Readonly<Record<string, readonly string[]>> = {
  DESCRIBE: ["READ", "WRITE", "DELETE", "ALTER"],
  DESCRIBE_CONFIGS: ["ALTER_CONFIGS"],
};

/** Returns only the fields that the API accepts. */
export function plainAcl(acl: Acl): CreateAclRequest {
  const { resource_type, resource_name, pattern_type, principal, host, operation, permission } =
    acl;
  const resource = { resource_type, resource_name, pattern_type };
  return { ...resource, principal, host, operation, permission } as CreateAclRequest;
}

export const aclKey = (acl: Acl): string => JSON.stringify(Object.values(plainAcl(acl)));

/** Returns the ACLs that apply to every name that `resource` matches. */
export function aclsOn(acls: readonly Acl[], resource: Resource): Acl[] {
  return acls.filter(({ resource_type, resource_name: name, pattern_type }) => {
    if (resource_type !== resource.resource_type) return false;
    if (pattern_type === "PREFIXED") return resource.resource_name.startsWith(name);
    return name === "*" || (name === resource.resource_name && resource.pattern_type === "LITERAL");
  });
}

/** `acls` are those on one resource. */
export function decide(acls: readonly Acl[], client: Client, operation: string) {
  const own = acls.filter(
    ({ principal, host }) =>
      [client.principal, "User:*"].includes(principal) && [client.host, "*"].includes(host),
  );
  const has = (permission: string, operations: readonly string[] = []): boolean =>
    own.some((acl) => acl.permission === permission && operations.includes(acl.operation));
  if (has("DENY", [operation, "ALL"])) return "denied";
  if (has("ALLOW", [operation, "ALL"])) return "allowed";
  return has("ALLOW", impliedBy[operation]) ? "implied" : "none";
}

function allows(acls: readonly Acl[], client: Client, operation: string): boolean {
  return ["allowed", "implied"].includes(decide(acls, client, operation));
}

/** Returns the operations that an ACL's client loses and gains on the ACL's resource. */
export function effectOn(acl: Acl, before: readonly Acl[], after: readonly Acl[]) {
  const operations = operationsByType.get(acl.resource_type) ?? [];
  const [had, has] = [aclsOn(before, acl), aclsOn(after, acl)];
  return {
    lost: operations.filter((each) => allows(had, acl, each) && !allows(has, acl, each)),
    gained: operations.filter((each) => !allows(had, acl, each) && allows(has, acl, each)),
    isLast: has.length === 0,
  };
}

/**
 * Returns true if a change can take away the permission to see or change ACLs. The console doesn't
 * know the user's address, and not always the principal, so it tries each one that the ACLs name.
 */
export function mayLockOut(
  before: readonly Acl[],
  after: readonly Acl[],
  principal: string | null,
): boolean {
  const [had, has] = [aclsOn(before, theCluster), aclsOn(after, theCluster)];
  const clients = [...had, ...has].map((acl) => ({
    principal: principal ?? acl.principal,
    host: acl.host,
  }));
  if (principal === null) clients.push({ principal: "User:*", host: "*" });
  const loses = (client: Client, operation: string): boolean => {
    // A cluster without ACLs may be open to all, until it gets its first one.
    const wasAllowed = had.length === 0 ? has.length > 0 : allows(had, client, operation);
    return wasAllowed && !allows(has, client, operation);
  };
  return clients.some((client) => loses(client, "ALTER") || loses(client, "DESCRIBE"));
}
