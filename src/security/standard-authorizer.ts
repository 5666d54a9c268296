// An ACL authorizer that behaves like Kafka's `StandardAuthorizer`. Super users can do anything,
// and DENY overrides ALLOW. Everything else is denied, unless the resource has no ACLs and
// `allow.everyone.if.no.acl.found` is set. ACLs are indexed by principal and name, so decisions
// don't slow down as ACLs are added.

import type { AuthorizerSettings } from "../config/authorizer-config.ts";
import type { Acl } from "./acl.ts";
import { PatternType, Permission, ResourceTypeCode, sentenceOf } from "./acl.ts";
import { bitOf, Grants, PatternMap } from "./acl-index.ts";
import type { Requester, Authorizer, Operation, Resource, ResourceType } from "./authorizer.ts";
import { BoundedMemo } from "./bounded-memo.ts";
import { bitsOfAddress } from "./host-bits.ts";
import { textOf } from "./principal.ts";

const EVERYBODY = "User:*";
/** Kafka's placeholder for a resource without ACLs (`Authorizer.authorizeByResourceType`). */
const UNRULED = "hardcode";
const MEMO_ENTRIES_MAX = 10_000;

type ByType<T> = Map<number, PatternMap<T>>;

export class StandardAuthorizer implements Authorizer {
  readonly allowsEverything = false;
  readonly #superUsers: ReadonlySet<string>;
  readonly #allowsUnruled: boolean;
  readonly #byPrincipal = new Map<string, ByType<Grants>>();
  /** Number of ACLs per pattern, across all principals. */
  readonly #counts: ByType<number> = new Map();
  readonly #addresses = new BoundedMemo(MEMO_ENTRIES_MAX);
  readonly #anywhere = new BoundedMemo(MEMO_ENTRIES_MAX);

  constructor({ superUsers, allowEveryoneIfNoAclFound }: AuthorizerSettings) {
    this.#superUsers = new Set(superUsers);
    this.#allowsUnruled = allowEveryoneIfNoAclFound;
  }

  // ------------------------------------------------------------ ACLs

  add(acl: Acl): void {
    const { principal, resourceType } = acl;
    const ofPrincipal = ensured(this.#byPrincipal, principal, () => new Map());
    const patterns = ensured(ofPrincipal, resourceType, () => new PatternMap<Grants>());
    let grants = patterns.get(acl);
    if (grants === undefined) patterns.set(acl, (grants = new Grants()));
    grants.add(acl);
    this.#count(acl, 1);
  }

  remove(acl: Acl): void {
    const ofPrincipal = this.#byPrincipal.get(acl.principal);
    const patterns = ofPrincipal?.get(acl.resourceType);
    const grants = patterns?.get(acl);
    if (ofPrincipal === undefined || patterns === undefined || grants === undefined) return;
    grants.remove(acl);
    this.#count(acl, -1);
    if (!grants.isEmpty) return;
    patterns.delete(acl);
    if (patterns.isEmpty) ofPrincipal.delete(acl.resourceType);
    if (ofPrincipal.size === 0) this.#byPrincipal.delete(acl.principal);
  }

  #count(acl: Acl, difference: number): void {
    this.#anywhere.clear();
    const counts = ensured(this.#counts, acl.resourceType, () => new PatternMap<number>());
    const count = (counts.get(acl) ?? 0) + difference;
    if (count === 0) counts.delete(acl);
    else counts.set(acl, count);
  }

  // ------------------------------------------------------------ decisions

  allows(requester: Requester, operation: Operation, { type, name }: Resource): boolean {
    const principal = textOf(requester.principal);
    if (this.#superUsers.has(principal)) return true;
    const address = this.#addresses.get(requester.clientAddress, bitsOfAddress);
    return this.#decide(principal, address, bitOf(operation), ResourceTypeCode[type], name);
  }

  #decide(principal: string, address: string, bit: number, type: number, name: string): boolean {
    const found = { allowed: 0, denied: 0 };
    for (const each of this.#grantsFor(principal, type, name)) each.addTo(found, address);
    if ((found.denied & bit) !== 0) return false;
    return (found.allowed & bit) !== 0 || (this.#allowsUnruled && !this.#isRuled(type, name));
  }

  #grantsFor(principal: string, type: number, name: string): readonly Grants[] {
    const grants: Grants[] = [];
    this.#byPrincipal.get(principal)?.get(type)?.collect(name, grants);
    if (principal !== EVERYBODY) this.#byPrincipal.get(EVERYBODY)?.get(type)?.collect(name, grants);
    return grants;
  }

  #isRuled(type: number, name: string): boolean {
    const counts: number[] = [];
    this.#counts.get(type)?.collect(name, counts);
    return counts.length > 0;
  }

  allowsOnAny(requester: Requester, operation: Operation, type: ResourceType): boolean {
    if (this.allows(requester, operation, { type, name: UNRULED })) return true;
    return this.#allowedName(requester, operation, type) !== "";
  }

  /** The name of some resource on which an ACL allows the operation, or "" if there isn't one. */
  #allowedName({ principal, clientAddress }: Requester, operation: Operation, type: ResourceType) {
    const user = textOf(principal);
    const key = JSON.stringify([user, clientAddress, operation, type]);
    return this.#anywhere.get(key, () => {
      const code = ResourceTypeCode[type];
      const address = bitsOfAddress(clientAddress);
      for (const each of [user, EVERYBODY]) {
        for (const pattern of this.#byPrincipal.get(each)?.get(code)?.patterns() ?? []) {
          const name = nameUnder(pattern);
          if (this.#decide(user, address, bitOf(operation), code, name)) return name;
        }
      }
      return "";
    });
  }

  ruleFor(requester: Requester, operation: Operation, type: ResourceType, name?: string): string {
    const user = textOf(requester.principal);
    if (this.#superUsers.has(user)) return "super user";
    const isUnruled =
      name === undefined && this.allows(requester, operation, { type, name: UNRULED });
    const about = name ?? (isUnruled ? UNRULED : this.#allowedName(requester, operation, type));
    const grants = this.#grantsFor(user, ResourceTypeCode[type], about);
    const address = bitsOfAddress(requester.clientAddress);
    for (const permission of [Permission.DENY, Permission.ALLOW]) {
      for (const each of grants) {
        const acl = each.aclFor(address, permission, bitOf(operation));
        if (acl !== undefined) return sentenceOf(acl);
      }
    }
    const isOpen = this.#allowsUnruled && !this.#isRuled(ResourceTypeCode[type], about);
    return isOpen ? "allow.everyone.if.no.acl.found" : "no ACL allows it";
  }
}

/** A name that matches the pattern but no longer pattern. */
function nameUnder({ patternType, resourceName }: Pick<Acl, "patternType" | "resourceName">) {
  return patternType === PatternType.PREFIXED ? `${resourceName}\0` : resourceName;
}

function ensured<K, V>(map: Map<K, V>, key: K, create: () => V): V {
  let value = map.get(key);
  if (value === undefined) map.set(key, (value = create()));
  return value;
}
