// A topic change may take longer than the node's request.timeout.ms if the client's timeout allows
// it.

import assert from "node:assert/strict";
import { it } from "node:test";
import { ErrorCode } from "../../protocol/src/kafka/error-codes.ts";
import {
  CreateTopicsRequest,
  CreateTopicsResponse,
} from "../../protocol/src/kafka/messages/19-create-topics.ts";
import { SimCluster } from "../../test/support/sim-cluster.ts";

const api = { request: CreateTopicsRequest, response: CreateTopicsResponse };
const NODE_TIMEOUT_MS = 1_000;

// Try each node, to cover both the active controller and forwarding.
for (const nodeId of [1, 2, 3]) {
  it(`CreateTopics on slow disks may take as long as the client's timeout (node ${nodeId})`, () => {
    const settings = { "request.timeout.ms": String(NODE_TIMEOUT_MS) };
    const cluster = new SimCluster({ nodes: 3, settings });
    for (const { disk } of cluster.world.nodes) disk.options = { ...disk.options, latencyMs: 20 };
    const create = (name: string, timeoutMs: number) => {
      const fromMs = cluster.nowMs;
      const topics = [
        { name, numPartitions: 900, replicationFactor: 1, assignments: [], configs: [] },
      ];
      let code: number | undefined;
      cluster
        .client(nodeId)
        .cluster.callAny(
          api,
          { topics, timeoutMs },
          (outcome) => (code = outcome.ok ? outcome.value.topics[0]!.errorCode : -1),
          { timeoutMs: 2 * timeoutMs },
        );
      cluster.until("an answer", () => code !== undefined);
      return { code, tookMs: cluster.nowMs - fromMs };
    };
    const patient = create("patient", 60_000);
    assert.equal(patient.code, ErrorCode.NONE);
    assert.ok(patient.tookMs > 3 * NODE_TIMEOUT_MS, `${patient.tookMs} ms`);
    assert.equal(create("hasty", 2 * NODE_TIMEOUT_MS).code, ErrorCode.REQUEST_TIMED_OUT);
  });
}
