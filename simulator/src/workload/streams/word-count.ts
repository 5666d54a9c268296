// A word count application for cluster worlds, whose processes fail along with the nodes. After the
// faults stop, every word must be counted exactly once, both in the output topic and in the stores.

import { Producer } from "../../../../clients/node/src/producer.ts";
import { StreamsBuilder } from "../../../../clients/streams/src/dsl/streams-builder.ts";
import { int64, text } from "../../../../clients/streams/src/serdes.ts";
import { keyValueStore } from "../../../../clients/streams/src/state/key-value-store.ts";
import type { Topology } from "../../../../clients/streams/src/topology/topology.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import { REPLICAS } from "../../worlds/cluster/plan.ts";
import type { ClusterStage } from "../transactions/in-cluster.ts";
import type { Freezer } from "../../core/freezer.ts";
import { CommittedReader } from "../transactions/committed-reader.ts";
import type { TransactionalClient } from "../transactions/client.ts";
import type { ClusterClient } from "../cluster-clients.ts";
import { ApplicationProcess } from "./application-process.ts";
import type { StreamsDraw } from "./config.ts";

const WORDS = "words-in";
const COUNTS = "counts-out";
const TOPICS_WITHIN_MS = 60_000;
const COUNTED_WITHIN_MS = 60_000;
const LOOK_AGAIN_MS = 500;
const counts = keyValueStore("counts", { key: text, value: int64 });

/** Each output value includes its key, so the reader only needs the values. */
function countingWords(): Topology {
  const builder = new StreamsBuilder();
  builder
    .stream(WORDS, { key: text, value: text })
    .groupBy(({ value }) => value.split("#")[0]!, { key: text, name: "by-word" })
    .count({ store: counts.name })
    .toStream()
    .mapValues(({ key, value }) => `${key}=${value}`, { value: text })
    .to(COUNTS);
  return builder.build();
}

export class ClusterStreams {
  readonly #stage: ClusterStage;
  readonly #draw: StreamsDraw;
  readonly #processes: ApplicationProcess[];
  #clients = 0;
  readonly #feeder: ClusterClient;

