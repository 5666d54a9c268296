// How the controller creates, renews and expires delegation tokens
// (`DelegationTokenControlManager`).

import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { tokenRecords } from "../../../src/actors/controller/bootstrap.ts";
import { operations } from "../../../src/actors/controller/operations/index.ts";
import type { PlanContext } from "../../../src/actors/controller/plan.ts";
import { MetadataImage } from "../../../src/metadata/image.ts";
import { describeError } from "../../../protocol/src/kafka/error-codes.ts";
import { execute, contextOf } from "./plan-context.ts";

const HOUR = 3_600_000;
const settings = {
  "delegation.token.secret.key": "shared",
  "delegation.token.max.lifetime.ms": String(10 * HOUR),
  "delegation.token.expiry.time.ms": String(2 * HOUR),
};
const ofAlice = { owner: "User:alice", requester: "User:admin", renewers: ["User:bob"] };

const { createToken, renewToken, expireToken } = operations;
// These operations don't use the registrar.
const noRegistrar = undefined as never;
const nameOf = (errorCode: number): string => describeError(errorCode).name;

class Tokens {
  readonly context: PlanContext;
  nowMs = 1_000_000;

  constructor(properties: Record<string, string> = settings) {
    this.context = { ...contextOf(properties), wallMs: () => this.nowMs };
  }

  create(lifetimeMs = -1) {
    const plan = createToken.plan(this.context, { ...ofAlice, lifetimeMs }, noRegistrar);
    return execute(this.context.image, plan);
  }

  /** Returns the token's remaining time, or the name of the error. */
  change(how: typeof renewToken, tokenId: string, by: string, periodMs: number): number | string {
    const plan = how.plan(this.context, { tokenId, by: `User:${by}`, periodMs }, noRegistrar);
    const { errorCode, expiresMs } = execute(this.context.image, plan);
    return errorCode === 0 ? expiresMs - this.nowMs : nameOf(errorCode);
  }
}

describe("delegation tokens", () => {
  test("get the configured lifetime, and survive a snapshot", () => {
    const tokens = new Tokens();
    const { tokenId, issuedMs, expiresMs, endsMs } = tokens.create();
    assert.deepEqual(
      [issuedMs, expiresMs - issuedMs, endsMs - issuedMs],
      [1_000_000, 2 * HOUR, 10 * HOUR],
    );
    const short = tokens.create(HOUR);
    assert.deepEqual([short.expiresMs, short.endsMs], [issuedMs + HOUR, issuedMs + HOUR]);
    assert.equal(tokens.create(99 * HOUR).endsMs, endsMs);
    const { image } = tokens.context;
    const copy = MetadataImage.from(image.snapshot());
    assert.deepEqual([...copy.tokens.values()], [...image.tokens.values()]);
    assert.equal(copy.tokens.get(tokenId)!.owner, "User:alice");
  });

  test("can be renewed by their owner and renewers, up to their maximum lifetime", () => {
    const tokens = new Tokens();
    const { tokenId } = tokens.create();
    tokens.nowMs += HOUR;
    assert.equal(tokens.change(renewToken, tokenId, "bob", HOUR), HOUR);
    assert.equal(tokens.change(renewToken, tokenId, "alice", -1), 2 * HOUR);
    assert.equal(tokens.change(renewToken, tokenId, "alice", 50 * HOUR), 2 * HOUR);
    for (let hour = 1; hour < 9; hour++) {
      tokens.change(renewToken, tokenId, "alice", -1);
      tokens.nowMs += HOUR;
    }
    assert.equal(tokens.change(renewToken, tokenId, "alice", -1), HOUR);
    assert.equal(
      tokens.change(renewToken, tokenId, "admin", -1),
      "DELEGATION_TOKEN_OWNER_MISMATCH",
    );
    assert.equal(tokens.change(renewToken, "none", "alice", -1), "DELEGATION_TOKEN_NOT_FOUND");
    tokens.nowMs += HOUR + 1;
    assert.equal(tokens.change(renewToken, tokenId, "admin", -1), "DELEGATION_TOKEN_EXPIRED");
  });

  test("can be expired immediately or after a period", () => {
    const tokens = new Tokens();
    const { tokenId } = tokens.create();
    assert.equal(
      tokens.change(expireToken, tokenId, "admin", -1),
      "DELEGATION_TOKEN_OWNER_MISMATCH",
    );
    assert.equal(tokens.change(expireToken, tokenId, "alice", 5), 5);
    tokens.nowMs += 6;
    assert.equal(tokens.change(expireToken, tokenId, "alice", 5), "DELEGATION_TOKEN_EXPIRED");
    assert.equal(tokens.change(expireToken, tokenId, "bob", -1), 0);
    assert.equal(tokens.context.image.tokens.get(tokenId), undefined);
  });

  test("can't be created without a secret key, or while an older node would misread them", () => {
    assert.equal(nameOf(new Tokens({}).create().errorCode), "DELEGATION_TOKEN_AUTH_DISABLED");
    const old = new Tokens({ ...settings, "internal.gofka.version.max": "1" });
    assert.equal(nameOf(old.create().errorCode), "UNSUPPORTED_VERSION");
  });

  test("are imported from a Kafka directory", () => {
    const { context } = new Tokens();
    const value = {
      ...{ ...ofAlice, tokenId: "t" },
      ...{ issueTimestamp: 1, maxTimestamp: 3, expirationTimestamp: 2 },
    };
    const cluster = { tokens: [value] } as never;
    assert.deepEqual(tokenRecords(context, cluster), [{ kind: "DelegationTokenRecord", value }]);
  });
});
