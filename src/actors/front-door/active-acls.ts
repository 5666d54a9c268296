// The authorizer of a front door: the one that the node's settings name, with the ACLs of the metadata. It is as
// far as the image is, and so a change of ACLs holds as soon as every worker has applied it.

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
   * Nobody can do anything, and nobody can change that: ACLs are made by clients. `knowsUsers`: clients may come as
   * others than ANONYMOUS.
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

  /** Before the image has moved: it knows what the ids stand for that are removed. */
  advance({ acls }: MetadataImage, { records }: MetadataDelta): void {
    if (this.#rules === undefined) return;
    /** Made by this very change. */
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
