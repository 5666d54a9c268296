// Handlers that create, renew, expire and describe delegation tokens (KIP-48). A token's HMAC is
// derived from its id on demand, and is never written to the metadata.
//
// Versions:
// - v2: flexible
// - v3: tokens for another user; the response includes the requester (Create and Describe)

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { CreateDelegationTokenRequest } from "../../../../protocol/src/kafka/messages/38-create-delegation-token.ts";
import {
  CreateDelegationTokenRequest as Request,
  CreateDelegationTokenResponse,
} from "../../../../protocol/src/kafka/messages/38-create-delegation-token.ts";
import {
  RenewDelegationTokenRequest,
  RenewDelegationTokenResponse,
} from "../../../../protocol/src/kafka/messages/39-renew-delegation-token.ts";
import {
  ExpireDelegationTokenRequest,
  ExpireDelegationTokenResponse,
} from "../../../../protocol/src/kafka/messages/40-expire-delegation-token.ts";
import {
  DescribeDelegationTokenRequest,
  DescribeDelegationTokenResponse,
} from "../../../../protocol/src/kafka/messages/41-describe-delegation-token.ts";
import type { Token } from "../../../metadata/security-images.ts";
import type { Routine } from "../../../runtime/routine.ts";
import { anyOf, noNeed, onToken, onUser } from "../../../security/authorizer.ts";
import type { Principal } from "../../../security/principal.ts";
import { ANONYMOUS, principalIn, textOf } from "../../../security/principal.ts";
import { nothingNeeded } from "../access.ts";
import { askControllerOrRefuse, spanOf } from "../ask-controller.ts";
import type { RequestContext } from "../request-context.ts";
import { handler } from "./handler.ts";

const TIMEOUT_MS = 30_000;
const REQUESTER_FROM_VERSION = 3;
const USER = "User";

// ------------------------------------------------------------ CreateDelegationToken

function ownerOf(request: CreateDelegationTokenRequest, { principal }: RequestContext): Principal {
  const { ownerPrincipalName: name, ownerPrincipalType: type } = request;
  return name ? { type: type ?? "", name } : principal;
}

function emptyToken(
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
      refused: emptyToken,
    }),
  ],

  *handle(context, request) {
    const { services, principal } = context;
    const { renewers, maxLifetimeMs } = request;
    if (!mayAskForTokens(context)) {
      return emptyToken(ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED, request, context);
    }
    const lacksOwnerType = Boolean(request.ownerPrincipalName) && !request.ownerPrincipalType;
    if (lacksOwnerType || renewers.some(({ principalType }) => principalType !== USER)) {
      return emptyToken(ErrorCode.INVALID_PRINCIPAL_TYPE, request, context);
    }
    if (!services.tokens.isOpen) {
      return emptyToken(ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED, request, context);
    }
    const wanted = {
      owner: textOf(ownerOf(request, context)),
      requester: textOf(principal),
      renewers: renewers.map(({ principalName }) => `${USER}:${principalName}`),
      lifetimeMs: spanOf(maxLifetimeMs),
    };
    const made = yield* askControllerOrRefuse(services, "createToken", wanted, TIMEOUT_MS);
    const { errorCode, tokenId, issuedMs, expiresMs, endsMs } = made;
    if (errorCode !== ErrorCode.NONE) return emptyToken(errorCode, request, context);
    return {
      ...emptyToken(errorCode, request, context),
      issueTimestampMs: issuedMs,
      expiryTimestampMs: expiresMs,
      maxTimestampMs: endsMs,
      tokenId,
      hmac: services.tokens.codeOf(tokenId),
    };
  },
});

// ----------------------------------------------------- RenewDelegationToken, ExpireDelegationToken

export const renewDelegationToken = handler({
  request: RenewDelegationTokenRequest,
  response: RenewDelegationTokenResponse,
  versions: [1, 2],
  // The controller checks that the caller is the owner or is named in the token.
  access: nothingNeeded,
  handle: (context, { hmac, renewPeriodMs }) =>
    changeToken(context, "renewToken", hmac, renewPeriodMs),
});

