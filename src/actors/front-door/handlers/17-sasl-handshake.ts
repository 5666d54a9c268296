// SaslHandshake: v0-1. The client chooses a mechanism. Who names another than there are is told which, and let go.
//
// Version notes:
// - v1: SaslAuthenticate comes next; after v0 tokens come bare (login/bare-token.ts)

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  SaslHandshakeRequest,
  SaslHandshakeResponse,
} from "../../../../protocol/src/kafka/messages/17-sasl-handshake.ts";
import { nothingNeeded } from "../access.ts";
import { handler } from "./handler.ts";

export const saslHandshake = handler({
  request: SaslHandshakeRequest,
  response: SaslHandshakeResponse,
  versions: [0, 1],
  access: nothingNeeded,

  *handle({ connection, apiVersion }, { mechanism }) {
    const { login } = connection;
    if (login === undefined) return { errorCode: ErrorCode.ILLEGAL_SASL_STATE, mechanisms: [] };
    const errorCode = login.choose(mechanism, apiVersion);
    if (errorCode === ErrorCode.UNSUPPORTED_SASL_MECHANISM) connection.endAfterAnswers();
    const isChoice = errorCode !== ErrorCode.ILLEGAL_SASL_STATE;
    return { errorCode, mechanisms: isChoice ? login.settings.mechanisms : [] };
  },
});
