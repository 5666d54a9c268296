// Rolling upgrade of three released nodes while clients produce and consume. No record is lost or
// duplicated. Until the last node is upgraded, nothing is written that an old node would misread
// (ADR 0018).

import { strict as assert } from "node:assert";
import { join } from "node:path";
import type { TestContext } from "node:test";
import { it } from "node:test";
import type { ClientError } from "../../clients/node/src/client-error.ts";
import type { Client } from "../../clients/node/src/promises.ts";
import { latestGofkaVersion } from "../../src/metadata/features.ts";
import { ErrorCode } from "../../protocol/src/kafka/error-codes.ts";
import {
  ApiVersionsRequest,
  ApiVersionsResponse,
} from "../../protocol/src/kafka/messages/18-api-versions.ts";
import {
  DescribeAclsRequest,
  DescribeAclsResponse,
} from "../../protocol/src/kafka/messages/29-describe-acls.ts";
import {
  CreateAclsRequest,
  CreateAclsResponse,
} from "../../protocol/src/kafka/messages/30-create-acls.ts";
import { until } from "../support/kafka-client.ts";
import { freePorts } from "../support/node-cluster.ts";
import type { Program } from "../support/node-process.ts";
import { runGofka, runProgram } from "../support/node-process.ts";
import { scratchDirectory } from "../support/scratch.ts";
import { clientOf, Load } from "./load.ts";
import { unpackNode } from "./released-node.ts";

const PARTITIONS = 6;
const topic = "orders";
const configs = { "retention.ms": "-1", "max.message.bytes": "54321" };

const authorizer = {
  "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
  "super.users": "User:ANONYMOUS",
};

/** 0.1.0 has no replicas and no ACLs. */
type Released = "node-1" | "node-2";

class Nodes {
  readonly ports: readonly number[];
  readonly #t: TestContext;
  readonly #quorum: readonly number[];
  readonly #folder: string;
  readonly #old: string;
  readonly #oldSettings: Readonly<Record<string, string>>;
  readonly #running: Program[] = [];

  constructor(t: TestContext, ports: readonly number[], released: Released) {
    this.#t = t;
    this.ports = ports.slice(0, 3);
    this.#quorum = ports.slice(3);
    this.#folder = scratchDirectory(t);
    this.#old = unpackNode(released, join(this.#folder, "released"));
    this.#oldSettings = released === "node-1" ? {} : authorizer;
  }

