// Runs an example in our driver and reports where the output differs from the recording.

import { StreamsBuilder, TopologyTestDriver, bytes } from "../../src/index.ts";
import type { Topology } from "../../src/index.ts";
import type { Build, Building } from "./building.ts";
import type { Example, ExampleInput, ExampleNode } from "./example.ts";
import { recordedText, writtenText } from "./output-text.ts";
import { streamBuilds } from "./streams.ts";
import { tableBuilds } from "./tables.ts";
import { windowBuilds } from "./windows.ts";

const APPLICATION = "app";
const asBytes = { key: bytes, value: bytes };

const builds: Readonly<Record<string, Build>> = {
  ...streamBuilds,
  ...tableBuilds,
  ...windowBuilds,
};

export function topologyOf(nodes: readonly ExampleNode[], isOptimized = false): Topology {
  const builder = new StreamsBuilder({ isOptimized });
  const parts = new Map<string, unknown>();
  for (const node of nodes) {
    const building: Building = {
      builder,
      node,
      part: (id = "") => parts.get(id),
      keep: (id, part) => parts.set(id, part),
    };
    const build = builds[node.op];
    if (build === undefined) throw new RangeError(`there is no operator ${node.op}`);
    const part = build(building);
    if (node.id !== undefined && part !== undefined) parts.set(node.id, part);
  }
  return builder.build();
}

/** Returns a description of each difference. */
export function differencesOf(
  example: Example,
  defaults: Readonly<Record<string, string>>,
): string[] {
  const config = { ...defaults, ...example.config };
  const topology = topologyOf(example.topology, config["topology.optimization"] === "all");
  const driver = new TopologyTestDriver(topology, {
    applicationId: APPLICATION,
    cacheBytesMax: Number(config["statestore.cache.max.bytes"] ?? 0),
    emitIntervalMs: Number(config["__emit.interval.ms.kstreams.windowed.aggregation__"] ?? 1000),
    onFailure: /Continue/.test(config["processing.exception.handler"] ?? "") ? "continue" : "fail",
    deadLetterTopic: config["errors.dead.letter.queue.topic.name"],
  });
  const differences: string[] = [];
  const compare = (what: string, expected: string, actual: string): void => {
    if (expected !== actual) differences.push(`${what}\n  Kafka: ${expected}\n  ours:  ${actual}`);
  };
  compare("describe", withSortedLists(example.describe), withSortedLists(topology.describe()));
  example.inputs.forEach((input, after) => {
    send(driver, input);
    const recorded = [...example.outputs, ...(example.internal ?? [])]
      .filter((output) => output.after === after)
      .map((output) => recordedText(example, output));
    if (example.error !== undefined && after === example.inputs.length - 1) {
      recorded.push(`fails: ${example.error}`);
    }
    compare(`input ${after}`, recorded.join("\n         "), written(driver, example));
  });
  if (example.error === undefined) {
    compare("dropped", String(example.dropped), String(driver.droppedCount));
  }
  driver.close();
  return differences;
}

/** Internal topics come last, and only if the example shows them. */
function written(driver: TopologyTestDriver, example: Example): string {
  const isInternal = (topic: string): boolean => topic.startsWith(`${APPLICATION}-`);
  const topics = driver.writtenTopics.sort(
    (a, b) => Number(isInternal(a)) - Number(isInternal(b)) || (a < b ? -1 : 1),
  );
  const lines = topics.flatMap((topic) => {
    const records = driver.read(topic, asBytes);
    const isShown = !isInternal(topic) || (example.showInternal ?? []).includes(topic);
    if (!isShown) return [];
    return records.map((record) => writtenText(example, topic, record, isInternal(topic)));
  });
  return lines.join("\n         ");
}

function send(driver: TopologyTestDriver, input: ExampleInput): void {
  if ("advanceWallClockMs" in input) return driver.advanceWallClock(input.advanceWallClockMs);
  const { topic, key = null, value = null, ts: timestamp } = input;
  const headers = Object.entries(input.headers ?? {}).map(([name, each]) => ({
    key: name,
    value: Buffer.from(each),
  }));
  driver.pipe(topic, { key, value, timestamp, headers });
}

/** Kafka lists neighbors and stores in hash table order. */
function withSortedLists(description: string): string {
  const sorted = (list: string): string => list.split(", ").sort().join(", ");
  return description
    .replace(/(?<=(?:-->|<--) ).*/g, sorted)
    .replace(/(?<=stores: \[).*(?=\])/g, sorted);
}
