// DescribeUserScramCredentials: v0. Who has credentials and of how many rounds, never their keys.

import type { ScramBook } from "../../../metadata/scram-book.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  DescribeUserScramCredentialsRequest,
  DescribeUserScramCredentialsResponse,
} from "../../../../protocol/src/kafka/messages/50-describe-user-scram-credentials.ts";
import { onCluster } from "../../../security/need.ts";
import { handler } from "./handler.ts";

export const describeUserScramCredentials = handler({
  request: DescribeUserScramCredentialsRequest,
  response: DescribeUserScramCredentialsResponse,
  versions: [0, 0],
  access: ({ whole }) => [
    whole({
      needs: () => onCluster("DESCRIBE"),
      refused: (errorCode, { users }) => {
        const why = { errorCode, errorMessage: null };
        // Kafka repeats it for each user, without the name.
        const results = (users ?? []).map(() => ({ user: "", ...why, credentialInfos: [] }));
        return { ...why, results };
      },
    }),
  ],

  *handle({ image: { scram } }, { users }) {
    // None are asked for: all are.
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

function described(scram: ScramBook, name: string) {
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
