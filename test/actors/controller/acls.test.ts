// How the controller creates and deletes ACLs.

import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { aclRecords } from "../../../src/actors/controller/bootstrap.ts";
import { planCreateAcls } from "../../../src/actors/controller/operations/create-acls.ts";
import { planDeleteAcls } from "../../../src/actors/controller/operations/delete-acls.ts";
import { MetadataImage } from "../../../src/metadata/image.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { Acl } from "../../../src/security/acl.ts";
import { execute, contextOf, idOf } from "./plan-context.ts";

const acl: Acl = {
  resourceType: 2,
  resourceName: "orders",
  patternType: 3,
  principal: "User:alice",
  host: "*",
  operation: 3,
  permissionType: 3,
};
const anything = {
  resourceType: 1,
  resourceName: null,
  patternType: 1,
  principal: null,
  host: null,
  operation: 1,
  permissionType: 1,
};

describe("ACLs", () => {
  test("creates an ACL once, however often it's requested", () => {
    const { image, ...rest } = contextOf();
    const context = { image, ...rest };
    const other = { ...acl, operation: 4 };
    assert.equal(execute(image, planCreateAcls(context, [acl, acl, other])).length, 3);
    assert.equal(image.acls.size, 2);
    assert.deepEqual(planCreateAcls(context, [other, acl]).records, []);
    execute(image, planDeleteAcls(context, [{ ...anything, operation: 4 }]));
    assert.deepEqual(
      [...image.acls.values()].map(({ id: _, ...each }) => each),
      [acl],
    );
    assert.equal(planCreateAcls(context, [other]).records.length, 1);
  });

  test("keeps ACLs across a snapshot", () => {
    const context = contextOf();
    execute(context.image, planCreateAcls(context, [acl]));
    const copy = MetadataImage.from(context.image.snapshot());
    assert.deepEqual([...copy.acls.values()], [...context.image.acls.values()]);
    assert.ok(copy.acls.has(acl));
  });

  test("lists an ACL under every filter that matches it, and removes it once", () => {
    const context = contextOf();
    const prefix = { ...acl, resourceName: "or", patternType: 4 };
    execute(context.image, planCreateAcls(context, [acl, prefix]));
    const matching = { ...anything, resourceName: "orders", patternType: 2 };
    const plan = planDeleteAcls(context, [matching, { ...matching, patternType: 1 }]);
    assert.deepEqual(
      plan.results.map(({ acls }) => acls),
      [[acl, prefix], [acl]],
    );
    assert.equal(plan.records.length, 2);
    execute(context.image, plan);
    assert.equal(context.image.acls.size, 0);
  });

  test("rejects ACLs until every node supports them", () => {
    const context = contextOf({ "internal.gofka.version.max": "1" });
    const [result] = planCreateAcls(context, [acl]).results;
    assert.equal(result?.errorCode, ErrorCode.UNSUPPORTED_VERSION);
    assert.match(result?.errorMessage ?? "", /^ACLs need gofka\.version 2/);
  });

  test("imports Kafka's ACLs if the cluster's level allows it", () => {
    const cluster = {
      metadataVersion: 25,
      nextProducerId: 0,
      ownConfigs: {},
      allBrokersConfigs: {},
      tokens: [],
      scramUsers: [],
      quotas: [],
      acls: [{ id: idOf(5), ...acl }],
    };
    const records = aclRecords(contextOf(), cluster);
    assert.deepEqual(records, [{ kind: "AccessControlEntryRecord", value: cluster.acls[0] }]);
    const old = contextOf({ "internal.gofka.version.max": "1" });
    assert.deepEqual(aclRecords(old, cluster), []);
  });
});
