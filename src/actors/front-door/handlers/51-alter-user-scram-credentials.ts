// AlterUserScramCredentials: v0. What the client has made of a password goes no further than this: the metadata has
// keys that nobody can log in with.

import { base64Of } from "../../../../protocol/src/base/base64.ts";
import {
  AlterUserScramCredentialsRequest,
  AlterUserScramCredentialsResponse,
} from "../../../../protocol/src/kafka/messages/51-alter-user-scram-credentials.ts";
import { onCluster } from "../../../security/need.ts";
import { credentialOf } from "../../../../protocol/src/sasl/scram-keys.ts";
import { answerOfController } from "../ask-controller.ts";
import { handler } from "./handler.ts";

const WITHIN_MS = 30_000;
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

  *handle({ desk }, { deletions, upsertions }) {
    const change = {
      deletions: deletions.map(({ name, mechanism }) => ({ name, mechanism })),
      upsertions: upsertions.map(({ name, mechanism, iterations, salt, saltedPassword }) => {
        const given = { name, mechanism, iterations, salt: base64Of(salt) };
        // Anybody could log in with keys that are made of nothing: the controller refuses to have none.
        if (saltedPassword.length === 0) return { ...given, storedKey: "", serverKey: "" };
        const hash = mechanism === SHA_512 ? "sha512" : "sha256";
        const { storedKey, serverKey } = credentialOf(hash, saltedPassword, salt, iterations);
        return { ...given, storedKey: base64Of(storedKey), serverKey: base64Of(serverKey) };
      }),
    };
    const { results } = yield* answerOfController(desk, "alterScramUsers", change, WITHIN_MS);
    return {
      results: results.map(({ user, errorCode, errorMessage }) => ({
        user,
        errorCode,
        errorMessage,
      })),
    };
  },
});
