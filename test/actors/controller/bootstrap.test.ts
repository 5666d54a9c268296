import assert from "node:assert/strict";
import { test } from "node:test";
import { brokerConfigs } from "../../../src/actors/controller/bootstrap.ts";
import { contextOf } from "./plan-context.ts";

test("imports those of Kafka's dynamic configs that are valid together on this node", () => {
  const { own, allBrokers, refusedConfigs } = brokerConfigs(contextOf(), {
    metadataVersion: 30,
    nextProducerId: 0,
    ownConfigs: { "num.io.threads": "64", "listener.name.plaintext.ssl.keystore.type": "PEM" },
    acls: [],
    tokens: [],
    scramUsers: [],
    quotas: [],
    allBrokersConfigs: {
      "log.cleaner.min.compaction.lag.ms": "100",
      "log.cleaner.max.compaction.lag.ms": "200",
      "log.flush.interval.ms": "-1",
      "max.connections": "0",
    },
  });
  assert.deepEqual(own, { "num.io.threads": "64" });
  assert.deepEqual(allBrokers, {
    "log.cleaner.min.compaction.lag.ms": "100",
    "log.cleaner.max.compaction.lag.ms": "200",
  });
  assert.deepEqual(refusedConfigs, [
    "listener.name.plaintext.ssl.keystore.type",
    "log.flush.interval.ms",
    "max.connections",
  ]);
});
