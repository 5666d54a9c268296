import { strict as assert } from "node:assert";
import { describe, it } from "node:test";
import { parseArguments } from "../../src/cli/arguments.ts";
import { settingForVariable, startSettings } from "../../src/cli/settings/start-settings.ts";

function started(environment: Record<string, string>, ...words: string[]) {
  const args = parseArguments(["start", ...words]);
  assert.ok(args.command === "start");
  return startSettings(args, environment).resolved;
}

describe("settings from the environment", () => {
  for (const [variable, key] of [
    ["KAFKA_NUM_PARTITIONS", "num.partitions"],
    ["KAFKA_CFG_NUM_PARTITIONS", "num.partitions"],
    ["KAFKA_LISTENER_NAME_MY__OWN_SSL_KEY_PASSWORD", "listener.name.my_own.ssl.key.password"],
    ["KAFKA_LISTENER_NAME_MY___OWN_SSL_KEY_PASSWORD", "listener.name.my-own.ssl.key.password"],
    ["KAFKA_ZOOKEEPER_CONNECT", "zookeeper.connect"],
    ["CLUSTER_ID", "gofka.cluster.id"],
    ["KAFKA_HOME", undefined],
    ["KAFKA_OPTS", undefined],
    ["KAFKA_HEAP_OPTS", undefined],
    ["NUM_PARTITIONS", undefined],
  ] as const) {
    it(`maps ${variable} to ${key ?? "no setting"}`, () =>
      assert.equal(settingForVariable(variable), key));
  }

  it("accepts the CLUSTER_ID that most Compose files use", () => {
    const resolved = started({ CLUSTER_ID: "MkU3OEVBNTcwNTJENDM2Qk" }, "--env-settings");
    assert.equal(
      "settings" in resolved && resolved.settings.quorum.clusterId,
      "MkU3OEVBNTcwNTJENDM2Qk",
    );
  });

  it("resolves properties-file escapes, like Kafka's images", () => {
    const variables = {
      KAFKA_SSL_KEYSTORE_KEY: "-----BEGIN\\nx\\\\y",
      KAFKA_BROKER_RACK: "a\\u12",
    };
    const resolved = started(variables, "--env-settings");
    assert.ok("settings" in resolved);
    const { staticProperties } = resolved.settings;
    assert.equal(staticProperties["ssl.keystore.key"], "-----BEGIN\nx\\y");
    assert.equal(staticProperties["broker.rack"], "a\\u12");
  });

  const environment = { KAFKA_NUM_PARTITIONS: "5", KAFKA_NODE_ID: "3", KAFKA_HOME: "/opt/kafka" };

  it("reads variables with --env-settings, and lets --set override them", () => {
    const resolved = started(environment, "--env-settings", "--set", "node.id=4");
    assert.ok("settings" in resolved);
    assert.equal(resolved.settings.numPartitions, 5);
    assert.equal(resolved.settings.nodeId, 4);
    assert.deepEqual(resolved.warnings, []);
  });

  it("warns once about ignored variables without --env-settings", () => {
    const resolved = started(environment);
    assert.ok("settings" in resolved);
    assert.equal(resolved.settings.numPartitions, 1);
    assert.deepEqual(resolved.warnings, [
      "ignoring KAFKA_NUM_PARTITIONS and 1 more in the environment; " +
        "add --env-settings to read such variables",
    ]);
    const others = started({
      KAFKA_HOME: "/opt/kafka",
      KAFKA_PORT: "tcp://10.0.0.1:9092",
      CLUSTER_ID: "x",
    });
    assert.deepEqual("warnings" in others && others.warnings, []);
  });

  it("names the variable in errors and warnings", () => {
    assert.deepEqual(started({ KAFKA_NUM_PARTITIONS: "many" }, "--env-settings"), {
      problems: [
        "KAFKA_NUM_PARTITIONS: Invalid value many for configuration num.partitions: " +
          "Not a number of type INT",
      ],
    });
    const misspelt = started({ KAFKA_NUM_PARTITION: "5" }, "--env-settings");
    assert.deepEqual("warnings" in misspelt && misspelt.warnings, [
      "KAFKA_NUM_PARTITION is not a known setting; did you mean num.partitions?",
    ]);
  });
});
