// Lookup structures for `StandardAuthorizer`: ACLs by resource pattern, then by host, as operation
// bit sets.

import type { Acl } from "./acl.ts";
import { PatternType, Permission, WILDCARD } from "./acl.ts";
import { Operation } from "./authorizer.ts";
import { bitsOfHost } from "./host-bits.ts";

type Pattern = Pick<Acl, "patternType" | "resourceName">;

/** Maps literal and prefixed resource patterns to values. */
export class PatternMap<T> {
  readonly #literal = new Map<string, T>();
  #prefixed: PrefixMap<T> | undefined;

  get isEmpty(): boolean {
    return this.#literal.size === 0 && (this.#prefixed?.size ?? 0) === 0;
  }

  get({ patternType, resourceName }: Pattern): T | undefined {
    const isPrefix = patternType === PatternType.PREFIXED;
    return (isPrefix ? this.#prefixed : this.#literal)?.get(resourceName);
  }

  set({ patternType, resourceName }: Pattern, value: T): void {
    if (patternType === PatternType.PREFIXED) {
      (this.#prefixed ??= new PrefixMap()).set(resourceName, value);
    } else this.#literal.set(resourceName, value);
  }

  delete({ patternType, resourceName }: Pattern): void {
    const isPrefix = patternType === PatternType.PREFIXED;
    (isPrefix ? this.#prefixed : this.#literal)?.delete(resourceName);
  }

  *patterns(): Generator<Pattern> {
    for (const resourceName of this.#literal.keys()) {
      yield { patternType: PatternType.LITERAL, resourceName };
    }
    for (const resourceName of this.#prefixed?.keys() ?? []) {
      yield { patternType: PatternType.PREFIXED, resourceName };
    }
  }

  /** Appends the values of all patterns that match `name` to `found`. */
  collect(name: string, found: T[]): void {
    const own = this.#literal.get(name);
    if (own !== undefined) found.push(own);
    const all = name === WILDCARD ? undefined : this.#literal.get(WILDCARD);
    if (all !== undefined) found.push(all);
    this.#prefixed?.collect(name, found);
  }
}

/**
 * Maps prefixes to values. Lookup cost depends on the number of distinct prefix lengths, and not on
 * the number of prefixes.
 */
class PrefixMap<T> {
  readonly #values = new Map<string, T>();
  /** Distinct prefix lengths in ascending order. */
  readonly #lengths: number[] = [];
  /** Number of prefixes of each length. */
  readonly #counts = new Map<number, number>();

  get size(): number {
    return this.#values.size;
  }

  get(prefix: string): T | undefined {
    return this.#values.get(prefix);
  }

  keys(): IterableIterator<string> {
    return this.#values.keys();
  }

  set(prefix: string, value: T): void {
    if (!this.#values.has(prefix)) {
      const { length } = prefix;
      const count = this.#counts.get(length) ?? 0;
      this.#counts.set(length, count + 1);
      if (count === 0) {
        const at = this.#lengths.findIndex((each) => each > length);
        this.#lengths.splice(at < 0 ? this.#lengths.length : at, 0, length);
      }
    }
    this.#values.set(prefix, value);
  }

  delete(prefix: string): void {
    if (!this.#values.delete(prefix)) return;
    const { length } = prefix;
    const count = this.#counts.get(length)! - 1;
    this.#counts.set(length, count);
    if (count > 0) return;
    this.#counts.delete(length);
    this.#lengths.splice(this.#lengths.indexOf(length), 1);
  }

  /** Appends the values of all prefixes of `text` to `found`. */
  collect(text: string, found: T[]): void {
    for (const length of this.#lengths) {
      if (length > text.length) return;
      const value = this.#values.get(text.slice(0, length));
      if (value !== undefined) found.push(value);
    }
  }
}

/** Sets of operations are bit masks, indexed by operation code. */
export const bitOf = (operation: Operation): number => 1 << Operation[operation];

const ALL = 2;
const every = ~0;
const describing = bitOf("DESCRIBE");
/** Allowing the first operation implies allowing the second. Denials imply nothing. */
const implied: ReadonlyMap<number, number> = new Map([
  [Operation.READ, describing],
  [Operation.WRITE, describing],
  [Operation.DELETE, describing],
  [Operation.ALTER, describing],
  [Operation.ALTER_CONFIGS, bitOf("DESCRIBE_CONFIGS")],
]);

/** The operations that an ACL denies or allows. */
function bitsOf({ operation, permissionType }: Pick<Acl, "operation" | "permissionType">): number {
  const own = operation === ALL ? every : 1 << operation;
  return permissionType === Permission.ALLOW ? own | (implied.get(operation) ?? 0) : own;
}

class HostGrants {
  readonly acls: Acl[] = [];
  allowed = 0;
  denied = 0;

  add(acl: Acl): void {
    this.acls.push(acl);
    this.#apply(acl);
  }

  removeAt(index: number): void {
    this.acls.splice(index, 1);
    this.allowed = 0;
    this.denied = 0;
    for (const acl of this.acls) this.#apply(acl);
  }

  #apply(acl: Acl): void {
    if (acl.permissionType === Permission.DENY) this.denied |= bitsOf(acl);
    else if (acl.permissionType === Permission.ALLOW) this.allowed |= bitsOf(acl);
  }
}

type OperationBits = { allowed: number; denied: number };

/** The ACLs of one principal and one pattern, indexed by host. */
export class Grants {
  /** ACLs for the wildcard host. Most ACLs are of this kind, and need no host lookup. */
  #everywhere: HostGrants | undefined;
  #byHost: PrefixMap<HostGrants> | undefined;

  get isEmpty(): boolean {
    return this.#everywhere === undefined && (this.#byHost?.size ?? 0) === 0;
  }

  add(acl: Acl): void {
    const grants = this.#at(acl.host) ?? this.#addHost(acl.host);
    grants.add(acl);
  }

  remove({ host, operation, permissionType }: Acl): void {
    const grants = this.#at(host);
    if (grants === undefined) return;
    const at = grants.acls.findIndex(
      (each) => each.operation === operation && each.permissionType === permissionType,
    );
    if (at >= 0) grants.removeAt(at);
    if (grants.acls.length > 0) return;
    if (host === WILDCARD) this.#everywhere = undefined;
    else this.#byHost?.delete(bitsOfHost(host));
  }

  #at(host: string): HostGrants | undefined {
    return host === WILDCARD ? this.#everywhere : this.#byHost?.get(bitsOfHost(host));
  }

  #addHost(host: string): HostGrants {
    const grants = new HostGrants();
    if (host === WILDCARD) this.#everywhere = grants;
    else (this.#byHost ??= new PrefixMap()).set(bitsOfHost(host), grants);
    return grants;
  }

  /** Adds the operations allowed and denied for an address, which is given as bits. */
  addTo(found: OperationBits, address: string): void {
    if (this.#everywhere !== undefined) include(found, this.#everywhere);
    if (this.#byHost === undefined) return;
    const hosts: HostGrants[] = [];
    this.#byHost.collect(address, hosts);
    for (const each of hosts) include(found, each);
  }

  /** Finds an ACL with this permission for the address and operation. */
  aclFor(address: string, permissionType: number, bit: number): Acl | undefined {
    const hosts = this.#everywhere === undefined ? [] : [this.#everywhere];
    this.#byHost?.collect(address, hosts);
    return hosts
      .flatMap(({ acls }) => acls)
      .find((acl) => acl.permissionType === permissionType && (bitsOf(acl) & bit) !== 0);
  }
}

function include(found: OperationBits, { allowed, denied }: OperationBits): void {
  found.allowed |= allowed;
  found.denied |= denied;
}
