// The ACLs of an image, by the ids that they are removed by.

import type { AccessControlEntryRecord } from "../../protocol/src/kafka/records/metadata/18-access-control-entry-record.ts";
import type { Acl } from "../security/acl.ts";
import { textOf } from "../security/acl.ts";

export class AclBook {
  readonly #byId = new Map<string, AccessControlEntryRecord>();
  /** How many say the same; made when somebody asks, which the controller alone does. */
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

  /** Whether one says just this. */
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
