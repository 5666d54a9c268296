// The authorizer interface (`org.apache.kafka.server.authorizer.Authorizer`), Kafka's operations
// and resource types, and the permissions that requests need.

import type { Principal } from "./principal.ts";

/** Codes of Kafka's `AclOperation`. */
export const Operation = {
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
} as const;
export type Operation = keyof typeof Operation;

export type ResourceType =
  | "TOPIC"
  | "GROUP"
  | "CLUSTER"
  | "TRANSACTIONAL_ID"
  | "DELEGATION_TOKEN"
  /** The owner of delegation tokens, named like a principal: `User:alice`. */
  | "USER";

export type Resource = { readonly type: ResourceType; readonly name: string };

/** The cluster resource always has this name in ACLs. */
export const theCluster: Resource = { type: "CLUSTER", name: "kafka-cluster" };

export type Requester = { readonly principal: Principal; readonly clientAddress: string };

export type Authorizer = {
  /** If true, callers can skip authorization. */
  readonly allowsEverything: boolean;
  allows(requester: Requester, operation: Operation, resource: Resource): boolean;
  /** Whether the operation is allowed on at least one resource of the type. */
  allowsOnAny(requester: Requester, operation: Operation, type: ResourceType): boolean;
  /** Describes the rule behind the result of `allows`, or of `allowsOnAny` if `name` is omitted. */
  ruleFor(requester: Requester, operation: Operation, type: ResourceType, name?: string): string;
};

export const allowEverything: Authorizer = {
  allowsEverything: true,
  allows: () => true,
  allowsOnAny: () => true,
  ruleFor: () => "no authorizer",
};

/** Operations that apply to each resource type (`AclEntry.supportedOperations`). */
export const operationsOn: Readonly<Record<ResourceType, readonly Operation[]>> = {
  TOPIC: [
    "READ",
    "WRITE",
    "CREATE",
    "DELETE",
    "ALTER",
    "DESCRIBE",
    "DESCRIBE_CONFIGS",
    "ALTER_CONFIGS",
  ],
  GROUP: ["READ", "DELETE", "DESCRIBE", "DESCRIBE_CONFIGS", "ALTER_CONFIGS"],
  CLUSTER: [
    "CREATE",
    "ALTER",
    "DESCRIBE",
    "CLUSTER_ACTION",
    "DESCRIBE_CONFIGS",
    "ALTER_CONFIGS",
    "IDEMPOTENT_WRITE",
  ],
  TRANSACTIONAL_ID: ["WRITE", "DESCRIBE"],
  DELEGATION_TOKEN: ["DESCRIBE"],
  USER: ["CREATE_TOKENS", "DESCRIBE_TOKENS"],
};

/** The `authorizedOperations` field: a bit set indexed by operation code. */
export function authorizedOperations(
  authorizer: Authorizer,
  requester: Requester,
  resource: Resource,
): number {
  let bits = 0;
  for (const operation of operationsOn[resource.type]) {
    if (authorizer.allows(requester, operation, resource)) bits |= 1 << Operation[operation];
  }
  return bits;
}

/** Value of `authorizedOperations` if the client didn't request it. */
export const NOT_ASKED = -2147483648;

/** A permission that a request needs: one operation on one resource, or a combination of needs. */
export type Need =
  | { readonly operation: Operation; readonly resource: Resource }
  /** On at least one resource of the type. */
  | { readonly operation: Operation; readonly anyOfType: ResourceType }
  | { readonly allOf: readonly Need[] }
  | { readonly anyOf: readonly Need[] };

/** Always satisfied. */
export const noNeed: Need = { allOf: [] };

export const onTopic = (operation: Operation, name: string): Need => ({
  operation,
  resource: { type: "TOPIC", name },
});
export const onGroup = (operation: Operation, name: string): Need => ({
  operation,
  resource: { type: "GROUP", name },
});
export const onTransactionalId = (operation: Operation, name: string): Need => ({
  operation,
  resource: { type: "TRANSACTIONAL_ID", name },
});
export const onCluster = (operation: Operation): Need => ({
  operation,
  resource: theCluster,
});
export const onToken = (operation: Operation, tokenId: string): Need => ({
  operation,
  resource: { type: "DELEGATION_TOKEN", name: tokenId },
});
/** `principal` has the form `User:alice`. */
export const onUser = (operation: Operation, principal: string): Need => ({
  operation,
  resource: { type: "USER", name: principal },
});
export const onAnyTopic = (operation: Operation): Need => ({ operation, anyOfType: "TOPIC" });
export const allOf = (...needs: readonly Need[]): Need => ({ allOf: needs });
/** If none is satisfied, the error code comes from the first. */
export const anyOf = (...needs: readonly Need[]): Need => ({ anyOf: needs });

/** Returns the type of the denied resource, or undefined if the need is satisfied. */
export function refusedType(
  authorizer: Authorizer,
  requester: Requester,
  need: Need,
): ResourceType | undefined {
  if ("allOf" in need) {
    for (const each of need.allOf) {
      const type = refusedType(authorizer, requester, each);
      if (type !== undefined) return type;
    }
    return undefined;
  }
  if ("anyOf" in need) {
    const types = need.anyOf.map((each) => refusedType(authorizer, requester, each));
    return types.includes(undefined) ? undefined : types[0];
  }
  if ("anyOfType" in need) {
    const { operation, anyOfType } = need;
    return authorizer.allowsOnAny(requester, operation, anyOfType) ? undefined : anyOfType;
  }
  const { operation, resource } = need;
  return authorizer.allows(requester, operation, resource) ? undefined : resource.type;
}

/** Describes the rules that decided a need, for the audit log. */
export function rulesFor(
  authorizer: Authorizer,
  requester: Requester,
  need: Need,
): readonly string[] {
  if ("anyOf" in need) {
    const met = need.anyOf.find((each) => refusedType(authorizer, requester, each) === undefined);
    const deciding = met === undefined ? need.anyOf : [met];
    return [...new Set(deciding.flatMap((each) => rulesFor(authorizer, requester, each)))];
  }
  if ("allOf" in need) {
    const unmet = need.allOf.find((each) => refusedType(authorizer, requester, each) !== undefined);
    const deciding = unmet === undefined ? need.allOf : [unmet];
    return [...new Set(deciding.flatMap((each) => rulesFor(authorizer, requester, each)))];
  }
  const { operation } = need;
  return "anyOfType" in need
    ? [authorizer.ruleFor(requester, operation, need.anyOfType)]
    : [authorizer.ruleFor(requester, operation, need.resource.type, need.resource.name)];
}
