// Keeps a front door's authorizer in sync with the ACLs in the metadata image. An ACL change takes
// effect once every worker has applied it.

import type { AuthorizerSettings } from "../../config/authorizer-config.ts";
import type { MetadataDelta, MetadataImage } from "../../metadata/image.ts";
import type { Authorizer } from "../../security/authorizer.ts";
import { allowEverything } from "../../security/authorizer.ts";
import { ANONYMOUS, textOf } from "../../security/principal.ts";
import { StandardAuthorizer } from "../../security/standard-authorizer.ts";

export class ActiveAcls {
  readonly #settings: AuthorizerSettings | null;
  #rules: StandardAuthorizer | undefined;

  constructor(settings: AuthorizerSettings | null) {
    this.#settings = settings;
    if (settings !== null) this.#rules = new StandardAuthorizer(settings);
  }

  get authorizer(): Authorizer {
    return this.#rules ?? allowEverything;
  }

  /**
   * Whether every client is denied everything, including creating the first ACL. `knowsUsers` is
   * true if clients can authenticate as a user other than ANONYMOUS.
   */
  locksOutAll({ acls }: MetadataImage, knowsUsers: boolean): boolean {
    if (this.#settings === null || acls.size > 0) return false;
    const { superUsers, allowEveryoneIfNoAclFound } = this.#settings;
    const canCome = knowsUsers ? superUsers.length > 0 : superUsers.includes(textOf(ANONYMOUS));
    return !allowEveryoneIfNoAclFound && !canCome;
  }

  replace({ acls }: MetadataImage): void {
    if (this.#settings === null) return;
    this.#rules = new StandardAuthorizer(this.#settings);
    for (const acl of acls.values()) this.#rules.add(acl);
  }

  /**
   * Call before advancing the image: removal records carry only an id, which is resolved in the old
   * image.
   */
  advance({ acls }: MetadataImage, { records }: MetadataDelta): void {
    if (this.#rules === undefined) return;
    /** ACLs created by this delta. */
    const made = new Map<string, Parameters<StandardAuthorizer["add"]>[0]>();
    for (const { kind, value } of records) {
      if (kind === "AccessControlEntryRecord") {
        this.#rules.add(value);
        made.set(value.id, value);
      } else if (kind === "RemoveAccessControlEntryRecord") {
        const acl = made.get(value.id) ?? acls.get(value.id);
        if (acl !== undefined) this.#rules.remove(acl);
      }
    }
  }
}
