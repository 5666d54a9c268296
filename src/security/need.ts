// What a request needs to be allowed: one operation on one resource, or all or any of several such needs.

import type { Asker, Authorizer, Operation, Resource, ResourceType } from "./authorizer.ts";
import { theCluster } from "./authorizer.ts";

export type Need =
  | { readonly operation: Operation; readonly resource: Resource }
  /** On at least one resource of the type. */
  | { readonly operation: Operation; readonly anyOfType: ResourceType }
  | { readonly allOf: readonly Need[] }
  | { readonly anyOf: readonly Need[] };

/** Everybody may. */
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
/** `principal`: as `User:alice`. */
export const onUser = (operation: Operation, principal: string): Need => ({
  operation,
  resource: { type: "USER", name: principal },
});
export const onAnyTopic = (operation: Operation): Need => ({ operation, anyOfType: "TOPIC" });
export const allOf = (...needs: readonly Need[]): Need => ({ allOf: needs });
/** A client that has none of them is told of the first. */
export const anyOf = (...needs: readonly Need[]): Need => ({ anyOf: needs });

/** The type of the resource that is refused, and undefined when the need is met. */
export function refusedType(
  authorizer: Authorizer,
  asker: Asker,
  need: Need,
): ResourceType | undefined {
  if ("allOf" in need) {
    for (const each of need.allOf) {
      const type = refusedType(authorizer, asker, each);
      if (type !== undefined) return type;
    }
    return undefined;
  }
  if ("anyOf" in need) {
    const types = need.anyOf.map((each) => refusedType(authorizer, asker, each));
    return types.includes(undefined) ? undefined : types[0];
  }
  if ("anyOfType" in need) {
    const { operation, anyOfType } = need;
    return authorizer.allowsOnAny(asker, operation, anyOfType) ? undefined : anyOfType;
  }
  const { operation, resource } = need;
  return authorizer.allows(asker, operation, resource) ? undefined : resource.type;
}

/** The rules by which a need is met, or not, for people. */
export function rulesFor(authorizer: Authorizer, asker: Asker, need: Need): readonly string[] {
  if ("anyOf" in need) {
    const met = need.anyOf.find((each) => refusedType(authorizer, asker, each) === undefined);
    const heeded = met === undefined ? need.anyOf : [met];
    return [...new Set(heeded.flatMap((each) => rulesFor(authorizer, asker, each)))];
  }
  if ("allOf" in need) {
    const unmet = need.allOf.find((each) => refusedType(authorizer, asker, each) !== undefined);
    const heeded = unmet === undefined ? need.allOf : [unmet];
    return [...new Set(heeded.flatMap((each) => rulesFor(authorizer, asker, each)))];
  }
  const { operation } = need;
  return "anyOfType" in need
    ? [authorizer.ruleFor(asker, operation, need.anyOfType)]
    : [authorizer.ruleFor(asker, operation, need.resource.type, need.resource.name)];
}
