// Runs an example as an application against a cluster. Each record is sent only after the
// application has fully processed the previous one.

import { setTimeout as pause } from "node:timers/promises";
import { Client } from "../../../node/src/promises.ts";
import { tcpSockets } from "../../../../src/net/sockets.ts";
import { realClock } from "../../../../protocol/src/adapters/clock.ts";
import { Streams } from "../../src/index.ts";
import type { Example, ExampleInput, ExampleNode } from "./example.ts";
import { recordedText, writtenText } from "./output-text.ts";
import { topologyOf } from "./run.ts";

/** Output that is still missing after this time is a difference. */
const GIVE_UP_MS = 10_000;
/** The application is idle once it has processed nothing for this long. */
const QUIET_MS = 150;

/** Returns the reason why an example can't run on a cluster, if any. */
export function leftOut({ inputs, quirk, error, config = {} }: Example): string | undefined {
  if (quirk !== undefined || error !== undefined) return "it differs from Kafka Streams on purpose";
  if (inputs.some((input) => "advanceWallClockMs" in input)) return "it moves the clock";
  if (Object.keys(config).some((name) => name.startsWith("errors."))) return "it names topics";
  return undefined;
}

export class ClusterRun {
  readonly #brokers: string;
  readonly #client: Client;
  readonly #runId = Date.now().toString(36);

  constructor(brokers: string) {
    this.#brokers = brokers;
    const [host = "", port] = brokers.split(":");
    const bootstrap = [{ host, port: Number(port) }];
    this.#client = new Client({ sockets: tcpSockets, clock: realClock }, { bootstrap });
  }

  /** Returns a description of each difference. */
  async differencesOf(
    example: Example,
    defaults: Readonly<Record<string, string>>,
  ): Promise<string[]> {
    const config = { ...defaults, ...example.config };
    const prefix = `${example.name}-${this.#runId}-`;
    const topology = topologyOf(
      example.topology.map((node) => withPrefix(node, prefix)),
      config["topology.optimization"] === "all",
    );
    const topics = new Set(
      example.topology.flatMap(({ topic }) => (topic === undefined ? [] : [`${prefix}${topic}`])),
    );
    // The records' timestamps are from 1970.
    const configs = { "retention.ms": "-1" };
    for (const name of topics) await this.#client.createTopic({ name, partitions: 1, configs });
    await using app = new Streams(topology, {
      applicationId: `${prefix}app`,
      brokers: this.#brokers,
      commitIntervalMs: 50,
      cacheBytesMax: Number(config["statestore.cache.max.bytes"] ?? 0),
    });
    await app.start();
    const globals = new Set(
      topology.globalStores.flatMap(({ source }) => {
        const node = topology.nodes.get(source);
        return node?.kind === "source" ? node.topics : [];
      }),
    );
    const written = this.#read(example, prefix);
    for (const [at, input] of example.inputs.entries()) {
      const before = processedBy(app);
      await this.#send(prefix, input);
      const expected = example.outputs.filter(({ after }) => after <= at).length;
      const isGlobal = "topic" in input && globals.has(prefix + input.topic);
      await untilQuiet(app, () => {
        return written.count >= expected && (isGlobal || processedBy(app) > before);
      });
    }
    written.stop();
    return written.differences();
  }

  #read(example: Example, prefix: string) {
    const outputs = new Set(
      example.topology.filter(({ op }) => op === "to").map(({ topic }) => topic!),
    );
    const lines = new Map([...outputs].map((topic): [string, string[]] => [topic, []]));
    const places = [...outputs].map((topic) => ({
      topic: prefix + topic,
      partition: 0,
      offset: 0,
    }));
    const consumer = this.#client.consumer(places);
    const progress = {
      count: 0,
      stop: () => consumer.close(),
      differences: () =>
        [...lines].flatMap(([topic, actual]) => {
          const recorded = example.outputs.filter((output) => output.topic === topic);
          const expected = recorded.map((output) => recordedText(example, output)).join("\n");
          const ours = actual.join("\n");
          return expected === ours ? [] : [`${topic}\nKafka:\n${expected}\nours:\n${ours}`];
        }),
    };
    void (async () => {
      for await (const record of consumer) {
        const topic = record.topic.slice(prefix.length);
        lines.get(topic)!.push(writtenText(example, topic, record, false));
        progress.count += 1;
      }
    })();
    return progress;
  }

  async #send(prefix: string, input: ExampleInput): Promise<void> {
    if ("advanceWallClockMs" in input) return;
    const { topic, key = null, value = null, ts: timestampMs, headers = {} } = input;
    const record = { key, value, timestampMs, headers };
    await this.#client.producer().send(`${prefix}${topic}`, record);
  }

  close(): void {
    this.#client.close();
  }
}

function withPrefix(node: ExampleNode, prefix: string): ExampleNode {
  return node.topic === undefined ? node : { ...node, topic: `${prefix}${node.topic}` };
}

function processedBy(app: Streams): number {
  return app
    .metrics()
    .filter(({ name, group }) => name === "process-total" && group === "stream-task-metrics")
    .reduce((sum, { value }) => sum + Number(value), 0);
}

/** Waits until the expected output has arrived and the application is idle. */
async function untilQuiet(app: Streams, isThere: () => boolean): Promise<void> {
  const until = Date.now() + GIVE_UP_MS;
  for (let before = -1; Date.now() < until;) {
    const now = processedBy(app);
    if (now === before && isThere()) return;
    before = now;
    await pause(QUIET_MS);
  }
}
