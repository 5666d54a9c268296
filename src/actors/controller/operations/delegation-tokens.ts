// Creates, renews and expires delegation tokens, with Kafka's checks
// (`DelegationTokenControlManager`). The controller sees only token ids. The HMAC stays with the
// front door that received the request.

import type { Token } from "../../../metadata/security-images.ts";
import { endOf } from "../../../metadata/security-images.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import { requireLevel } from "../feature-levels.ts";
import { planned } from "../operation.ts";
import type { Plan, PlanContext, Refusal } from "../plan.ts";
import { accepted, refusal } from "../plan.ts";

type NewToken = Refusal & {
  readonly tokenId: string;
  readonly issuedMs: number;
  readonly expiresMs: number;
  readonly endsMs: number;
};
type ChangedToken = Refusal & { readonly expiresMs: number };

const noToken = { tokenId: "", issuedMs: -1, expiresMs: -1, endsMs: -1 };

/** Returns an error if tokens are disabled or the cluster doesn't support them yet. */
function refusalOfAll({ config, image }: PlanContext): Refusal | undefined {
  const { DELEGATION_TOKEN_AUTH_DISABLED } = ErrorCode;
  if (config.tokens.secretKey === null) return refusal(DELEGATION_TOKEN_AUTH_DISABLED, null);
  return requireLevel(image, "delegationTokens");
}

/** Caps a requested period at the configured maximum. Zero or less selects the maximum. */
const atMost = (askedMs: number, mostMs: number): number =>
  askedMs > 0 ? Math.min(askedMs, mostMs) : mostMs;

export const createToken = planned({
  message: { owner: "string", requester: "string", renewers: ["string"], lifetimeMs: "number" },
  askedBy: "anyNode",
  plan(context, { owner, requester, renewers, lifetimeMs }): Plan<NewToken> {
    const refused = refusalOfAll(context);
    if (refused !== undefined) return { records: [], results: { ...refused, ...noToken } };
    const { maxLifetimeMs, expiryMs } = context.config.tokens;
    const issuedMs = context.wallMs();
    const endsMs = issuedMs + atMost(lifetimeMs, maxLifetimeMs);
    const expiresMs = Math.min(endsMs, issuedMs + expiryMs);
    const tokenId = context.newId();
    const value = {
      ...{ owner, requester, renewers, tokenId },
      ...{ issueTimestamp: issuedMs, maxTimestamp: endsMs, expirationTimestamp: expiresMs },
    };
    const results = { ...accepted, tokenId, issuedMs, expiresMs, endsMs };
    return { records: [{ kind: "DelegationTokenRecord", value }], results };
  },
  refuse: (_, why): NewToken => ({ ...why, ...noToken }),
  answeredWhen: "applied",
  ifLost: "report",
});

const changing = { tokenId: "string", by: "string", periodMs: "number" } as const;

export const renewToken = planned({
  message: changing,
  askedBy: "anyNode",
  plan(context, { tokenId, by, periodMs }): Plan<ChangedToken> {
    const token = context.image.tokens.get(tokenId);
    const refused =
      refusalOfAll(context) ?? refusalOf(token, context, [hasExpired, isNotRenewableBy(by)]);
    if (token === undefined || refused !== undefined) return unchanged(refused!);
    return withExpiry(token, context, atMost(periodMs, context.config.tokens.expiryMs));
  },
  refuse: (_, why) => unchanged(why).results,
  answeredWhen: "applied",
  ifLost: "retry",
});

export const expireToken = planned({
  message: changing,
  askedBy: "anyNode",
  plan(context, { tokenId, by, periodMs }): Plan<ChangedToken> {
    const token = context.image.tokens.get(tokenId);
    const isAtOnce = periodMs < 0;
    const reasons = isAtOnce ? [isNotRenewableBy(by)] : [isNotRenewableBy(by), hasExpired];
    const refused = refusalOfAll(context) ?? refusalOf(token, context, reasons);
    if (token === undefined || refused !== undefined) return unchanged(refused!);
    if (!isAtOnce) return withExpiry(token, context, periodMs);
    const records = [{ kind: "RemoveDelegationTokenRecord", value: { tokenId } }] as const;
    return { records, results: { ...accepted, expiresMs: context.wallMs() } };
  },
  refuse: (_, why) => unchanged(why).results,
  answeredWhen: "applied",
  ifLost: "report",
});

function unchanged(why: Refusal): Plan<ChangedToken> {
  return { records: [], results: { ...why, expiresMs: 0 } };
}

function withExpiry(token: Token, { wallMs }: PlanContext, periodMs: number): Plan<ChangedToken> {
  const expiresMs = Math.min(token.maxTimestamp, wallMs() + periodMs);
  const value = { ...token, expirationTimestamp: expiresMs };
  const results = { ...accepted, expiresMs };
  return { records: [{ kind: "DelegationTokenRecord", value }], results };
}

type TokenCheck = (token: Token, nowMs: number) => ErrorCode | undefined;

const hasExpired: TokenCheck = (token, nowMs) =>
  endOf(token) < nowMs ? ErrorCode.DELEGATION_TOKEN_EXPIRED : undefined;

const isNotRenewableBy =
  (by: string): TokenCheck =>
  ({ owner, renewers }) =>
    owner === by || renewers.includes(by) ? undefined : ErrorCode.DELEGATION_TOKEN_OWNER_MISMATCH;

/** Runs the checks in the given order, which is Kafka's. */
function refusalOf(
  token: Token | undefined,
  { wallMs }: PlanContext,
  reasons: readonly TokenCheck[],
): Refusal | undefined {
  if (token === undefined) return refusal(ErrorCode.DELEGATION_TOKEN_NOT_FOUND, null);
  for (const reason of reasons) {
    const errorCode = reason(token, wallMs());
    if (errorCode !== undefined) return refusal(errorCode, null);
  }
  return undefined;
}
