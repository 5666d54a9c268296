// The metadata leader is killed, and clients immediately send requests to the other nodes. The next
// controller must serve each request, without an error about a missing controller.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { ZERO_UUID } from "../../protocol/src/base/uuid.ts";
import type { ApiPair } from "../../clients/node/src/connection.ts";
import { ErrorCode } from "../../protocol/src/kafka/error-codes.ts";
import {
  CreateTopicsRequest,
  CreateTopicsResponse,
} from "../../protocol/src/kafka/messages/19-create-topics.ts";
import {
  DeleteTopicsRequest,
  DeleteTopicsResponse,
} from "../../protocol/src/kafka/messages/20-delete-topics.ts";
import {
  InitProducerIdRequest,
  InitProducerIdResponse,
} from "../../protocol/src/kafka/messages/22-init-producer-id.ts";
import {
  AlterConfigsRequest,
  AlterConfigsResponse,
} from "../../protocol/src/kafka/messages/33-alter-configs.ts";
import {
  CreatePartitionsRequest,
  CreatePartitionsResponse,
} from "../../protocol/src/kafka/messages/37-create-partitions.ts";
import {
  ElectLeadersRequest,
  ElectLeadersResponse,
} from "../../protocol/src/kafka/messages/43-elect-leaders.ts";
import {
  IncrementalAlterConfigsRequest,
  IncrementalAlterConfigsResponse,
} from "../../protocol/src/kafka/messages/44-incremental-alter-configs.ts";
import {
  DescribeQuorumRequest,
  DescribeQuorumResponse,
} from "../../protocol/src/kafka/messages/55-describe-quorum.ts";
import {
  UpdateFeaturesRequest,
  UpdateFeaturesResponse,
} from "../../protocol/src/kafka/messages/57-update-features.ts";
import type { Draft, Message, Shape } from "../../protocol/src/kafka/schema.ts";
import { SimCluster } from "../../test/support/sim-cluster.ts";

const TOPIC = 2;
const SET = 0;
const timeoutMs = 4_500;
const configs = [{ name: "retention.ms", value: "1000" }];
const old = { resourceType: TOPIC, resourceName: "old" };
const quorumApi = { request: DescribeQuorumRequest, response: DescribeQuorumResponse };
const quorum = {
  topics: [{ topicName: "__cluster_metadata", partitions: [{ partitionIndex: 0 }] }],
};

function row<Q extends Shape, R extends Shape>(
  request: Message<Q>,
  response: Message<R>,
  body: Draft<Message<Q>>,
) {
  return { name: request.name, api: { request, response } as ApiPair<Shape, Shape>, body };
}

const requests = [
  row(CreateTopicsRequest, CreateTopicsResponse, {
    topics: [{ name: "new", numPartitions: 1, replicationFactor: 1, assignments: [], configs }],
    timeoutMs,
  }),
  row(CreatePartitionsRequest, CreatePartitionsResponse, {
    topics: [{ name: "old", count: 5, assignments: null }],
    timeoutMs,
    validateOnly: false,
  }),
  row(AlterConfigsRequest, AlterConfigsResponse, {
    resources: [{ ...old, configs }],
    validateOnly: false,
  }),
  row(IncrementalAlterConfigsRequest, IncrementalAlterConfigsResponse, {
    resources: [{ ...old, configs: [{ ...configs[0]!, configOperation: SET }] }],
    validateOnly: false,
  }),
  row(InitProducerIdRequest, InitProducerIdResponse, {
    transactionalId: null,
    transactionTimeoutMs: 60_000,
  }),
  row(ElectLeadersRequest, ElectLeadersResponse, { topicPartitions: null, timeoutMs }),
  row(UpdateFeaturesRequest, UpdateFeaturesResponse, { featureUpdates: [], timeoutMs }),
  row(DeleteTopicsRequest, DeleteTopicsResponse, {
    topics: [{ name: "old", topicId: ZERO_UUID }],
    timeoutMs,
  }),
];

function leaderOf(cluster: SimCluster): number {
  const asker = cluster.client(1);
  let leaderId = -1;
  cluster.until("a controller is elected", () => {
    const [topic] = cluster.ask(asker, quorumApi, quorum).topics;
    const { errorCode, leaderId: told } = topic!.partitions[0]!;
    if (errorCode === ErrorCode.NONE) leaderId = told;
    return leaderId > 0;
  });
  return leaderId;
}

/** Returns all error codes in a response, at any depth. */
function codesIn(answer: unknown): number[] {
  if (typeof answer !== "object" || answer === null) return [];
  return Object.entries(answer).flatMap(([field, value]) =>
    field === "errorCode" ? [value as number] : codesIn(value),
  );
}

describe("after its controller is killed, a cluster", () => {
  const cluster = new SimCluster({ nodes: 3 });
  cluster.createTopic(cluster.client(1), "old", 3);

  const leader = (): number => leaderOf(cluster);

  for (const { name, api, body } of requests) {
    it(`serves ${name} without an error`, () => {
      const victim = leader();
      const asked = cluster.client((victim % 3) + 1);
      let isConnected = false;
      asked.cluster.refresh(["old"], () => (isConnected = true));
      cluster.until("the client is connected", () => isConnected);
      cluster.node(victim).kill();
      const codes = codesIn(cluster.ask(asked, api, body));
      assert.ok(
        codes.every((code) => code === ErrorCode.NONE || code === ErrorCode.ELECTION_NOT_NEEDED),
        `${codes.join()}`,
      );
      cluster.node(victim).start();
      cluster.until("it is up again", () => cluster.node(victim).state === "up");
    });
  }
});

describe("a controller that is killed during a request", () => {
  // The seed decides how many of these delays fall between the commit and the response.
  const cluster = new SimCluster({ nodes: 3 }, 3);
  const createApi = { request: CreateTopicsRequest, response: CreateTopicsResponse };

  const codes: number[] = [];
  /** Covers the request in transit, the commit, and the response in transit. */
  for (const afterMs of [0, 0.2, 0.4, 0.6, 0.8, 1, 1.5, 2, 2.5, 3, 3.5, 4, 5]) {
    it(`doesn't cause TOPIC_ALREADY_EXISTS when killed after ${afterMs} ms`, () => {
      const victim = leaderOf(cluster);
      const asked = cluster.client((victim % 3) + 1);
      let isConnected = false;
      asked.cluster.refresh([], () => (isConnected = true));
      cluster.until("the client is connected", () => isConnected);
      let answer: CreateTopicsResponse | undefined;
      const topic = { numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] };
      const topics = [{ name: `after-${afterMs}`, ...topic }];
      asked.cluster.callAny(createApi, { topics, timeoutMs }, (outcome) => {
        assert.ok(outcome.ok);
        answer = outcome.value;
      });
      cluster.pass(afterMs);
      cluster.node(victim).kill();
      cluster.until("it is answered", () => answer !== undefined);
      const { errorCode, errorMessage } = answer!.topics[0]!;
      codes.push(errorCode);
      if (errorCode !== ErrorCode.NONE) {
        assert.equal(errorCode, ErrorCode.NOT_CONTROLLER);
        assert.match(errorMessage ?? "", /may have been carried out/);
      }
      cluster.node(victim).start();
      cluster.until("it is up again", () => cluster.node(victim).state === "up");
    });
  }

  it("is often followed by a controller that completes the request", () => {
    const done = codes.filter((code) => code === ErrorCode.NONE);
    assert.ok(done.length > codes.length / 3, codes.join());
  });
});
