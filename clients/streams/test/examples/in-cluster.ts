// Runs an example as an application against a cluster: the records go into topics one by one, and the next one follows when
// the application has done all that comes of the one before.

import { setTimeout as pause } from "node:timers/promises";
import { Client } from "../../../node/src/promises.ts";
import { tcpSockets } from "../../../../src/net/sockets.ts";
import { realClock } from "../../../../protocol/src/adapters/clock.ts";
import { Streams } from "../../src/index.ts";
import type { Example, ExampleInput, ExampleNode } from "./example.ts";
import { recordedText, writtenText } from "./output-text.ts";
import { topologyOf } from "./run.ts";

/** What is missing by then is a difference. */
const GIVE_UP_MS = 10_000;
/** Nothing is processed for so long: there is nothing left to do. */
const QUIET_MS = 150;

/** Why an example is left to the driver; undefined: it can be run. */
export function leftOut({ inputs, quirk, error, config = {} }: Example): string | undefined {
  if (quirk !== undefined || error !== undefined)
    return "Kafka Streams' results are not to be copied";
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

  /** In words; none: all is equal. */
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
    // The records are as old as computers' time.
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
    const told = {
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
        told.count += 1;
      }
    })();
    return told;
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

/** What was to come is there, and the application has been at rest for a moment. */
async function untilQuiet(app: Streams, isThere: () => boolean): Promise<void> {
  const until = Date.now() + GIVE_UP_MS;
  for (let before = -1; Date.now() < until;) {
    const now = processedBy(app);
    if (now === before && isThere()) return;
    before = now;
    await pause(QUIET_MS);
  }
}
