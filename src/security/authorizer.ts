// What may be refused to whom: operations on resources, in the terms of Kafka's ACLs, and the interface of
// whoever decides (`org.apache.kafka.server.authorizer.Authorizer`).

import type { Principal } from "./principal.ts";

/** By the codes of `AclOperation`. */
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
  /** Whom tokens are for; its name is that of a principal, `User:alice`. */
  | "USER";

export type Resource = { readonly type: ResourceType; readonly name: string };

/** There is one cluster, and this is its name in ACLs. */
export const theCluster: Resource = { type: "CLUSTER", name: "kafka-cluster" };

/** Who wants to do something, and from where. */
export type Asker = { readonly principal: Principal; readonly clientAddress: string };

export type Authorizer = {
  /** Whoever asks may do everything: it need not be asked. */
  readonly allowsEverything: boolean;
  allows(asker: Asker, operation: Operation, resource: Resource): boolean;
  /** On at least one resource of the type, whichever. */
  allowsOnAny(asker: Asker, operation: Operation, type: ResourceType): boolean;
  /** For people: the rule by which `allows` says what it says, or without a name `allowsOnAny`. */
  ruleFor(asker: Asker, operation: Operation, type: ResourceType, name?: string): string;
};

export const allowEverything: Authorizer = {
  allowsEverything: true,
  allows: () => true,
  allowsOnAny: () => true,
  ruleFor: () => "no authorizer",
};

/** What there is to be done with a resource (`AclEntry.supportedOperations`). */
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

/** A set of bits, each at the place that is its operation's code: the field `authorizedOperations`. */
export function authorizedOperations(
  authorizer: Authorizer,
  asker: Asker,
  resource: Resource,
): number {
  let bits = 0;
  for (const operation of operationsOn[resource.type]) {
    if (authorizer.allows(asker, operation, resource)) bits |= 1 << Operation[operation];
  }
  return bits;
}

/** What stands in that field where nobody asked. */
export const NOT_ASKED = -2147483648;
