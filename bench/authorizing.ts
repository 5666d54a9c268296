// Measures the nanoseconds that it takes to authorize one resource, with 10 ACLs and with 100,000.
//
//   node bench/authorizing.ts

import type { Acl } from "../src/security/acl.ts";
import type { Requester } from "../src/security/authorizer.ts";
import { StandardAuthorizer } from "../src/security/standard-authorizer.ts";

const ROUNDS = 3_000;
const QUESTIONS = 200;

const acl: Acl = {
  resourceType: 2,
  resourceName: "*",
  patternType: 3,
  principal: "User:ANONYMOUS",
  host: "*",
  operation: 3,
  permissionType: 3,
};
const requester: Requester = {
  principal: { type: "User", name: "ANONYMOUS" },
  clientAddress: "10.1.2.3",
};

const address = (n: number): string => `10.${n >> 16}.${(n >> 8) & 255}.${n & 255}`;
const team = (n: number): string => `team-${n}.${"orders-of-the-whole-year".slice(0, n % 24)}`;

/** Each scenario has an ACL count and a function that builds the nth ACL. */
const kinds: Readonly<Record<string, readonly [count: number, (n: number) => Partial<Acl>]>> = {
  "10 topics": [10, (n) => ({ resourceName: `orders-${n}` })],
  "10 prefixes": [10, (n) => ({ resourceName: `orders-${n}`, patternType: 4 })],
  "100,000 topics": [100_000, (n) => ({ resourceName: `orders-${n}` })],
  "100,000 prefixes": [100_000, (n) => ({ resourceName: team(n), patternType: 4 })],
  "100,000 prefixes of 249 lengths": [
    100_000,
    (n) => ({ resourceName: `orders-${n}-`.padEnd(1 + (n % 249), "x"), patternType: 4 }),
  ],
  "100,000 users of one topic": [100_000, (n) => ({ principal: `User:u${n}` })],
  "100,000 addresses of one topic": [100_000, (n) => ({ host: address(n) })],
  "100,000 ranges of one topic": [100_000, (n) => ({ host: `${address(n)}/${9 + (n % 24)}` })],
};

const names = Array.from({ length: QUESTIONS }, (_, n) => `orders-${n}-${"x".repeat(n % 100)}`);

for (const [what, [count, aclOf]] of Object.entries(kinds)) {
  const authorizer = new StandardAuthorizer({ superUsers: [], allowEveryoneIfNoAclFound: false });
  const startedMs = performance.now();
  for (let n = 0; n < count; n++) authorizer.add({ ...acl, ...aclOf(n) });
  const madeMs = performance.now() - startedMs;
  let allowed = 0;
  const rounds = Array.from({ length: ROUNDS }, () => {
    const roundMs = performance.now();
    for (const name of names) {
      if (authorizer.allows(requester, "READ", { type: "TOPIC", name })) allowed++;
    }
    return (1e6 * (performance.now() - roundMs)) / QUESTIONS;
  }).toSorted((a, b) => a - b);
  const [least, median] = [rounds[ROUNDS / 100]!, rounds[ROUNDS / 2]!];
  const share = ((100 * allowed) / (ROUNDS * QUESTIONS)).toFixed(0);
  console.log(
    `${what}: ${least.toFixed(0)} ns at best (p1), ${median.toFixed(0)} ns median; ` +
      `${share} % allowed; loaded in ${madeMs.toFixed(0)} ms`,
  );
}
