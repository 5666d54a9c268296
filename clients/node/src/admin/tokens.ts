// Delegation tokens (KIP-48): temporary credentials that a user can pass on.

import {
  CreateDelegationTokenRequest,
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
import { accept } from "./answers.ts";
import type { AdminRequests } from "./requests.ts";

const createApi = {
  request: CreateDelegationTokenRequest,
  response: CreateDelegationTokenResponse,
};
const renewApi = { request: RenewDelegationTokenRequest, response: RenewDelegationTokenResponse };
const expireApi = {
  request: ExpireDelegationTokenRequest,
  response: ExpireDelegationTokenResponse,
};
const describeApi = {
  request: DescribeDelegationTokenRequest,
  response: DescribeDelegationTokenResponse,
};

const codesOf = ({ errorCode }: { readonly errorCode: number }): readonly number[] => [errorCode];

/** A principal such as `User:alice`. */
type Principal = string;

/** Temporary credentials that act on behalf of a user. */
export type DelegationToken = {
  /** Token id, used as the SCRAM username. */
  readonly tokenId: string;
  /** The token's secret. Encoded in base64, it's the SCRAM password. */
  readonly hmac: Uint8Array;
  /** Principal that the token authenticates as, such as `User:alice`. */
  readonly owner: Principal;
  /** Principal that created the token. */
  readonly requester: Principal;
  /** Principals that may renew the token, besides its owner. */
  readonly renewers: readonly Principal[];
  /** Creation time in milliseconds since 1970. */
  readonly issuedMs: number;
  /** Expiry time unless renewed, in milliseconds since 1970. */
  readonly expiresMs: number;
  /** Time after which the token can't be renewed, in milliseconds since 1970. */
  readonly endsMs: number;
};

/** Options for `createDelegationToken`. */
export type NewToken = {
  /** Principal that the token authenticates as. Default: the caller. */
  readonly owner?: Principal;
  /** Principals that may renew the token, besides its owner. Default: none. */
  readonly renewers?: readonly Principal[];
  /** Maximum lifetime in milliseconds. Default: the longest that the cluster allows. */
  readonly lifetimeMs?: number;
};

function principalOf(text: Principal) {
  const colon = text.indexOf(":");
  if (colon < 1) throw new TypeError(`"${text}" is not a principal: write User:${text}`);
  return { principalType: text.slice(0, colon), principalName: text.slice(colon + 1) };
}

function textOf(type: string, name: string): Principal {
  return `${type}:${name}`;
}

const OWNER_FROM = 3;

export async function createToken(
  requests: AdminRequests,
  { owner, renewers = [], lifetimeMs = -1 }: NewToken = {},
): Promise<DelegationToken> {
  const named = owner === undefined ? undefined : principalOf(owner);
  const body = (version: number) => ({
    renewers: renewers.map(principalOf),
    maxLifetimeMs: lifetimeMs,
    // Always send an explicit owner, so that the request fails on an older broker instead of
    // ignoring it.
    ...(version >= OWNER_FROM || named !== undefined
      ? {
          ownerPrincipalType: named?.principalType ?? null,
          ownerPrincipalName: named?.principalName ?? null,
        }
      : {}),
  });
  const reply = accept(await requests.controller(createApi, body, codesOf));
  return {
    tokenId: reply.tokenId,
    hmac: reply.hmac,
    owner: textOf(reply.principalType, reply.principalName),
    requester: textOf(reply.tokenRequesterPrincipalType, reply.tokenRequesterPrincipalName),
    renewers,
    issuedMs: reply.issueTimestampMs,
    expiresMs: reply.expiryTimestampMs,
    endsMs: reply.maxTimestampMs,
  };
}

/** Returns the new expiry time. */
export async function renewToken(
  requests: AdminRequests,
  hmac: Uint8Array,
  forMs = -1,
): Promise<number> {
  const body = { hmac, renewPeriodMs: forMs };
  return accept(await requests.controller(renewApi, body, codesOf)).expiryTimestampMs;
}

/** Expires the token immediately unless `inMs` is set. */
export async function expireToken(
  requests: AdminRequests,
  hmac: Uint8Array,
  inMs = -1,
): Promise<number> {
  const body = { hmac, expiryTimePeriodMs: inMs };
  return accept(await requests.controller(expireApi, body, codesOf)).expiryTimestampMs;
}

/** Null selects all owners. */
export async function describeTokens(
  requests: AdminRequests,
  owners: readonly Principal[] | null = null,
): Promise<DelegationToken[]> {
  const body = { owners: owners?.map(principalOf) ?? null };
  const answer = accept(await requests.any(describeApi, body, { mayRepeat: true }));
  return answer.tokens.map((token) => ({
    tokenId: token.tokenId,
    hmac: token.hmac,
    owner: textOf(token.principalType, token.principalName),
    requester: textOf(token.tokenRequesterPrincipalType, token.tokenRequesterPrincipalName),
    renewers: token.renewers.map((each) => textOf(each.principalType, each.principalName)),
    issuedMs: token.issueTimestamp,
    expiresMs: token.expiryTimestamp,
    endsMs: token.maxTimestamp,
  }));
}
