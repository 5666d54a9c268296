// The security state in a metadata image: ACLs, SCRAM credentials and delegation tokens.

import type { DelegationTokenRecord } from "../../protocol/src/kafka/records/metadata/10-delegation-token-record.ts";
import type { UserScramCredentialRecord } from "../../protocol/src/kafka/records/metadata/11-user-scram-credential-record.ts";
import type { AccessControlEntryRecord } from "../../protocol/src/kafka/records/metadata/18-access-control-entry-record.ts";
import type { Acl } from "../security/acl.ts";
import { textOf } from "../security/acl.ts";

export class AclImage {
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

// SCRAM credentials. Each user has at most one per mechanism.

/** Kafka's `ScramMechanism` codes, as used in requests and records. */
export const ScramCode = { "SCRAM-SHA-256": 1, "SCRAM-SHA-512": 2 } as const;

export class ScramImage {
  readonly #users = new Map<string, Map<number, UserScramCredentialRecord>>();

  /** In creation order, which is the same on every node. */
  *values(): Iterable<UserScramCredentialRecord> {
    for (const credentials of this.#users.values()) yield* credentials.values();
  }

  names(): readonly string[] {
    return [...this.#users.keys()];
  }

  /** All of a user's credentials. Empty for an unknown user. */
  of(name: string): readonly UserScramCredentialRecord[] {
    return [...(this.#users.get(name)?.values() ?? [])];
  }

  get(name: string, mechanism: number): UserScramCredentialRecord | undefined {
    return this.#users.get(name)?.get(mechanism);
  }

  /** An arbitrary credential for the mechanism. Stays the same until it's removed. */
  first(mechanism: number): UserScramCredentialRecord | undefined {
    for (const credential of this.values()) {
      if (credential.mechanism === mechanism) return credential;
    }
    return undefined;
  }

  set(credential: UserScramCredentialRecord): void {
    const { name, mechanism } = credential;
    const credentials = this.#users.get(name) ?? new Map<number, UserScramCredentialRecord>();
    credentials.set(mechanism, credential);
    this.#users.set(name, credentials);
  }

  remove(name: string, mechanism: number): void {
    const credentials = this.#users.get(name);
    credentials?.delete(mechanism);
    if (credentials?.size === 0) this.#users.delete(name);
  }
}

// Delegation tokens (KIP-48). The HMAC that clients present isn't stored. Each node derives it from
// the token id and the secret key in its settings.

export type Token = DelegationTokenRecord;

export class TokenImage {
  readonly #byId = new Map<string, Token>();

  get(tokenId: string): Token | undefined {
    return this.#byId.get(tokenId);
  }

  values(): Iterable<Token> {
    return this.#byId.values();
  }

  set(token: Token): void {
    this.#byId.set(token.tokenId, token);
  }

  remove(tokenId: string): void {
    this.#byId.delete(tokenId);
  }
}

/** The time after which the token can no longer be used to log in. */
export function endOf({ maxTimestamp, expirationTimestamp }: Token): number {
  return Math.min(maxTimestamp, expirationTimestamp);
}
