import assert from "node:assert/strict";
import { test } from "node:test";
import { ConfigWarnings } from "../../../src/actors/controller/config-warnings.ts";
import { planChangeConfigs } from "../../../src/actors/controller/operations/change-configs.ts";
import { MetadataImage, ResourceType } from "../../../src/metadata/image.ts";
import type { MetadataRecord } from "../../../protocol/src/kafka/records/metadata-record.ts";
import { contextOf, settingsOf } from "./plan-context.ts";

const { TOPIC, BROKER, GROUP } = ResourceType;

function config(type: number, resource: string, name: string, value: string): MetadataRecord {
  const record = { resourceType: type, resourceName: resource, name, value };
  return { kind: "ConfigRecord", value: record };
}

function listener() {
  const logged: Readonly<Record<string, unknown>>[] = [];
  const log = (_level: string, _event: string, fields?: Readonly<Record<string, unknown>>): void =>
    void logged.push(fields ?? {});
  const started = settingsOf({ "log.flush.interval.ms": "700" }).config;
  return { logged, warnings: new ConfigWarnings(1, started, { log }) };
}

test("warns once about each invalid stored config, and names the value that applies instead", () => {
  const { logged, warnings } = listener();
  const image = new MetadataImage();
  const records = [
    config(BROKER, "", "log.flush.interval.ms", "-1"),
    config(BROKER, "1", "max.connections", "0"),
    config(BROKER, "2", "max.connections", "0"),
    config(BROKER, "1", "listener.name.plaintext.ssl.keystore.password", "x".repeat(40_000)),
    config(TOPIC, "orders", "retention.ms", "soon"),
    config(GROUP, "billing", "consumer.session.timeout.ms", "1.5"),
    config(BROKER, "", "log.retention.ms", "5"),
  ];
  image.advance({ records, lastOffset: 6 });
  warnings.check(image, records.slice(0, 1));
  warnings.check(image, records);
  const texts = logged.map(({ resource, name, value, instead }) =>
    [resource, name, value, "->", instead].join(" "),
  );
  assert.deepEqual(texts.sort(), [
    "all brokers log.flush.interval.ms -1 -> 700",
    "broker 1 listener.name.plaintext.ssl.keystore.password [hidden] -> [hidden]",
    "broker 1 max.connections 0 -> 2147483647",
    "group billing consumer.session.timeout.ms 1.5 -> 45000",
    "topic orders retention.ms soon -> 604800000",
  ]);
});

test("an invalid stored config doesn't block other changes", () => {
  const context = contextOf();
  const bad = [config(BROKER, "", "log.flush.interval.ms", "-1")];
  context.image.advance({ records: bad, lastOffset: context.image.lastOffset + 1 });
  const change = (name: string, value: string) => {
    const resource = { type: BROKER, name: "" };
    const changes = [{ name, operation: 0, value }];
    return planChangeConfigs(context, [{ resource, changes }]).results[0]!.errorMessage;
  };
  assert.equal(change("log.retention.ms", "7000"), null);
  assert.match(change("log.retention.ms", "0")!, /log\.retention\.ms must be/);
  for (const value of ["-1", "-2"]) {
    assert.match(change("log.flush.interval.ms", value)!, /Value must be at least 0/);
  }
});
