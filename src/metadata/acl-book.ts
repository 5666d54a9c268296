// The security state in a metadata image: ACLs, SCRAM credentials and delegation tokens.

import type { AccessControlEntryRecord } from "../../protocol/src/kafka/records/metadata/18-access-control-entry-record.ts";
import type { Acl } from "../security/acl.ts";
import { textOf } from "../security/acl.ts";

export class AclBook {
  readonly #byId = new Map<string, AccessControlEntryRecord>();
  /**
   * Number of ACLs with the same content. Built on first use, because only the controller needs it.
   */
  #counts: Map<string, number> | undefined;

  get size(): number {
    return this.#byId.size;
  }

  get(id: string): Acl | undefined {
    return this.#byId.get(id);
  }

  values(): Iterable<AccessControlEntryRecord> {
    return this.#byId.values();
  }

  add(acl: AccessControlEntryRecord): void {
    this.remove(acl.id);
    this.#byId.set(acl.id, acl);
    this.#count(acl, 1);
  }

  remove(id: string): void {
    const acl = this.#byId.get(id);
    if (acl === undefined) return;
    this.#byId.delete(id);
    this.#count(acl, -1);
  }

  /** Whether an identical ACL exists. */
  has(acl: Acl): boolean {
    if (this.#counts === undefined) {
      this.#counts = new Map();
      for (const each of this.values()) this.#count(each, 1);
    }
    return this.#counts.has(textOf(acl));
  }

  #count(acl: Acl, difference: number): void {
    if (this.#counts === undefined) return;
    const text = textOf(acl);
    const count = (this.#counts.get(text) ?? 0) + difference;
    if (count === 0) this.#counts.delete(text);
    else this.#counts.set(text, count);
  }
}