  constructor(stage: ClusterStage, draw: StreamsDraw) {
    this.#stage = stage;
    this.#draw = draw;
    this.#makeTopics();
    this.#feeder = this.#newClient();
    this.#feed(this.#feeder);
    const { verdict } = stage;
    const around = {
      verdict,
      newClient: (freezer: Freezer) => this.#newClient(freezer),
      topology: countingWords,
    };
    this.#processes = Array.from({ length: draw.processes }, (_, at) => {
      return new ApplicationProcess(`process${at + 1}`, around, draw);
    });
  }

  quiet(): void {
    // Stop the feeder, or its retries could add words after we've counted them.
    this.#feeder.life.end();
    for (const process of this.#processes) process.isQuiet = true;
  }

  checkFinalState(): void {
    const { verdict } = this.#stage;
    if (verdict.violation !== undefined) return;
    let wanted: ReadonlyMap<string, number> = new Map();
    let difference = "";
    const isCounted = (): boolean => {
      // Words in flight may have arrived since the last check.
      wanted = this.#words();
      difference = this.#difference(wanted);
      return difference === "";
    };
    this.#eventually("every word is counted", isCounted, () => difference);
    this.#eventually(
      "the stores match the output",
      () => this.#storesDiffer(wanted) === "",
      () => this.#storesDiffer(wanted),
    );
  }

  /** Returns the expected count of each word. */
  #words(): ReadonlyMap<string, number> {
    const found = new Map<string, number>();
    for (const value of this.#read(WORDS).texts.flat()) {
      const word = value.split("#")[0]!;
      found.set(word, (found.get(word) ?? 0) + 1);
    }
    return found;
  }

  /** Polls at a slow interval, because each check reads a whole topic. */
  #eventually(what: string, condition: () => boolean, instead: () => string): void {
    const { verdict } = this.#stage;
    const untilMs = this.#stage.nowMs() + COUNTED_WITHIN_MS;
    while (verdict.violation === undefined && !condition()) {
      const isLate = this.#stage.nowMs() > untilMs;
      verdict.hold(!isLate, what, () => `not within ${COUNTED_WITHIN_MS} ms: ${instead()}`);
      this.#stage.pass(LOOK_AGAIN_MS);
    }
  }

  #read(topic: string): TopicReader {
    const reading = new TopicReader(this.#reader(), topic);
    this.#stage.mustHappen(
      `${topic} can be read to its end`,
      () => reading.isWhole,
      TOPICS_WITHIN_MS,
    );
    return reading;
  }

  /** Describes how the output differs from the expected counts. Returns "" if it matches. */
  #difference(wanted: ReadonlyMap<string, number>): string {
    const { isCached, isExactlyOnce } = this.#draw;
    const last = new Map<string, number>();
    for (const line of this.#read(COUNTS).texts.flat()) {
      const [word = "", count] = line.split("=");
      const before = last.get(word) ?? 0;
      const isNext = isCached ? Number(count) > before : Number(count) === before + 1;
      this.#stage.verdict.hold(
        isNext || !isExactlyOnce,
        "each word is counted once",
        () => `${line} after ${before}`,
      );
      last.set(word, Number(count));
    }
    return this.#differenceOf(wanted, last);
  }

  #storesDiffer(wanted: ReadonlyMap<string, number>): string {
    const found = new Map<string, number>();
    for (const process of this.#processes) {
      for (const store of process.application?.stores(counts) ?? []) {
        for (const { key, value } of store.range()) found.set(key, value);
      }
    }
    return this.#differenceOf(wanted, found);
  }

  #differenceOf(wanted: ReadonlyMap<string, number>, found: ReadonlyMap<string, number>): string {
    const isRight = (word: string): boolean => {
      const [is = 0, needed = 0] = [found.get(word), wanted.get(word)];
      return this.#draw.isExactlyOnce ? is === needed : is >= needed;
    };
    return [...new Set([...wanted.keys(), ...found.keys()])]
      .filter((word) => !isRight(word))
      .map((word) => `${word}: ${found.get(word) ?? "nothing"} instead of ${wanted.get(word)}`)
      .join(", ");
  }

  // Input

  #makeTopics(): void {
    const { nodeCount, mustHappen } = this.#stage;
    const { admin, life } = this.#newClient();
    const replicationFactor = Math.min(nodeCount, REPLICAS);
    const configs = { "min.insync.replicas": String(Math.min(nodeCount, 2)) };
    const { partitions } = this.#draw;
    const topics = [WORDS, COUNTS].map((name) => ({
      name,
      partitions,
      replicationFactor,
      configs,
    }));
    let areMade = false;
    admin.createTopics(topics, (outcome) => {
      areMade =
        outcome.ok && outcome.value.topics.every(({ errorCode }) => errorCode === ErrorCode.NONE);
    });
    mustHappen("a healthy cluster creates topics", () => areMade, TOPICS_WITHIN_MS);
    life.end();
  }

  /** Delivery results are ignored, because the expected counts come from the input topic itself. */
  #feed({ cluster, life, prng }: ClusterClient): void {
    const producer = new Producer(cluster, { lingerMs: 1, attemptsMax: 1_000 });
    const { words, wordMs, partitions } = this.#draw;
    let count = 0;
    const next = (): void => {
      const value = Buffer.from(`word${prng.below(words)}#${(count += 1)}`);
      const timestampMs = cluster.ports.clock.wallMs();
      producer.send(WORDS, prng.below(partitions), { value, timestampMs }, () => {});
      life.after(Math.max(0.1, wordMs * 2 * prng.float()), "next word", next);
    };
    cluster.refresh([WORDS], next);
  }

  #newClient(freezer?: Freezer): ClusterClient {
    const { nodeCount } = this.#stage;
    return this.#stage.newClient((this.#clients++ % nodeCount) + 1, freezer);
  }

  #reader(): TransactionalClient {
    const { verdict } = this.#stage;
    const { name, prng, cluster, life } = this.#newClient();
    const after = (delayMs: number, run: () => void): void =>
      void life.after(Math.max(0.001, delayMs), "reader", run);
    return { name, prng, cluster, verdict, nowMs: () => this.#stage.nowMs(), after };
  }
}

// Reads all committed records of a topic, up to its current end.

const MAX_WAIT_MS = 50;
const AGAIN_MS = 50;

class TopicReader {
  /** Values by partition, in log order. */
  readonly texts: string[][] = [];
  readonly #client: TransactionalClient;
  readonly #topic: string;
  readonly #reader: CommittedReader;
  #left = Infinity;

  constructor(client: TransactionalClient, topic: string) {
    this.#client = client;
    this.#topic = topic;
    this.#reader = new CommittedReader(client, MAX_WAIT_MS);
    this.#learn();
  }

  /** True once every partition is read up to its high watermark. */
  get isWhole(): boolean {
    return this.#left === 0;
  }

  #learn(): void {
    const { cluster } = this.#client;
    cluster.refresh([this.#topic], () => {
      const count = cluster.topic(this.#topic)?.partitions.size;
      if (count === undefined) return this.#client.after(AGAIN_MS, () => this.#learn());
      this.#left = count;
      for (let index = 0; index < count; index++) {
        this.texts[index] = [];
        this.#read(index, 0);
      }
    });
  }

  #read(index: number, offset: number): void {
    this.#reader.read({ topic: this.#topic, index, offset }, (chunk) => {
      if (chunk === undefined) return this.#client.after(AGAIN_MS, () => this.#read(index, offset));
      for (const { text } of chunk.records) this.texts[index]!.push(text);
      if (chunk.nextOffset >= chunk.highWatermark) this.#left -= 1;
      else this.#client.after(1, () => this.#read(index, chunk.nextOffset));
    });
  }
}
