import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { describe, test } from "node:test";
import { resolveBrokerSettings, withDynamicConfigs } from "../../src/config/broker-config.ts";
import type { DescribedConfig } from "../../src/config/describe.ts";
import {
  describeBrokerConfigs,
  describeBrokerDefaults,
  describeTopicConfigs,
} from "../../src/config/describe.ts";

function broker(properties: Record<string, string>) {
  const resolved = resolveBrokerSettings(properties);
  assert.ok("settings" in resolved, JSON.stringify(resolved));
  return resolved.settings;
}

const sourceNames = [
  "",
  "DYNAMIC_TOPIC_CONFIG",
  "DYNAMIC_BROKER_CONFIG",
  "DYNAMIC_DEFAULT_BROKER_CONFIG",
  "STATIC_BROKER_CONFIG",
  "DEFAULT_CONFIG",
];

describe("DescribeConfigs", () => {
  test("describes a topic the same way as Kafka", () => {
    const levels = withDynamicConfigs(
      broker({ "log.retention.hours": "100" }),
      { "log.retention.ms": "5000000" },
      { "log.retention.ms": "6000000", "min.insync.replicas": "1" },
    );
    const overrides = {
      "cleanup.policy": "compact",
      "leader.replication.throttled.replicas": "0:1",
      "follower.replication.throttled.replicas": "",
    };
    const rows = readFileSync(new URL("./kafka-4.3-described.tsv", import.meta.url), "utf8")
      .trimEnd()
      .split("\n")
      .filter((line) => !line.startsWith("#"));
    const ours = describeTopicConfigs(levels, overrides, null)
      .filter(({ name }) => !name.startsWith("gofka."))
      .map(({ name, value, source, synonyms }) => {
        const said = synonyms.map((s) => `${s.name}=${s.value}@${sourceNames[s.source]}`);
        return [name, value, sourceNames[source], said.join(" ")].join("\t");
      });
    assert.deepEqual(ours, rows);
  });

  test("never returns a secret", () => {
    const levels = broker({ "ssl.keystore.password": "hunter2", "ssl.key.password": "hunter3" });
    const all = describeBrokerConfigs(levels, null);
    assert.ok(!JSON.stringify(all).includes("hunter"));
    const secret = all.find(({ name }) => name === "ssl.keystore.password");
    assert.equal(secret?.value, null);
    assert.equal(secret?.isSensitive, true);
    assert.equal(secret?.source, 4);
    assert.equal(secret?.type, 9);
  });

  test("marks read-only broker configs", () => {
    const levels = broker({ "num.partitions": " 3 ", "log.preallocate": "TRUE" });
    const [partitions, threads, preallocate] = [
      "num.partitions",
      "num.io.threads",
      "log.preallocate",
    ].map((key) => describeBrokerConfigs(levels, [key])[0]);
    assert.equal(partitions?.readOnly, true);
    assert.equal(partitions?.value, "3");
    assert.equal(threads?.readOnly, false);
    assert.equal(threads?.source, 5);
    assert.equal(preallocate?.value, "true");
  });

  test("omits internal keys unless they're set", () => {
    const names = (properties: Record<string, string>): string[] =>
      describeBrokerConfigs(broker(properties), null).map(({ name }) => name);
    assert.ok(!names({}).includes("unstable.api.versions.enable"));
    assert.ok(
      names({ "unstable.api.versions.enable": "true" }).includes("unstable.api.versions.enable"),
    );
    assert.ok(
      names({ "listener.name.a.ssl.keystore.type": "PEM" }).includes(
        "listener.name.a.ssl.keystore.type",
      ),
    );
  });

  test("lists only the cluster defaults that are set", () => {
    const described = describeBrokerDefaults({ "log.retention.ms": "6000000" }, null);
    assert.deepEqual(
      described.map(({ name, value, source }) => [name, value, source]),
      [["log.retention.ms", "6000000", 3]],
    );
  });

  test("reports each unit's key separately, without converting between them", () => {
    const levels = broker({ "log.retention.hours": "100" });
    const [minutes, hours, ms] = ["minutes", "hours", "ms"].map(
      (unit) => describeBrokerConfigs(levels, [`log.retention.${unit}`])[0],
    );
    assert.deepEqual([minutes?.value, minutes?.source], [null, 5]);
    assert.deepEqual([hours?.value, hours?.source], ["100", 4]);
    assert.deepEqual([ms?.value, ms?.source], [null, 5], "unset, even if a synonym is set");
  });

  test("keeps every digit of a 64-bit number", () => {
    const [flush] = describeTopicConfigs(broker({}), {}, ["flush.messages"]);
    assert.equal(flush?.value, "9223372036854775807");
  });

  test("skips unknown keys", () => {
    assert.deepEqual(describeTopicConfigs(broker({}), {}, ["no.such"]), []);
  });
});

test("an unknown broker key is listed without its value, which may be a secret", () => {
  const settings = withDynamicConfigs(broker({}), { "plugin.token": "a secret" }, {});
  const [{ value, isSensitive, readOnly, type, synonyms }] = describeBrokerConfigs(settings, [
    "plugin.token",
  ]) as [DescribedConfig];
  assert.deepEqual([value, isSensitive, readOnly, type], [null, true, true, 0]);
  assert.deepEqual(synonyms, [{ name: "plugin.token", value: null, source: 2 }]);
});
