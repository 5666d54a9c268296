// Handlers that describe and alter SCRAM credentials. Descriptions include mechanisms and iteration
// counts, but never keys.

import { base64Of } from "../../../../protocol/src/base/base64.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  DescribeUserScramCredentialsRequest,
  DescribeUserScramCredentialsResponse,
} from "../../../../protocol/src/kafka/messages/50-describe-user-scram-credentials.ts";
import {
  AlterUserScramCredentialsRequest,
  AlterUserScramCredentialsResponse,
} from "../../../../protocol/src/kafka/messages/51-alter-user-scram-credentials.ts";
import { credentialOf } from "../../../../protocol/src/sasl/scram-keys.ts";
import type { ScramImage } from "../../../metadata/security-images.ts";
import { onCluster } from "../../../security/authorizer.ts";
import { askControllerOrRefuse } from "../ask-controller.ts";
import { handler } from "./handler.ts";

// ------------------------------------------------------------ DescribeUserScramCredentials

export const describeUserScramCredentials = handler({
  request: DescribeUserScramCredentialsRequest,
  response: DescribeUserScramCredentialsResponse,
  versions: [0, 0],
  access: ({ whole }) => [
    whole({
      needs: () => onCluster("DESCRIBE"),
      refused: (errorCode, { users }) => {
        const why = { errorCode, errorMessage: null };
        // Kafka repeats the error for each user, without the name.
        const results = (users ?? []).map(() => ({ user: "", ...why, credentialInfos: [] }));
        return { ...why, results };
      },
    }),
  ],

  *handle({ image: { scram } }, { users }) {
    // An empty list means all users.
    const asked = (users ?? []).map(({ name }) => name);
    const names = asked.length === 0 ? scram.names() : [...new Set(asked)];
    const results = names.map((name) => {
      const isNamedTwice = asked.indexOf(name) !== asked.lastIndexOf(name);
      return isNamedTwice
        ? withoutCredentials(name, ErrorCode.DUPLICATE_RESOURCE, namedTwice + name)
        : described(scram, name);
    });
    return { errorCode: ErrorCode.NONE, errorMessage: "", results };
  },
});

const namedTwice =
  "Cannot describe SCRAM credentials for the same user twice in a single request: ";
const notThere = "Attempt to describe a user credential that does not exist: ";

function described(scram: ScramImage, name: string) {
  const credentialInfos = scram
    .of(name)
    .map(({ mechanism, iterations }) => ({ mechanism, iterations }));
  if (credentialInfos.length === 0) {
    return withoutCredentials(name, ErrorCode.RESOURCE_NOT_FOUND, notThere + name);
  }
  return { user: name, errorCode: ErrorCode.NONE, errorMessage: "", credentialInfos };
}

function withoutCredentials(user: string, errorCode: ErrorCode, errorMessage: string) {
  return { user, errorCode, errorMessage, credentialInfos: [] };
}

// ------------------------------------------------------------ AlterUserScramCredentials
//
// The salted password never leaves this handler. The metadata only stores keys derived from it,
// which aren't enough to log in.

const TIMEOUT_MS = 30_000;
const SHA_512 = 2;

export const alterUserScramCredentials = handler({
  request: AlterUserScramCredentialsRequest,
  response: AlterUserScramCredentialsResponse,
  versions: [0, 0],
  access: ({ whole }) => [
    whole({
      needs: () => onCluster("ALTER"),
      refused: (errorCode, { deletions, upsertions }) => {
        const users = new Set([...deletions, ...upsertions].map(({ name }) => name));
        return { results: [...users].map((user) => ({ user, errorCode, errorMessage: null })) };
      },
    }),
  ],

  *handle({ services }, { deletions, upsertions }) {
    const change = {
      deletions: deletions.map(({ name, mechanism }) => ({ name, mechanism })),
      upsertions: upsertions.map(({ name, mechanism, iterations, salt, saltedPassword }) => {
        const given = { name, mechanism, iterations, salt: base64Of(salt) };
        // Keys derived from an empty password would let any client log in. Send none, which the
        // controller rejects.
        if (saltedPassword.length === 0) return { ...given, storedKey: "", serverKey: "" };
        const hash = mechanism === SHA_512 ? "sha512" : "sha256";
        const { storedKey, serverKey } = credentialOf(hash, saltedPassword, salt, iterations);
        return { ...given, storedKey: base64Of(storedKey), serverKey: base64Of(serverKey) };
      }),
    };
    const { results } = yield* askControllerOrRefuse(
      services,
      "alterScramUsers",
      change,
      TIMEOUT_MS,
    );
    return {
      results: results.map(({ user, errorCode, errorMessage }) => ({
        user,
        errorCode,
        errorMessage,
      })),
    };
  },
});
