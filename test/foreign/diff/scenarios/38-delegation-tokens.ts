// Creating, renewing, expiring and describing delegation tokens as admin.

import type { ApiScenarios, Body, Step } from "../scenario.ts";
import { each, kept } from "../scenario.ts";

const world = "logins";
const HOUR = 3_600_000;

const made: Step = {
  api: "CreateDelegationToken",
  body: { renewers: [{ principalType: "User", principalName: "alice" }], maxLifetimeMs: -1 },
  keep: { hmac: "hmac" },
  settles: true,
};
const unknown = new Uint8Array(64);

/** Creates a token, then renews or expires it by its HMAC with various periods. */
const changes = (field: string): readonly Step[] => [
  made,
  ...[2 * HOUR, 999 * HOUR, 1, 0].map((period): Step => {
    return { body: { hmac: kept("hmac"), [field]: period }, settles: true };
  }),
  { body: { hmac: kept("hmac"), [field]: HOUR } },
  { body: { hmac: unknown, [field]: HOUR } },
  { body: { hmac: new Uint8Array(0), [field]: HOUR } },
  { body: { hmac: kept("hmac"), [field]: -1 }, settles: true },
  { body: { hmac: kept("hmac"), [field]: -1 } },
];

const owners = (...names: readonly string[]): Body => ({
  owners: names.map((principalName) => ({ principalType: "User", principalName })),
});

export const tokenScenarios: readonly ApiScenarios[] = [
  // Runs first, while there are no other tokens.
  {
    api: "DescribeDelegationToken",
    world,
    scenarios: [
      {
        name: "by owner",
        steps: [
          { ...made, body: { ...made.body, ownerPrincipalType: "User", ownerPrincipalName: "~a" } },
          ...[{ owners: null }, owners(), owners("~a"), owners("nobody"), owners("alice")].map(
            (body) => ({ body }),
          ),
        ],
      },
    ],
  },
  {
    api: "CreateDelegationToken",
    world,
    scenarios: [
      each("lifetimes", [-1, 0, 1, 3 * HOUR, 999 * HOUR, -7], (maxLifetimeMs) => ({
        renewers: [],
        maxLifetimeMs,
      })),
      each("renewers", ["User", "Group", "user", ""], (principalType) => ({
        renewers: [{ principalType, principalName: "a" }],
        maxLifetimeMs: -1,
      })),
      each(
        "other owners",
        [
          ["User", "alice"],
          ["Group", "alice"],
          ["User", ""],
          [null, "alice"],
          [null, null],
        ],
        ([ownerPrincipalType, ownerPrincipalName]) => ({
          ...{ renewers: [], maxLifetimeMs: -1 },
          ...{ ownerPrincipalType, ownerPrincipalName },
        }),
        { versions: [3, 3] },
      ),
    ],
  },
  {
    api: "RenewDelegationToken",
    world,
    scenarios: [{ name: "renewal periods", steps: changes("renewPeriodMs") }],
  },
  {
    api: "ExpireDelegationToken",
    world,
    scenarios: [{ name: "expiry periods", steps: changes("expiryTimePeriodMs") }],
  },
];