export const expireDelegationToken = handler({
  request: ExpireDelegationTokenRequest,
  response: ExpireDelegationTokenResponse,
  versions: [1, 2],
  // The controller checks that the caller is the owner or is named in the token.
  access: nothingNeeded,
  handle: (context, { hmac, expiryTimePeriodMs }) =>
    changeToken(context, "expireToken", hmac, expiryTimePeriodMs),
});

type TokenChange = { readonly errorCode: ErrorCode; readonly expiryTimestampMs: number };

/**
 * Kafka's brokers return an expiry of -1 with an error, but its controller leaves the field at 0.
 */
const notAllowed: TokenChange = {
  errorCode: ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED,
  expiryTimestampMs: -1,
};
const failedChange = (errorCode: ErrorCode): TokenChange => ({ errorCode, expiryTimestampMs: 0 });

/** Finds the token by its HMAC, and forwards the change to the controller by token id. */
function* changeToken(
  context: RequestContext,
  how: "renewToken" | "expireToken",
  code: Uint8Array,
  periodMs: number,
): Routine<TokenChange> {
  const { services, principal } = context;
  if (!mayAskForTokens(context)) return notAllowed;
  if (!services.tokens.isOpen) return failedChange(ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED);
  const tokenId = services.tokens.find(code)?.tokenId;
  if (tokenId === undefined) return failedChange(ErrorCode.DELEGATION_TOKEN_NOT_FOUND);
  const change = { tokenId, by: textOf(principal), periodMs: spanOf(periodMs) };
  const { errorCode, expiresMs } = yield* askControllerOrRefuse(services, how, change, TIMEOUT_MS);
  return { errorCode, expiryTimestampMs: expiresMs };
}

// ------------------------------------------------------------ DescribeDelegationToken
//
// Returns the tokens that name the client or that it may describe. A null owner list means all
// owners, and an empty list means none.

type Party = { readonly principalType: string; readonly principalName: string };

const textOfParty = ({ principalType: type, principalName: name }: Party): string =>
  textOf({ type, name });

function partyOf(principal: string): Party {
  const { type, name } = principalIn(principal);
  return { principalType: type, principalName: name };
}

const partiesOf = ({ owner, requester, renewers }: Token): readonly string[] => [
  owner,
  requester,
  ...renewers,
];

export const describeDelegationToken = handler({
  request: DescribeDelegationTokenRequest,
  response: DescribeDelegationTokenResponse,
  versions: [1, 3],
  access: ({ shown }) => [
    shown({
      in: "tokens",
      needs(token, { principal, image }) {
        const known = image.tokens.get(token.tokenId);
        if (known !== undefined && partiesOf(known).includes(textOf(principal))) return noNeed;
        const owner = textOfParty(token);
        return anyOf(onToken("DESCRIBE", token.tokenId), onUser("DESCRIBE_TOKENS", owner));
      },
    }),
  ],

  *handle(context, { owners }) {
    const { services, image } = context;
    if (!mayAskForTokens(context)) {
      return { errorCode: ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED, tokens: [] };
    }
    if (!services.tokens.isOpen) {
      return { errorCode: ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED, tokens: [] };
    }
    const asked = owners?.map(textOfParty);
    const tokens = [...image.tokens.values()]
      .filter((token) => asked === undefined || asked.some((one) => partiesOf(token).includes(one)))
      .map((token) => {
        const { type, name } = principalIn(token.requester);
        return {
          ...partyOf(token.owner),
          ...(context.apiVersion >= REQUESTER_FROM_VERSION && {
            tokenRequesterPrincipalType: type,
            tokenRequesterPrincipalName: name,
          }),
          issueTimestamp: token.issueTimestamp,
          expiryTimestamp: token.expirationTimestamp,
          maxTimestamp: token.maxTimestamp,
          tokenId: token.tokenId,
          hmac: services.tokens.codeOf(token.tokenId),
          renewers: token.renewers.map(partyOf),
        };
      });
    return { errorCode: ErrorCode.NONE, tokens };
  },
});

/**
 * Token requests require an authenticated client that didn't log in with a token
 * (`KafkaApis.allowTokenRequests`).
 */
function mayAskForTokens({ principal }: { readonly principal: Principal }): boolean {
  return principal !== ANONYMOUS && principal.isByToken !== true;
}
