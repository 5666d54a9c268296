// RenewDelegationToken and ExpireDelegationToken: what the client shows is found among the tokens of the metadata, and the
// controller is asked by its id.

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { Routine } from "../../../runtime/routine.ts";
import { textOf } from "../../../security/principal.ts";
import { answerOfController } from "../ask-controller.ts";
import { spanOf } from "../deadlines.ts";
import type { RequestContext } from "../request-context.ts";
import { mayAskForTokens } from "./may-ask-for-tokens.ts";

const WITHIN_MS = 30_000;

type Changed = { readonly errorCode: ErrorCode; readonly expiryTimestampMs: number };

/** Kafka's word for no time is its brokers' own; its controller leaves the field as it is. */
const notAllowed: Changed = {
  errorCode: ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED,
  expiryTimestampMs: -1,
};
const refused = (errorCode: ErrorCode): Changed => ({ errorCode, expiryTimestampMs: 0 });

export function* changeToken(
  context: RequestContext,
  how: "renewToken" | "expireToken",
  code: Uint8Array,
  periodMs: number,
): Routine<Changed> {
  const { desk, principal } = context;
  if (!mayAskForTokens(context)) return notAllowed;
  if (!desk.tokens.isOpen) return refused(ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED);
  const tokenId = desk.tokens.find(code)?.tokenId;
  if (tokenId === undefined) return refused(ErrorCode.DELEGATION_TOKEN_NOT_FOUND);
  const change = { tokenId, by: textOf(principal), periodMs: spanOf(periodMs) };
  const { errorCode, expiresMs } = yield* answerOfController(desk, how, change, WITHIN_MS);
  return { errorCode, expiryTimestampMs: expiresMs };
}
