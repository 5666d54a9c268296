// ACLs on real nodes: they apply on every worker and node, and survive restarts.

import { strict as assert } from "node:assert";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, it } from "node:test";
import type { TestContext } from "node:test";
import { ErrorCode } from "../../protocol/src/kafka/error-codes.ts";
import {
  DescribeAclsRequest,
  DescribeAclsResponse,
} from "../../protocol/src/kafka/messages/29-describe-acls.ts";
import {
  CreateAclsRequest,
  CreateAclsResponse,
} from "../../protocol/src/kafka/messages/30-create-acls.ts";
import {
  DeleteAclsRequest,
  DeleteAclsResponse,
} from "../../protocol/src/kafka/messages/31-delete-acls.ts";
import { errorName, TestClient } from "../support/kafka-client.ts";
import { batchesOf, feature, joined, topicIdOf } from "../support/kafka-metadata.ts";
import { eventually, threeNodes } from "../support/node-cluster.ts";
import { runGofka } from "../support/node-process.ts";
import { scratchDirectory } from "../support/scratch.ts";

const describeApi = { request: DescribeAclsRequest, response: DescribeAclsResponse };
const createApi = { request: CreateAclsRequest, response: CreateAclsResponse };
const deleteApi = { request: DeleteAclsRequest, response: DeleteAclsResponse };

const authorizer = {
  "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
};
const [READ, WRITE, CREATE, ALTER] = [3, 4, 5, 7];
const [TOPIC, CLUSTER] = [2, 4];

const acl = {
  resourceType: TOPIC,
  resourceName: "open",
  resourcePatternType: 3,
  principal: "User:ANONYMOUS",
  host: "127.0.0.0/8",
  operation: READ,
  permissionType: 3,
};
const any = {
  resourceTypeFilter: 1,
  resourceNameFilter: null,
  patternTypeFilter: 1,
  principalFilter: null,
  hostFilter: null,
  operation: 1,
  permissionType: 1,
};

async function start(t: TestContext, directory: string, settings: Record<string, string> = {}) {
  const words = Object.entries({ ...authorizer, ...settings }).flatMap(([key, value]) => [
    "--set",
    `${key}=${value}`,
  ]);
  const place = ["--port", "0", "--workers", "2", "--data-dir", directory];
  const node = runGofka(t, ["start", ...place, ...words]);
  const client = new TestClient(await node.ready());
  t.after(() => client.close());
  const stop = async (): Promise<void> => {
    client.close();
    node.signal("SIGTERM");
    assert.equal((await node.ended()).code, 0);
  };
  return { node, client, stop };
}

async function createAcls(client: TestClient, ...acls: readonly Partial<typeof acl>[]) {
  const creations = acls.map((each) => ({ ...acl, ...each }));
  const { results } = await client.ask(createApi, { creations });
  return results.map(({ errorCode }) => errorName(errorCode));
}

async function topicsSeen(client: TestClient): Promise<string[]> {
  const { topics } = await client.metadata();
  return topics.map(({ name }) => name ?? "").toSorted();
}

describe("a node with StandardAuthorizer", () => {
  it("enforces its ACLs before and after a restart", async (t) => {
    const directory = join(scratchDirectory(t), "data");
    const first = await start(t, directory, { "super.users": "User:ANONYMOUS" });
    for (const topic of ["open", "closed"]) await first.client.createTopic(topic);
    const made = await createAcls(first.client, {}, { operation: WRITE }, { host: "10.0.0.1" });
    assert.deepEqual(made, ["NONE", "NONE", "NONE"]);
    assert.deepEqual(await topicsSeen(first.client), ["closed", "open"]);
    await first.stop();

    const second = await start(t, directory);
    assert.doesNotMatch(second.node.stdout + second.node.stderr, /will be refused/);
    const { client } = second;
    assert.deepEqual(await topicsSeen(client), ["open"]);
    await client.produce("open", 0, ["a"]);
    assert.deepEqual(await client.values("open"), ["a"]);
    const { topics } = await client.metadata(["closed", "absent"]);
    assert.deepEqual(
      topics.map(({ errorCode }) => errorCode),
      [ErrorCode.TOPIC_AUTHORIZATION_FAILED, ErrorCode.TOPIC_AUTHORIZATION_FAILED],
    );
    assert.deepEqual(await createAcls(client, {}), ["CLUSTER_AUTHORIZATION_FAILED"]);
    await second.stop();

    const third = await start(t, directory, { "super.users": "User:ANONYMOUS" });
    const { resources } = await third.client.ask(describeApi, any);
    assert.deepEqual(
      resources.map(({ resourceName, acls }) => [resourceName, acls.length]),
      [["open", 3]],
    );
    const { filterResults } = await third.client.ask(deleteApi, { filters: [any] });
    assert.equal(filterResults[0]?.matchingAcls.length, 3);
    await third.stop();

    const fourth = await start(t, directory);
    assert.deepEqual(await topicsSeen(fourth.client), []);
    await fourth.node.heard(/all clients will be refused/);
    await fourth.stop();
  });
});

describe("a Kafka data directory", () => {
  it("keeps its ACLs", async (t) => {
    const directory = scratchDirectory(t);
    const identity = `cluster.id=${"c".repeat(21)}A\nnode.id=1\nversion=1\n`;
    writeFileSync(join(directory, "meta.properties"), identity);
    const { resourcePatternType: patternType, ...rest } = acl;
    const value = { id: topicIdOf(1), patternType, ...rest };
    const records = batchesOf([
      "leader",
      [feature(25), { kind: "AccessControlEntryRecord", value }],
    ]);
    mkdirSync(join(directory, "__cluster_metadata-0"));
    const log = join(directory, "__cluster_metadata-0", `${"0".repeat(20)}.log`);
    writeFileSync(log, joined(records));

    const { client, stop } = await start(t, directory, { "super.users": "User:ANONYMOUS" });
    const { resources } = await client.ask(describeApi, any);
    const { principal, host, operation, permissionType } = acl;
    assert.deepEqual(resources, [
      {
        resourceType: TOPIC,
        resourceName: "open",
        patternType,
        acls: [{ principal, host, operation, permissionType }],
      },
    ]);
    await stop();
  });
});

describe("a cluster with StandardAuthorizer", () => {
  it("enforces ACLs on every node, but not on traffic between nodes", async (t) => {
    const cluster = await threeNodes(t, {
      ...authorizer,
      "allow.everyone.if.no.acl.found": "true",
      "default.replication.factor": 3,
      "min.insync.replicas": 3,
    });
    const clients = [0, 1, 2].map((at) => cluster.client(at));
    const ofCluster = { resourceType: CLUSTER, resourceName: "kafka-cluster" };
    // These are the only cluster operations that clients are allowed.
    await eventually("the ACLs are made", async () => {
      const made = await createAcls(
        clients[0]!,
        { ...ofCluster, operation: ALTER },
        { ...ofCluster, operation: CREATE },
        { resourceName: "closed", permissionType: 2, operation: 2 },
      );
      return made.every((error) => error === "NONE");
    });
    for (const [at, client] of clients.entries()) {
      await eventually("every node has the ACLs", async () => {
        const { topics } = await client.metadata(["closed"]);
        return topics[0]?.errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED;
      });
      await client.createTopic(`by-${at}`);
      await client.produce(`by-${at}`, 0, ["to all"]);
      assert.deepEqual(await client.values(`by-${at}`), ["to all"]);
    }
  });
});
