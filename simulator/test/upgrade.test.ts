// Rolling upgrades in simulated clusters. Nodes that support only `gofka.version` 1 are stopped in
// various ways and restart with the current version, in any order. Some are rolled back in between
// (ADR 0018). test/released/upgrade.long.test.ts does this once with a released version.

import assert from "node:assert/strict";
import { test } from "node:test";
import { Prng } from "../../src/base/prng.ts";
import { ErrorCode } from "../../protocol/src/kafka/error-codes.ts";
import {
  ApiVersionsRequest,
  ApiVersionsResponse,
} from "../../protocol/src/kafka/messages/18-api-versions.ts";
import { SimCluster } from "../../test/support/sim-cluster.ts";

const versions = { request: ApiVersionsRequest, response: ApiVersionsResponse };
const software = { clientSoftwareName: "test", clientSoftwareVersion: "1" };
const old = { "internal.gofka.version.max": "1" };
const numbers = [1, 2, 3];

class Upgrade {
  readonly cluster: SimCluster;
  readonly #prng: Prng;
  #topics = 0;

  constructor(seed: number) {
    this.cluster = new SimCluster({ nodes: 3, settings: old }, seed);
    this.#prng = new Prng(seed);
  }

  order(): readonly number[] {
    return numbers
      .map((nodeId) => ({ nodeId, place: this.#prng.float() }))
      .sort((a, b) => a.place - b.place)
      .map(({ nodeId }) => nodeId);
  }

  isUp(nodeId: number): boolean {
    return this.cluster.node(nodeId).state === "up";
  }

  /** Stops the node in a random way, and restarts it with support up to the given level. */
  replace(nodeId: number, gofkaVersionMax: number): void {
    const node = this.cluster.node(nodeId);
    const end = this.#prng.below(3);
    if (end === 0) node.stop(1_000, () => {});
    else if (end === 1) node.kill();
    else node.powerCut();
    this.cluster.until("its end", () => node.state === "down" && node.machine.powered);
    node.config = { ...node.config, gofkaVersionMax };
    node.start();
  }

  allUp(): void {
    this.cluster.until("all nodes are up", () => numbers.every((nodeId) => this.isUp(nodeId)));
  }

  /** Creates a topic with two replicas through a random node. Returns the error code. */
  replicated(): number {
    const client = this.cluster.client(1 + this.#prng.below(3));
    const plan = { name: `topic ${++this.#topics}`.replace(" ", "-"), partitions: 1 };
    let code: number | undefined;
    client.admin.createTopics([{ ...plan, replicationFactor: 2 }], (outcome) => {
      code = outcome.ok ? outcome.value.topics[0]!.errorCode : -1;
    });
    this.cluster.until("an answer", () => code !== undefined);
    return code!;
  }

  level(nodeId: number): number {
    const client = this.cluster.client(nodeId);
    const { finalizedFeatures } = this.cluster.ask(client, versions, software);
    return finalizedFeatures.find(({ name }) => name === "gofka.version")!.maxVersionLevel;
  }
}

for (const seed of [1, 2, 3, 4, 5, 6, 7, 8]) {
  test(`upgrades a cluster one node at a time (seed ${seed})`, () => {
    const upgrade = new Upgrade(seed);
    const [first, second, last] = upgrade.order() as [number, number, number];
    for (const [nodeId, latest] of [
      [first, 2],
      [second, 2],
      [first, 1],
      [first, 2],
    ] as const) {
      upgrade.replace(nodeId, latest);
      upgrade.allUp();
      assert.equal(upgrade.replicated(), ErrorCode.UNSUPPORTED_VERSION);
      assert.equal(upgrade.level(nodeId), 1);
    }
    upgrade.replace(last, 2);
    upgrade.allUp();
    const { cluster } = upgrade;
    cluster.until("the level rises", () => numbers.every((nodeId) => upgrade.level(nodeId) === 2));
    assert.equal(upgrade.replicated(), ErrorCode.NONE);

    // A node that is rolled back now keeps exiting, without damaging anything.
    upgrade.replace(first, 1);
    const { deaths } = cluster.node(first);
    cluster.until("it ends", () => cluster.node(first).deaths > deaths + 1);
    assert.equal(upgrade.isUp(first), false);
    const node = cluster.node(first);
    node.config = { ...node.config, gofkaVersionMax: 2 };
    upgrade.allUp();
    assert.equal(upgrade.level(first), 2);
  });
}