  start(nodeId: number, release: "old" | "new"): void {
    const at = nodeId - 1;
    const voters = this.#quorum.map((port, index) => `${index + 1}@127.0.0.1:${port}`);
    const settings = {
      "node.id": nodeId,
      "controller.quorum.voters": voters.join(),
      "controller.listener.names": "CONTROLLER",
      listeners: `PLAINTEXT://127.0.0.1:${this.ports[at]},CONTROLLER://127.0.0.1:${this.#quorum[at]}`,
      "log.dirs": join(this.#folder, `node-${nodeId}`),
      "offsets.topic.num.partitions": 3,
      "group.initial.rebalance.delay.ms": 0,
      // Forces a restarted node to fetch a snapshot.
      "metadata.log.max.record.bytes.between.snapshots": 500,
      "internal.metadata.log.segment.bytes": 1_000,
      // The load runs as a super user.
      ...(release === "old" ? this.#oldSettings : authorizer),
    };
    const words = Object.entries(settings).flatMap(([key, value]) => ["--set", `${key}=${value}`]);
    const command = ["start", "--hosts", "0", ...words];
    this.#running[at] =
      release === "new" ? runGofka(this.#t, command) : runProgram(this.#t, [this.#old, ...command]);
  }

  async ready(nodeId: number): Promise<void> {
    await this.#running[nodeId - 1]!.ready();
  }

  /** Stops a node cleanly. */
  async stop(nodeId: number): Promise<void> {
    const node = this.#running[nodeId - 1]!;
    node.signal("SIGTERM");
    assert.deepEqual(await node.ended(), { code: 0, signal: null });
  }

  /** Restarts a node with the given release, and runs `meanwhile` while it's down. */
  async replace(
    nodeId: number,
    release: "old" | "new",
    meanwhile: () => Promise<void>,
  ): Promise<void> {
    await this.stop(nodeId);
    await meanwhile();
    this.start(nodeId, release);
    await this.ready(nodeId);
    const node = this.#running[nodeId - 1]!;
    await node.heard(/"msg":"(?=[^"]*snapshot)[^"]*installed/);
  }

  /** Waits for a node to exit with an error, and returns its log. */
  async lastWords(nodeId: number): Promise<string> {
    const node = this.#running[nodeId - 1]!;
    const { code } = await node.ended();
    assert.notEqual(code, 0);
    return node.stderr;
  }
}

const acls = { request: CreateAclsRequest, response: CreateAclsResponse };
const rule = {
  resourceType: 2,
  resourceName: topic,
  principal: "User:alice",
  host: "*",
  operation: 3,
  permissionType: 3,
};

/**
 * Allows alice to read the topic. Returns the error code, or undefined if the node doesn't support
 * the request.
 */
function allowAlice(client: Client): Promise<number | undefined> {
  return new Promise((resolve) => {
    client.cluster.callAny(acls, { creations: [rule] }, (answer) => {
      resolve(answer.ok ? answer.value.results[0]?.errorCode : undefined);
    });
  });
}

/** Returns the number of ACLs that a node reports. */
function rulesAt(port: number): Promise<number> {
  const client = clientOf([port]);
  const api = { request: DescribeAclsRequest, response: DescribeAclsResponse };
  const any = { resourceTypeFilter: 1, patternTypeFilter: 1, operation: 1, permissionType: 1 };
  return new Promise((resolve) => {
    const all = { ...any, resourceNameFilter: null, principalFilter: null, hostFilter: null };
    client.cluster.callAny(api, all, (answer) => {
      client.close();
      resolve(answer.ok ? answer.value.resources.length : -1);
    });
  });
}

async function levelIn(client: Client): Promise<number | undefined> {
  const api = { request: ApiVersionsRequest, response: ApiVersionsResponse };
  const body = { clientSoftwareName: "test", clientSoftwareVersion: "1" };
  const features = await new Promise<ApiVersionsResponse["finalizedFeatures"]>((resolve) => {
    client.cluster.callAny(api, body, (answer) => {
      resolve(answer.ok ? answer.value.finalizedFeatures : []);
    });
  });
  return features.find(({ name }) => name === "gofka.version")?.maxVersionLevel;
}

/** Reads every record of the topic without a group. */
async function valuesOf(client: Client, counts: readonly number[]): Promise<readonly string[][]> {
  const found: string[][] = counts.map(() => []);
  const ends = await Promise.all(counts.map((_, at) => client.offsetAt(topic, at, -1)));
  let left = ends.reduce((sum, end) => sum + end, 0);
  const all = counts.map((_, partition) => ({ topic, partition, offset: 0 }));
  for await (const { partition, value } of client.consumer(all)) {
    found[partition]!.push(Buffer.from(value!).toString());
    left -= 1;
    if (left === 0) break;
  }
  return found;
}

async function createMore(client: Client, topics: string[]): Promise<void> {
  for (let more = 0; more < 3; more++) {
    const name = `more-${topics.length}`;
    await client.createTopic({ name, partitions: 10 });
    topics.push(name);
  }
}

/** Checks that the cluster has every record, ACL, topic, setting and committed offset. */
async function checkAll(
  { ports }: Nodes,
  client: Client,
  { acked }: Load,
  topics: readonly string[],
): Promise<void> {
  for (const port of ports) {
    await until("every node has the rule", async () => (await rulesAt(port)) === 1);
  }
  const expected = acked.map((count) => Array.from({ length: count }, (_, at) => String(at)));
  assert.deepEqual(await valuesOf(client, acked), expected);
  for (const name of topics) assert.equal(await client.partitionCount(name), 10, name);
  const kept = await client.topicConfigs(topic);
  for (const [name, value] of Object.entries(configs)) assert.equal(kept.get(name), value);
  const committed = await client
    .groupConsumer({ groupId: "readers" })
    .committed(acked.map((_, partition) => ({ topic, partition })));
  assert.deepEqual(
    acked.map((_, partition) => committed.get(`${topic}-${partition}`)?.offset),
    acked,
  );
}

it("upgrades three nodes of 0.1.0 without losing anything", async (t) => {
  const nodes = new Nodes(t, await freePorts(6), "node-1");
  for (const nodeId of [1, 2, 3]) nodes.start(nodeId, "old");
  for (const nodeId of [1, 2, 3]) await nodes.ready(nodeId);
  const client = clientOf(nodes.ports);
  t.after(() => client.close());
  await client.createTopic({ name: topic, partitions: PARTITIONS, configs });
  const load = new Load(nodes.ports, topic, PARTITIONS);
  t.after(() => load.close());
  await load.goesOn();

  const topics: string[] = [];
  const meanwhile = (): Promise<void> => createMore(client, topics);
  for (const [nodeId, release] of [
    [1, "new"],
    [2, "new"],
    [2, "old"],
    [2, "new"],
    // This node receives a snapshot from an upgraded node.
    [3, "old"],
  ] as const) {
    await nodes.replace(nodeId, release, meanwhile);
    await load.goesOn();
    const replicated = client.createTopic({ name: "replicated", replicationFactor: 3 });
    await assert.rejects(replicated, ({ kind }: ClientError) => kind === "refused");
    // Rejected by an old node, an old controller, or a new controller that lists the nodes to
    // upgrade.
    assert.notEqual(await allowAlice(client), ErrorCode.NONE);
  }
  await nodes.replace(3, "new", meanwhile);
  await load.goesOn();
  await until("the level rises", async () => (await levelIn(client)) === latestGofkaVersion);
  await client.createTopic({ name: "replicated", replicationFactor: 3 });
  assert.equal(await allowAlice(client), ErrorCode.NONE);
  await load.stop();

  // Downgrading is no longer possible: the old node exits before it can do any harm.
  await nodes.stop(3);
  nodes.start(3, "old");
  assert.match(await nodes.lastWords(3), /topic upgrade-this-Gofka-now is not known/);
  nodes.start(3, "new");
  await nodes.ready(3);

  await checkAll(nodes, client, load, topics);
  t.diagnostic(`acked ${load.ackedInAll}, read ${load.read.size}, lost 0, duplicated 0`);
});

it("upgrades three nodes with replicated topics without losing anything", async (t) => {
  const nodes = new Nodes(t, await freePorts(6), "node-2");
  for (const nodeId of [1, 2, 3]) nodes.start(nodeId, "old");
  for (const nodeId of [1, 2, 3]) await nodes.ready(nodeId);
  const client = clientOf(nodes.ports);
  t.after(() => client.close());
  const replicated = { replicationFactor: 3, configs: { ...configs, "min.insync.replicas": "2" } };
  await client.createTopic({ name: topic, partitions: PARTITIONS, ...replicated });
  assert.equal(await allowAlice(client), ErrorCode.NONE);
  const load = new Load(nodes.ports, topic, PARTITIONS);
  t.after(() => load.close());
  await load.goesOn();

  const topics: string[] = [];
  for (const [nodeId, release] of [
    [1, "new"],
    [1, "old"],
    [2, "new"],
    [3, "new"],
    [1, "new"],
  ] as const) {
    await nodes.replace(nodeId, release, () => createMore(client, topics));
    await load.goesOn();
  }
  await until("the level rises", async () => (await levelIn(client)) === latestGofkaVersion);
  await load.stop();
  await checkAll(nodes, client, load, topics);
  t.diagnostic(`acked ${load.ackedInAll}, read ${load.read.size}`);
});
