// SCRAM credentials. Each user has at most one per mechanism.

import type { UserScramCredentialRecord } from "../../protocol/src/kafka/records/metadata/11-user-scram-credential-record.ts";

/** Kafka's `ScramMechanism` codes, as used in requests and records. */
export const ScramCode = { "SCRAM-SHA-256": 1, "SCRAM-SHA-512": 2 } as const;

export class ScramBook {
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
