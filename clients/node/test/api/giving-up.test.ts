// Undeliverable messages are rejected eventually, or immediately if the error is permanent.

import assert from "node:assert/strict";
import { test } from "node:test";
import { settingsOf } from "../../src/api/client-settings.ts";
import { KafkaProducer } from "../../src/api/kafka-producer.ts";
import { Session } from "../../src/api/session.ts";
import type { ClientError } from "../../src/client-error.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import { realRandom } from "../../../../protocol/src/adapters/random.ts";
import { Stage } from "../stage.ts";

function staged() {
  const stage = new Stage();
  const broker = stage.broker();
  broker.addTopic("t", 1);
  broker.addTopic("other", 1);
  const settings = settingsOf({ brokers: "broker1:9092" }, { ...stage.ports, random: realRandom });
  const producer = new KafkaProducer(new Session(settings), {});
  /** Sends a message that will fail, and returns the error and the elapsed seconds. */
  const refused = async (topic: string): Promise<ClientError & { readonly seconds: number }> => {
    let reason: ClientError | undefined;
    const sent = producer.send({ topic, messages: [{ value: "x" }] });
    sent.catch((error: ClientError) => (reason = error));
    for (let seconds = 0; seconds < 600; seconds++) {
      stage.pass(1_000);
      await new Promise<void>((resolve) => setImmediate(resolve));
      if (reason !== undefined) return Object.assign(reason, { seconds });
    }
    throw new Error("the send is still pending");
  };
  return { stage, broker, producer, refused };
}

for (const [what, topic] of [
  ["a known topic", "t"],
  ["a topic that was never written to", "other"],
] as const) {
  for (const isSilent of [true, false]) {
    const how = isSilent ? "doesn't respond" : "is down";
    test(`retries for about two minutes if the broker ${how}: ${what}`, async () => {
      const { stage, broker, producer, refused } = staged();
      await stage.settled(producer.send({ topic: "t", messages: [{ value: "first" }] }));
      broker.spoil = () => (isSilent ? "silence" : "reset before");
      const { seconds } = await refused(topic);
      assert.ok(seconds > 100 && seconds < 200, `${seconds} s`);
    });
  }
}

test("fails immediately without permission to write", async () => {
  const { stage, broker, producer, refused } = staged();
  await stage.settled(producer.connect());
  const errorCode = ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
  broker.spoil = ({ name }) => (name === "InitProducerId" ? { errorCode } : undefined);
  const { seconds, message } = await refused("t");
  assert.match(message, /^CLUSTER_AUTHORIZATION_FAILED: .* needs IDEMPOTENT_WRITE permission/);
  assert.ok(seconds < 3, `${seconds} s`);
});

test("retries for about two minutes while the producer has no id yet", async () => {
  const { stage, broker, producer, refused } = staged();
  await stage.settled(producer.connect());
  broker.spoil = ({ name }) => (name === "InitProducerId" ? "reset before" : undefined);
  const { seconds } = await refused("t");
  assert.ok(seconds > 100 && seconds < 200, `${seconds} s`);
});
