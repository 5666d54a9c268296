// What the ACLs of one principal and one pattern come to, host by host: sets of operations, by their codes as
// bits.

import type { Acl } from "./acl.ts";
import { Permission, WILDCARD } from "./acl.ts";
import { Operation } from "./authorizer.ts";
import { bitsOfHost } from "./host-bits.ts";
import { PrefixMap } from "./prefix-map.ts";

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

class OfHost {
  readonly acls: Acl[] = [];
  allowed = 0;
  denied = 0;

  add(acl: Acl): void {
    this.acls.push(acl);
    this.#heed(acl);
  }

  removeAt(index: number): void {
    this.acls.splice(index, 1);
    this.allowed = 0;
    this.denied = 0;
    for (const acl of this.acls) this.#heed(acl);
  }

  #heed(acl: Acl): void {
    if (acl.permissionType === Permission.DENY) this.denied |= bitsOf(acl);
    else if (acl.permissionType === Permission.ALLOW) this.allowed |= bitsOf(acl);
  }
}

/** What is found of an asker. */
export type Found = { allowed: number; denied: number };

export class Grants {
  /** Most ACLs are for every host, and need nothing else. */
  #everywhere: OfHost | undefined;
  #byHost: PrefixMap<OfHost> | undefined;

  get isEmpty(): boolean {
    return this.#everywhere === undefined && (this.#byHost?.size ?? 0) === 0;
  }

  add(acl: Acl): void {
    const ofHost = this.#at(acl.host) ?? this.#begin(acl.host);
    ofHost.add(acl);
  }

  remove({ host, operation, permissionType }: Acl): void {
    const ofHost = this.#at(host);
    if (ofHost === undefined) return;
    const at = ofHost.acls.findIndex(
      (each) => each.operation === operation && each.permissionType === permissionType,
    );
    if (at >= 0) ofHost.removeAt(at);
    if (ofHost.acls.length > 0) return;
    if (host === WILDCARD) this.#everywhere = undefined;
    else this.#byHost?.delete(bitsOfHost(host));
  }

  #at(host: string): OfHost | undefined {
    return host === WILDCARD ? this.#everywhere : this.#byHost?.get(bitsOfHost(host));
  }

  #begin(host: string): OfHost {
    const ofHost = new OfHost();
    if (host === WILDCARD) this.#everywhere = ofHost;
    else (this.#byHost ??= new PrefixMap()).set(bitsOfHost(host), ofHost);
    return ofHost;
  }

  /** Adds what is said of an address, given bit by bit. */
  addTo(found: Found, address: string): void {
    if (this.#everywhere !== undefined) include(found, this.#everywhere);
    if (this.#byHost === undefined) return;
    const hosts: OfHost[] = [];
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

function include(found: Found, { allowed, denied }: Found): void {
  found.allowed |= allowed;
  found.denied |= denied;
}
