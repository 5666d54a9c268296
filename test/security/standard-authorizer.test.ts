// Compares our authorizer with Kafka's recorded verdicts, and with a linear-scan model while ACLs
// are added and removed.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, test } from "node:test";
import { Prng } from "../../src/base/prng.ts";
import type { Acl } from "../../src/security/acl.ts";
import { covers, ResourceTypeCode } from "../../src/security/acl.ts";
import type { Operation, ResourceType } from "../../src/security/authorizer.ts";
import { Operation as codeOf } from "../../src/security/authorizer.ts";
import { StandardAuthorizer } from "../../src/security/standard-authorizer.ts";
import { requesterOf, Cases, verdicts } from "./cases.ts";

const strict = { superUsers: [], allowEveryoneIfNoAclFound: false };

const reading: Acl = {
  resourceType: 2,
  resourceName: "orders",
  patternType: 3,
  principal: "User:alice",
  host: "*",
  operation: 3,
  permissionType: 3,
};

function authorizerWith(...acls: readonly Partial<Acl>[]): StandardAuthorizer {
  const authorizer = new StandardAuthorizer(strict);
  for (const acl of acls) authorizer.add({ ...reading, ...acl });
  return authorizer;
}

const mayRead = (authorizer: StandardAuthorizer, address: string, name = "orders"): boolean =>
  authorizer.allows(requesterOf("alice", address), "READ", { type: "TOPIC", name });

test("matches every recorded verdict of Kafka's authorizer", () => {
  const lines = readFileSync(join(import.meta.dirname, "kafka/verdicts.tsv"), "utf8").trimEnd();
  const all = [...verdicts(lines.split("\n"))];
  assert.deepEqual(
    all.filter(({ ours, kafkas }) => ours !== kafkas),
    [],
  );
  assert.ok(all.filter(({ ours }) => ours === "ALLOWED").length > all.length / 10);
});

/** Codes of the operations that imply each operation, other than itself and ALL. */
const impliedBy: Partial<Record<Operation, readonly number[]>> = {
  DESCRIBE: [3, 4, 6, 7],
  DESCRIBE_CONFIGS: [11],
};

function model(acls: readonly Acl[], asked: readonly string[]): boolean {
  const [, user, address, operation, type, name] = asked as readonly [
    string,
    string,
    string,
    Operation,
    ResourceType,
    string,
  ];
  const resourceType = ResourceTypeCode[type];
  const applicable = acls.filter(
    (acl) =>
      acl.resourceType === resourceType &&
      covers(acl, name) &&
      ["User:*", `User:${user}`].includes(acl.principal) &&
      ["*", address].includes(acl.host),
  );
  const says = (acl: Acl): boolean => [2, codeOf[operation]].includes(acl.operation);
  if (applicable.some((acl) => acl.permissionType === 2 && says(acl))) return false;
  const implied = impliedBy[operation] ?? [];
  return applicable.some(
    (acl) => acl.permissionType === 3 && (says(acl) || implied.includes(acl.operation)),
  );
}

test("matches a linear scan while ACLs are added and removed", () => {
  for (let seed = 1; seed <= 30; seed++) {
    const random = new Prng(seed);
    const cases = new Cases(seed);
    const authorizer = new StandardAuthorizer(strict);
    const acls: Acl[] = [];
    for (let step = 0; step < 300; step++) {
      if (random.below(2) === 0 || acls.length === 0) {
        acls.push(cases.acl());
        authorizer.add(acls.at(-1)!);
      } else authorizer.remove(acls.splice(random.below(acls.length), 1)[0]!);
      const asked = cases.question();
      const [, user, address, operation, type, name] = asked;
      const isAllowed = authorizer.allows(requesterOf(user!, address!), operation as Operation, {
        type: type as ResourceType,
        name: name!,
      });
      assert.equal(isAllowed, model(acls, asked), `seed ${seed}: ${asked.join(" ")}`);
    }
    for (const acl of acls) authorizer.remove(acl);
    const anyone = { ...reading, principal: "User:bob" };
    authorizer.add(anyone);
    assert.equal(mayRead(authorizer, "10.0.0.1"), false);
  }
});

describe("an ACL's host", () => {
  const cases: readonly (readonly [host: string, address: string, isMeant: boolean])[] = [
    ["10.0.0.1", "10.0.0.1", true],
    ["10.0.0.1", "10.0.0.10", false],
    ["10.0.0.0/8", "10.255.3.4", true],
    ["10.0.0.0/8", "11.0.0.1", false],
    ["10.0.0.1/32", "10.0.0.1", true],
    ["0.0.0.0/0", "8.8.8.8", true],
    ["0.0.0.0/0", "::1", false],
    ["10.0.0.0/33", "10.0.0.0", false],
    ["10.0.0.0/", "10.0.0.0", false],
    ["10.0.0", "10.0.0.0", false],
    ["0:0:0:0:0:0:0:1", "::1", true],
    ["2001:DB8::/32", "2001:db8:5::1", true],
    ["2001:db8::/32", "2001:db9::1", false],
    ["fe80::1", "fe80::1%eth0", true],
    ["::ffff:10.0.0.1", "10.0.0.1", true],
    ["::ffff:10.0.0.0/104", "10.9.9.9", true],
    ["10.0.0.1", "::ffff:10.0.0.1", true],
    ["1::2::3", "1::2", false],
    ["client.example", "10.0.0.1", false],
    ["client", "client.example", false],
    ["", "10.0.0.1", false],
    ["*", "10.0.0.1", true],
    ["*", "", true],
  ];
  for (const [host, address, isMeant] of cases) {
    test(`${JSON.stringify(host)} ${isMeant ? "matches" : "doesn't match"} ${address}`, () => {
      assert.equal(mayRead(authorizerWith({ host }), address), isMeant);
    });
  }

  test("can deny a range that another ACL allows", () => {
    const authorizer = authorizerWith({}, { host: "10.0.0.0/24", permissionType: 2 });
    assert.equal(mayRead(authorizer, "10.0.0.7"), false);
    assert.equal(mayRead(authorizer, "10.0.1.7"), true);
  });
});

test("a duplicated ACL applies until both copies are removed", () => {
  const authorizer = authorizerWith({}, {});
  authorizer.remove(reading);
  assert.equal(mayRead(authorizer, "10.0.0.1"), true);
  authorizer.remove(reading);
  assert.equal(mayRead(authorizer, "10.0.0.1"), false);
  authorizer.remove(reading);
  assert.equal(mayRead(authorizer, "10.0.0.1"), false);
});

test("cached results are discarded when ACLs change", () => {
  const authorizer = new StandardAuthorizer(strict);
  const alice = requesterOf("alice", "10.0.0.1");
  assert.equal(authorizer.allowsOnAny(alice, "WRITE", "TOPIC"), false);
  const writing = { ...reading, operation: 4 };
  authorizer.add(writing);
  assert.equal(authorizer.allowsOnAny(alice, "WRITE", "TOPIC"), true);
  authorizer.remove(writing);
  assert.equal(authorizer.allowsOnAny(alice, "WRITE", "TOPIC"), false);
});
