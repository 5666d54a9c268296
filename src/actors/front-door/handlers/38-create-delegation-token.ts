// CreateDelegationToken: v1-3. What the client gets of it, beside the id, is made here and kept nowhere.
//
// Version notes:
// - v2: flexible
// - v3: for another user than the one who asks

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { CreateDelegationTokenRequest } from "../../../../protocol/src/kafka/messages/38-create-delegation-token.ts";
import {
  CreateDelegationTokenRequest as Request,
  CreateDelegationTokenResponse,
} from "../../../../protocol/src/kafka/messages/38-create-delegation-token.ts";
import { noNeed, onUser } from "../../../security/need.ts";
import type { Principal } from "../../../security/principal.ts";
import { textOf } from "../../../security/principal.ts";
import { answerOfController } from "../ask-controller.ts";
import { spanOf } from "../deadlines.ts";
import { mayAskForTokens } from "../login/may-ask-for-tokens.ts";
import type { RequestContext } from "../request-context.ts";
import { handler } from "./handler.ts";

const WITHIN_MS = 30_000;
const REQUESTER_FROM_VERSION = 3;
const USER = "User";

function ownerOf(request: CreateDelegationTokenRequest, { principal }: RequestContext): Principal {
  const { ownerPrincipalName: name, ownerPrincipalType: type } = request;
  return name ? { type: type ?? "", name } : principal;
}

function refused(
  errorCode: ErrorCode,
  request: CreateDelegationTokenRequest,
  context: RequestContext,
) {
  const owner = ownerOf(request, context);
  return {
    errorCode,
    principalType: owner.type,
    principalName: owner.name,
    ...(context.apiVersion >= REQUESTER_FROM_VERSION && {
      tokenRequesterPrincipalType: context.principal.type,
      tokenRequesterPrincipalName: context.principal.name,
    }),
    issueTimestampMs: -1,
    expiryTimestampMs: -1,
    maxTimestampMs: -1,
    tokenId: "",
    hmac: new Uint8Array(0),
  };
}

export const createDelegationToken = handler({
  request: Request,
  response: CreateDelegationTokenResponse,
  versions: [1, 3],
  access: ({ whole }) => [
    whole({
      needs(request, context) {
        const owner = textOf(ownerOf(request, context));
        const isOwn = owner === textOf(context.principal);
        return isOwn || !mayAskForTokens(context) ? noNeed : onUser("CREATE_TOKENS", owner);
      },
      refused,
    }),
  ],

  *handle(context, request) {
    const { desk, principal } = context;
    const { renewers, maxLifetimeMs } = request;
    if (!mayAskForTokens(context)) {
      return refused(ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED, request, context);
    }
    const isNobodys = Boolean(request.ownerPrincipalName) && !request.ownerPrincipalType;
    if (isNobodys || renewers.some(({ principalType }) => principalType !== USER)) {
      return refused(ErrorCode.INVALID_PRINCIPAL_TYPE, request, context);
    }
    if (!desk.tokens.isOpen) {
      return refused(ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED, request, context);
    }
    const wanted = {
      owner: textOf(ownerOf(request, context)),
      requester: textOf(principal),
      renewers: renewers.map(({ principalName }) => `${USER}:${principalName}`),
      lifetimeMs: spanOf(maxLifetimeMs),
    };
    const made = yield* answerOfController(desk, "createToken", wanted, WITHIN_MS);
    const { errorCode, tokenId, issuedMs, expiresMs, endsMs } = made;
    if (errorCode !== ErrorCode.NONE) return refused(errorCode, request, context);
    return {
      ...refused(errorCode, request, context),
      issueTimestampMs: issuedMs,
      expiryTimestampMs: expiresMs,
      maxTimestampMs: endsMs,
      tokenId,
      hmac: desk.tokens.codeOf(tokenId),
    };
  },
});
