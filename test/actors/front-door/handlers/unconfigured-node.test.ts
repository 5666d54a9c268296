// Requests that admin consoles send at startup, on a node without ACLs, quotas, users, tokens,
// reassignments or transactions. `npm run diff:kafka` compares the responses with real Kafka's.

import { strict as assert } from "node:assert";
import { describe, test } from "node:test";
import { supportedApis } from "../../../../src/actors/front-door/handlers/index.ts";
import * as acls from "../../../../protocol/src/kafka/messages/29-describe-acls.ts";
import * as newAcls from "../../../../protocol/src/kafka/messages/30-create-acls.ts";
import * as reassignments from "../../../../protocol/src/kafka/messages/46-list-partition-reassignments.ts";
import * as quotas from "../../../../protocol/src/kafka/messages/48-describe-client-quotas.ts";
import * as users from "../../../../protocol/src/kafka/messages/50-describe-user-scram-credentials.ts";
import * as transactions from "../../../../protocol/src/kafka/messages/66-list-transactions.ts";
import { TestDoor } from "../test-door.ts";

const SECURITY_DISABLED = 54;
const anyAcl = {
  resourceTypeFilter: 1,
  resourceNameFilter: null,
  patternTypeFilter: 1,
  principalFilter: null,
  hostFilter: null,
  operation: 1,
  permissionType: 1,
};

const ALTER_REPLICA_LOG_DIRS = 34;

describe("an unconfigured node", () => {
  test("returns SECURITY_DISABLED for ACL requests", () => {
    const client = new TestDoor().connect();
    for (const version of [1, 2, 3]) {
      client.send(acls.DescribeAclsRequest, version, anyAcl);
      const { errorCode, resources } = client.take(acls.DescribeAclsResponse, version);
      assert.deepEqual([errorCode, resources], [SECURITY_DISABLED, []]);
      const acl = { resourceType: 2, resourceName: "a", principal: "User:a", host: "*" };
      const creations = [{ ...acl, operation: 3, permissionType: 3 }];
      client.send(newAcls.CreateAclsRequest, version, { creations });
      const { results } = client.take(newAcls.CreateAclsResponse, version);
      assert.deepEqual(
        results.map((each) => each.errorCode),
        [SECURITY_DISABLED],
      );
    }
  });

  test("returns empty lists", () => {
    const client = new TestDoor().connect();
    client.send(reassignments.ListPartitionReassignmentsRequest, 0, {});
    const moving = client.take(reassignments.ListPartitionReassignmentsResponse, 0);
    assert.deepEqual([moving.errorCode, moving.topics], [0, []]);
    client.send(quotas.DescribeClientQuotasRequest, 1, { components: [], strict: false });
    const limited = client.take(quotas.DescribeClientQuotasResponse, 1);
    assert.deepEqual([limited.errorCode, limited.entries], [0, []]);
    client.send(users.DescribeUserScramCredentialsRequest, 0, { users: null });
    const known = client.take(users.DescribeUserScramCredentialsResponse, 0);
    assert.deepEqual([known.errorCode, known.results], [0, []]);
    client.send(transactions.ListTransactionsRequest, 2, {
      stateFilters: ["Ongoing", "asleep"],
      producerIdFilters: [],
    });
    const open = client.take(transactions.ListTransactionsResponse, 2);
    assert.deepEqual([open.errorCode, open.transactionStates], [0, []]);
    assert.deepEqual(open.unknownStateFilters, ["asleep"]);
  });

  test("doesn't advertise AlterReplicaLogDirs", () => {
    const advertised = new Set(supportedApis.map(({ apiKey }) => apiKey));
    assert.ok(!advertised.has(ALTER_REPLICA_LOG_DIRS));
  });
});
