// Invalid options are rejected by the call that receives them.

import { strict as assert } from "node:assert";
import { describe, it } from "node:test";
import type { ConsumerOptions, ProducerOptions } from "../../src/index.ts";
import { Kafka } from "../../src/index.ts";

const kafka = new Kafka({ brokers: "127.0.0.1:1" });

describe("kafka.consumer()", () => {
  for (const [options, problem] of [
    [{ maxBytes: 3e9 }, /maxBytes has to be a number from 1 to 2147483647/],
    [{ sessionTimeout: Infinity }, /sessionTimeout has to be a number from 1 to/],
    [{ maxWaitTimeInMs: "500" }, /maxWaitTimeInMs has to be a number from 0 to/],
    [{ offsetReset: "first" }, /offsetReset has to be earliest, latest, none or by_duration/],
    [{ partitionAssigners: ["roundRobin"] }, /each element is one of range, roundrobin/],
    [{ partitionAssigners: [] }, /partitionAssigners is empty/],
    [{ retry: { retires: 5 } }, /retry has no option retires; did you mean retries\?/],
  ] as const) {
    it(`rejects ${JSON.stringify(options)}`, () => {
      const given = { groupId: "g", ...options } as unknown as ConsumerOptions;
      assert.throws(() => kafka.consumer(given), problem);
    });
  }
});

describe("kafka.producer()", () => {
  for (const [options, problem] of [
    [{ transactionTimeout: 1e12 }, /transactionTimeout has to be a number from 1 to/],
    [{ transactionalId: "" }, /transactionalId is empty/],
    [{ retry: { retries: "5" } }, /retries has to be a number of at least 0/],
  ] as const) {
    it(`rejects ${JSON.stringify(options)}`, () => {
      assert.throws(() => kafka.producer(options as unknown as ProducerOptions), problem);
    });
  }
});

describe("kafkajs options", () => {
  it("for retries are accepted", () => {
    const retry = {
      retries: 3,
      initialRetryTime: 100,
      maxRetryTime: 5_000,
      multiplier: 3,
      factor: 0,
    };
    const client = new Kafka({ brokers: "127.0.0.1:1", retry });
    client.producer({ retry });
    client.consumer({ groupId: "g", retry });
  });
});
