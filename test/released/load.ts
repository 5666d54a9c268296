// Continuous load for upgrade tests: one record at a time to each partition with acks=all, and a
// group that reads them. The tests check the cluster against these counts.

import { Client } from "../../clients/node/src/promises.ts";
import { tcpSockets } from "../../src/net/sockets.ts";
import { realClock } from "../../protocol/src/adapters/clock.ts";
import { realRandom } from "../../protocol/src/adapters/random.ts";
import { until } from "../support/kafka-client.ts";

export function clientOf(ports: readonly number[]): Client {
  const bootstrap = ports.map((port) => ({ host: "127.0.0.1", port }));
  const adapters = { sockets: tcpSockets, clock: realClock, random: realRandom };
  return new Client(adapters, {
    bootstrap,
    requestTimeoutMs: 10_000,
    allowAutoTopicCreation: false,
  });
}

const GROUP = "readers";
/** Retry almost indefinitely, to ride out node restarts. */
const patience = { attemptsMax: 10_000, lingerMs: 10 };

export class Load {
  /** Acknowledged records per partition. The values are 0, 1, 2, ... */
  readonly acked: number[];
  readonly read = new Set<string>();
  readonly #topic: string;
  readonly #client: Client;
  readonly #readers: Client;
  readonly #running: Promise<unknown>;
  #isWriting = true;
  #isReading = true;

  constructor(ports: readonly number[], topic: string, partitions: number) {
    this.#topic = topic;
    this.acked = Array.from({ length: partitions }, () => 0);
    this.#client = clientOf(ports);
    this.#readers = clientOf(ports);
    const writers = this.acked.map((_, partition) => this.#write(partition));
    this.#running = Promise.all([...writers, this.#readOn()]);
    // The error surfaces when the promise is awaited.
    this.#running.catch(() => {});
  }

  async #write(partition: number): Promise<void> {
    const producer = this.#client.producer(patience);
    while (this.#isWriting) {
      const value = String(this.acked[partition]);
      await producer.send(this.#topic, { value, partition });
      this.acked[partition]! += 1;
    }
  }

  async #readOn(): Promise<void> {
    const options = { groupId: GROUP, offsetReset: "earliest", autoCommitIntervalMs: 100 } as const;
    const consumer = this.#readers.groupConsumer(options);
    consumer.subscribe([this.#topic]);
    // Records are marked as read, and committed, at the next poll.
    let hasMore = false;
    while (this.#isReading || hasMore) {
      const records = await consumer.poll(100);
      hasMore = records.length > 0;
      for (const { partition, value } of records) {
        this.read.add(`${partition}/${Buffer.from(value!).toString()}`);
      }
    }
    await consumer.close();
  }

  get ackedInAll(): number {
    return this.acked.reduce((sum, count) => sum + count, 0);
  }

  /** Resolves once every partition has accepted new records. */
  async goesOn(): Promise<void> {
    const before = [...this.acked];
    await until("every partition takes records", () =>
      this.acked.every((count, partition) => count > before[partition]! + 1),
    );
  }

  /** Resolves once the group has read every acknowledged record. */
  async stop(): Promise<void> {
    this.#isWriting = false;
    await until("the group has read everything", () => this.read.size === this.ackedInAll);
    this.#isReading = false;
    await this.#running;
  }

  /** Abandons requests that are still in flight. */
  close(): void {
    this.#isWriting = false;
    this.#isReading = false;
    this.#client.close();
    this.#readers.close();
  }
}
