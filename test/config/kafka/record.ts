// Records how real Kafka 4.3.1 responds to every value of valuesFor(), for every key: `starts.tsv`
// at startup, `changes.tsv` as a dynamic change, and `together.tsv` for related settings.
//
//   node test/config/kafka/record.ts      [starts] [together] [changes]
//
// Needs Java and the Maven artifacts.

import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { classPath, startKafka } from "../../../bench/peer/kafka.ts";
import type { ConfigDefinition } from "../../../src/config/definition.ts";
import { groupKeys, kafkaBrokerKeys, kafkaTopicKeys } from "../../../src/config/keys.ts";
import { ResourceType } from "../../../src/metadata/image.ts";
import {
  IncrementalAlterConfigsRequest,
  IncrementalAlterConfigsResponse,
} from "../../../protocol/src/kafka/messages/44-incremental-alter-configs.ts";
import { TestClient } from "../../support/kafka-client.ts";
import { valuesFor } from "../values.ts";
import { relatedSettings } from "./related.ts";
import { reasonOf, writeRows } from "./rows.ts";
import type { Row } from "./rows.ts";

const here = import.meta.dirname;
const api = {
  request: IncrementalAlterConfigsRequest,
  response: IncrementalAlterConfigsResponse,
};

function startVerdicts(settings: readonly Readonly<Record<string, string>>[]): readonly string[] {
  const lines = settings.map((one) =>
    Object.entries(one)
      .map(([name, value]) => `${name}=${value}`)
      .join("\u0001"),
  );
  const { stdout, stderr, status } = spawnSync(
    "java",
    [
      "-Dorg.slf4j.simpleLogger.defaultLogLevel=off",
      ...["-cp", classPath(), join(here, "Starts.java")],
    ],
    { input: `${lines.join("\n")}\n`, encoding: "utf8", maxBuffer: 1 << 26 },
  );
  const verdicts = stdout.trimEnd().split("\n");
  if (status !== 0 || verdicts.length !== lines.length) throw new Error(stderr);
  return verdicts;
}

function everyValue(definitions: Iterable<ConfigDefinition>): readonly [string, string][] {
  return [...definitions].flatMap((definition) =>
    valuesFor(definition).map((value): [string, string] => [definition.name, value]),
  );
}

function recordStarts(): void {
  const tried = everyValue(kafkaBrokerKeys.values());
  const verdicts = startVerdicts(tried.map(([name, value]) => ({ [name]: value })));
  const rows = tried.map(([name, value], at): Row => ({
    level: "start",
    name,
    value,
    verdict: verdicts[at]!,
  }));
  writeRows(join(here, "starts.tsv"), "What Kafka 4.3.1 says when it is started with", rows);
}

function recordTogether(): void {
  const tried = relatedSettings();
  const verdicts = startVerdicts(tried);
  const lines = tried.map((settings, at) => {
    const pairs = Object.entries(settings).map(([name, value]) => `${name}=${value}`);
    return `${reasonOf("", verdicts[at]!)}\t${pairs.join(" ")}\n`;
  });
  const heading = "# Kafka 4.3.1's verdict on starting with settings that have to go together.\n";
  writeFileSync(join(here, "together.tsv"), heading + lines.join(""));
}

async function recordChanges(): Promise<void> {
  const broker = await startKafka();
  const client = new TestClient(broker.bootstrap);
  const ask = async (resourceType: number, resourceName: string, name: string, value: string) => {
    const configs = [{ name, configOperation: 0, value }];
    const resources = [{ resourceType, resourceName, configs }];
    const { responses } = await client.ask(api, { resources, validateOnly: true });
    const { errorCode, errorMessage } = responses[0]!;
    return errorCode === 0 ? "ok" : (errorMessage ?? "");
  };
  try {
    await client.createTopic("t");
    const dynamic = [...kafkaBrokerKeys.values()].filter(({ scope }) => scope !== "read-only");
    const levels = [
      ["all brokers", ResourceType.BROKER, "", dynamic],
      ["broker", ResourceType.BROKER, "1", dynamic],
      ["topic", ResourceType.TOPIC, "t", kafkaTopicKeys.values()],
      ["group", ResourceType.GROUP, "g", groupKeys.values()],
    ] as const;
    const rows: Row[] = [];
    for (const [level, type, resource, definitions] of levels) {
      for (const [name, value] of everyValue(definitions)) {
        rows.push({ level, name, value, verdict: await ask(type, resource, name, value) });
      }
    }
    writeRows(join(here, "changes.tsv"), "What Kafka 4.3.1 says to a change of", rows);
  } finally {
    client.close();
    await broker.stop();
  }
}

const parts = process.argv.slice(2);
const isWanted = (part: string): boolean => parts.length === 0 || parts.includes(part);
if (isWanted("starts")) recordStarts();
if (isWanted("together")) recordTogether();
if (isWanted("changes")) await recordChanges();
