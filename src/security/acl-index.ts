// Values by the patterns of ACLs, and all those whose patterns a name comes under.

import type { Acl } from "./acl.ts";
import { PatternType, Permission, WILDCARD } from "./acl.ts";
import { Operation } from "./authorizer.ts";
import { bitsOfHost } from "./host-bits.ts";

type Pattern = Pick<Acl, "patternType" | "resourceName">;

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

  /** Adds to `found` what belongs to patterns that the name comes under. */
  collect(name: string, found: T[]): void {
    const own = this.#literal.get(name);
    if (own !== undefined) found.push(own);
    const all = name === WILDCARD ? undefined : this.#literal.get(WILDCARD);
    if (all !== undefined) found.push(all);
    this.#prefixed?.collect(name, found);
  }
}

// Values by prefix, and all those whose prefixes a text begins with. A look-up costs as much as there are
// different lengths of prefixes, however many prefixes there are.

class PrefixMap<T> {
  readonly #values = new Map<string, T>();
  /** Ascending, each once. */
  readonly #lengths: number[] = [];
  /** Prefixes of each length. */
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

  /** Adds to `found` what belongs to prefixes of the text. */
  collect(text: string, found: T[]): void {
    for (const length of this.#lengths) {
      if (length > text.length) return;
      const value = this.#values.get(text.slice(0, length));
      if (value !== undefined) found.push(value);
    }
  }
}

// What the ACLs of one principal and one pattern come to, host by host: sets of operations, by their codes as
// bits.

export const bitOf = (operation: Operation): number => 1 << Operation[operation];

const ALL = 2;
const every = ~0;
const describing = bitOf("DESCRIBE");
/** Who is allowed one of these is allowed the other, too. Nothing is denied by that. */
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

/** What is found of an asker. */
type OperationBits = { allowed: number; denied: number };

export class Grants {
  /** Most ACLs are for every host, and need nothing else. */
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

  /** Adds what is said of an address, given bit by bit. */
  addTo(found: OperationBits, address: string): void {
    if (this.#everywhere !== undefined) include(found, this.#everywhere);
    if (this.#byHost === undefined) return;
    const hosts: HostGrants[] = [];
    this.#byHost.collect(address, hosts);
    for (const each of hosts) include(found, each);
  }

  /** One that says this of the address and the operation. */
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
