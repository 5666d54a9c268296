// A consumer without access to its group fails instead of retrying forever.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import type { ClientError } from "../../src/client-error.ts";
import { Cluster } from "../../src/cluster.ts";
import { GroupConsumer } from "../../src/group/group-consumer.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import { realRandom } from "../../../../protocol/src/adapters/random.ts";
import { Stage } from "../stage.ts";

const code = ErrorCode.GROUP_AUTHORIZATION_FAILED;

function staged() {
  const stage = new Stage();
  const broker = stage.broker();
  broker.addTopic("t", 1);
  const found = { nodeId: -1, host: "", port: -1, errorCode: code, errorMessage: null };
  broker.others.set("FindCoordinator", () => ({ coordinators: [{ key: "g", ...found }] }));
  const ports = { ...stage.ports, random: realRandom };
  return { stage, cluster: new Cluster(ports, { bootstrap: [broker.address] }) };
}

describe("a consumer without access to its group", () => {
  for (const protocol of ["classic", "consumer"] as const) {
    it(`fails to join: ${protocol}`, () => {
      const { stage, cluster } = staged();
      const consumer = new GroupConsumer(cluster, { groupId: "g", protocol });
      consumer.subscribe(["t"]);
      let failure: ClientError | undefined;
      consumer.poll(60_000, (_, reason) => (failure = reason));
      stage.until(() => failure !== undefined, 5_000);
      assert.equal(failure?.code, "GROUP_AUTHORIZATION_FAILED");
    });
  }

  it("fails to fetch offsets for manually assigned partitions", () => {
    const { stage, cluster } = staged();
    const fixedPartitions = [{ topic: "t", partition: 0 }];
    const consumer = new GroupConsumer(cluster, { groupId: "g", fixedPartitions });
    let failure: ClientError | undefined;
    consumer.poll(60_000, (_, reason) => (failure = reason));
    stage.until(() => failure !== undefined, 5_000);
    assert.equal(failure?.code, "GROUP_AUTHORIZATION_FAILED");
  });
});
