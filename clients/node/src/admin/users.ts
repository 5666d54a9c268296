// Manages SCRAM credentials. Brokers receive only a salted hash, never the password.

import {
  DescribeUserScramCredentialsRequest,
  DescribeUserScramCredentialsResponse,
} from "../../../../protocol/src/kafka/messages/50-describe-user-scram-credentials.ts";
import {
  AlterUserScramCredentialsRequest,
  AlterUserScramCredentialsResponse,
} from "../../../../protocol/src/kafka/messages/51-alter-user-scram-credentials.ts";
import { saltedPassword } from "../../../../protocol/src/sasl/scram-keys.ts";
import type { ClientError } from "../client-error.ts";
import { accept, errorIn } from "./answers.ts";
import type { AdminRequests } from "./requests.ts";

const describeApi = {
  request: DescribeUserScramCredentialsRequest,
  response: DescribeUserScramCredentialsResponse,
};
const alterApi = {
  request: AlterUserScramCredentialsRequest,
  response: AlterUserScramCredentialsResponse,
};

const codes = { "SCRAM-SHA-256": 1, "SCRAM-SHA-512": 2 } as const;
export type ScramMechanism = keyof typeof codes;
const hashes = { "SCRAM-SHA-256": "sha256", "SCRAM-SHA-512": "sha512" } as const;

/** A user's SCRAM credentials. */
export type ScramUser = {
  /** Username. */
  readonly user: string;
  /** One entry for each mechanism that the user has a password for. */
  readonly credentials: readonly {
    readonly mechanism: ScramMechanism;
    readonly iterations: number;
  }[];
  /** Error for this user, or null on success. */
  readonly error: ClientError | null;
};

/** Null selects all users. */
export async function describeScramUsers(
  requests: AdminRequests,
  users: readonly string[] | null = null,
): Promise<ScramUser[]> {
  // An empty list means all users too. Apache Kafka 4.4 never responds if it denies a null list.
  const body = { users: (users ?? []).map((name) => ({ name })) };
  const answer = accept(await requests.any(describeApi, body, { mayRepeat: true }));
  return answer.results.map((result) => ({
    user: result.user,
    credentials: result.credentialInfos.map(({ mechanism, iterations }) => ({
      mechanism: mechanism === codes["SCRAM-SHA-256"] ? "SCRAM-SHA-256" : "SCRAM-SHA-512",
      iterations,
    })),
    error: errorIn(result, result.user),
  }));
}

/** A SCRAM credential to create or replace. */
export type ScramUpsertion = {
  /** Username. */
  readonly user: string;
  /** `SCRAM-SHA-256` or `SCRAM-SHA-512`. */
  readonly mechanism: ScramMechanism;
  /** Password. It's hashed locally and never sent. */
  readonly password: string;
  /** Number of hash iterations, at least 4,096. */
  readonly iterations: number;
  /** At least 16 random bytes. */
  readonly salt: Uint8Array;
};
/** A SCRAM credential to delete. */
export type ScramDeletion = { readonly user: string; readonly mechanism: ScramMechanism };

export async function alterScramUsers(
  requests: AdminRequests,
  change: {
    readonly upsertions?: readonly ScramUpsertion[];
    readonly deletions?: readonly ScramDeletion[];
  },
): Promise<{ readonly user: string; readonly error: ClientError | null }[]> {
  const { upsertions = [], deletions = [] } = change;
  const body = {
    deletions: deletions.map(({ user, mechanism }) => ({
      name: user,
      mechanism: codes[mechanism],
    })),
    upsertions: upsertions.map(({ user, mechanism, password, iterations, salt }) => ({
      name: user,
      mechanism: codes[mechanism],
      ...{ iterations, salt },
      saltedPassword: saltedPassword(hashes[mechanism], password, salt, iterations),
    })),
  };
  const answer = await requests.controller(alterApi, body, ({ results }) =>
    results.map(({ errorCode }) => errorCode),
  );
  return answer.results.map((each) => ({ user: each.user, error: errorIn(each, each.user) }));
}
