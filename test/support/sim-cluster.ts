// A simulated cluster without a plan. The test injects faults itself and talks to the nodes over
// the Kafka protocol. Time is virtual, so latencies are exact and independent of machine load.

import { strict as assert } from "node:assert";
import type { ApiPair } from "../../clients/node/src/connection.ts";
import type { Draft, Infer, Message, Shape } from "../../protocol/src/kafka/schema.ts";
import type { ClusterConfig } from "../../simulator/src/worlds/cluster/plan.ts";
import { drawCluster } from "../../simulator/src/worlds/cluster/plan.ts";
import { ClusterWorld } from "../../simulator/src/worlds/cluster/world.ts";
import type { SimNode } from "../../simulator/src/worlds/sim-node.ts";
import type { ClusterClient } from "../../simulator/src/workload/cluster-clients.ts";

/** In virtual time. */
const WITHIN_MS = 60_000;
const SEED = 1;

export class SimCluster {
  readonly world: ClusterWorld;

  /** Starts all nodes except those in `late`. */
  constructor(config: Partial<ClusterConfig>, seed = SEED, late: readonly number[] = []) {
    const calm = {
      latencyMs: 0.2,
      stragglersPerMille: 0,
      syncMs: 1,
      electionMs: new Array(5).fill(1000),
    };
    const plan = drawCluster(seed, { workers: 1, ...calm, ...config, means: {} });
    this.world = new ClusterWorld(plan);
    const nodes = this.world.nodes.filter((_, at) => !late.includes(at + 1));
    for (const node of nodes) node.start();
    this.until("all nodes are up", () => nodes.every(({ state }) => state === "up"));
  }

  get nowMs(): number {
    return this.world.scheduler.nowMs();
  }

  node(nodeId: number): SimNode {
    return this.world.nodes[nodeId - 1]!;
  }

  client(nodeId: number): ClusterClient {
    return this.world.clients.newClient(nodeId);
  }

  pass(spanMs: number): void {
    this.world.scheduler.runFor(spanMs);
  }

  until(what: string, holds: () => boolean, withinMs = WITHIN_MS): void {
    const held = this.world.scheduler.runUntil(holds, withinMs);
    assert.ok(held, `${what}: not within ${withinMs} ms`);
    const { violation } = this.world.verdict;
    assert.equal(violation?.detail ?? "", "", violation?.invariant);
  }

  /** Sends a request to the client's bootstrap node and returns the response. */
  ask<Q extends Shape, R extends Shape>(
    { cluster }: ClusterClient,
    api: ApiPair<Q, R>,
    body: Draft<Message<Q>>,
  ): Infer<Message<R>> {
    let answer: Infer<Message<R>> | undefined;
    let fault = "";
    cluster.callAny(api, body, (outcome) => {
      if (outcome.ok) answer = outcome.value;
      else fault = `${api.request.name}: ${outcome.detail}`;
    });
    this.until(`an answer to ${api.request.name}`, () => answer !== undefined || fault !== "");
    assert.equal(fault, "");
    return answer!;
  }

  /** Partitions the node from all other nodes. Clients can still reach it. */
  cutOff(nodeId: number, forMs: number): void {
    const others = this.world.nodes.map((_, at) => at + 1).filter((each) => each !== nodeId);
    const fault = {
      kind: "cutBoth",
      atMs: 0,
      node: nodeId,
      forMs,
      moment: "now",
      amount: 0,
    } as const;
    this.world.faults.begin({ faults: [{ ...fault, others }] });
    this.pass(1);
  }

  createTopic(client: ClusterClient, name: string, partitions: number): void {
    let code: number | undefined;
    client.admin.createTopics([{ name, partitions, replicationFactor: 1 }], (outcome) => {
      code = outcome.ok ? (outcome.value.topics[0]?.errorCode ?? -1) : -1;
    });
    this.until(`topic ${name}`, () => code !== undefined);
    assert.equal(code, 0);
  }
}
