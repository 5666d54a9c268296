// SaslAuthenticate: v0-2. One message of a login. A failure is told late, and is the last thing that the connection
// hears.
//
// Version notes:
// - v1: how long the session lasts (KIP-368)
// - v2: flexible

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  SaslAuthenticateRequest,
  SaslAuthenticateResponse,
} from "../../../../protocol/src/kafka/messages/36-sasl-authenticate.ts";
import { nothingNeeded } from "../access.ts";
import { takeToken } from "../login/take-token.ts";
import { handler } from "./handler.ts";

const nothing = new Uint8Array(0);

export const saslAuthenticate = handler({
  request: SaslAuthenticateRequest,
  response: SaslAuthenticateResponse,
  versions: [0, 2],
  access: nothingNeeded,

  *handle({ connection, desk }, { authBytes }) {
    const { login } = connection;
    if (login?.isUnderWay !== true) {
      return {
        errorCode: ErrorCode.ILLEGAL_SASL_STATE,
        errorMessage: "SaslAuthenticate request received after successful authentication",
        authBytes: nothing,
      };
    }
    const step = yield* takeToken(connection, login, authBytes, desk);
    if (step.is === "refused") {
      connection.endAfterAnswers();
      const errorCode = ErrorCode.SASL_AUTHENTICATION_FAILED;
      return { errorCode, errorMessage: step.tells, authBytes: nothing };
    }
    return {
      errorCode: ErrorCode.NONE,
      errorMessage: "",
      authBytes: step.bytes,
      sessionLifetimeMs: login.lifetimeMs,
    };
  },
});
