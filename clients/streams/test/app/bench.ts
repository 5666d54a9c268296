// Cluster helpers for application tests: create topics, write records, and read results.

import { Client } from "../../../node/src/promises.ts";
import type { RecordInput } from "../../../node/src/record-input.ts";
import type { Gofka } from "../../../../src/library/index.ts";
import { tcpSockets } from "../../../../src/net/sockets.ts";
import { realClock } from "../../../../protocol/src/adapters/clock.ts";
import { int64 } from "../../src/index.ts";

export class Bench {
  readonly options: { readonly brokers: string };
  readonly client: Client;
  private names = 0;

  constructor(node: Gofka) {
    this.options = { brokers: `${node.host}:${node.port}` };
    const bootstrap = [{ host: node.host, port: node.port }];
    this.client = new Client({ sockets: tcpSockets, clock: realClock }, { bootstrap });
  }

  async topic(partitions: number): Promise<string> {
    this.names += 1;
    const name = `topic-${this.names}`;
    await this.client.createTopic({ name, partitions });
    return name;
  }

  async write(topic: string, records: readonly RecordInput[]): Promise<void> {
    const producer = this.client.producer();
    await Promise.all(records.map((record) => producer.send(topic, record)));
  }

  /**
   * Reads committed counts from partition 0 until `isDone` accepts the latest count of each key.
   */
  async until(topic: string, isDone: (latest: Map<string, number>) => boolean): Promise<void> {
    const latest = new Map<string, number>();
    const consumer = this.client.consumer([{ topic, partition: 0, offset: 0 }], {
      readCommitted: true,
    });
    for await (const { key, value } of consumer) {
      latest.set(Buffer.from(key!).toString(), int64.deserialize(value!));
      if (isDone(latest)) return;
    }
  }

  /** Returns the first `count` committed values of partition 0. */
  async values(topic: string, count: number): Promise<string[]> {
    const values: string[] = [];
    const consumer = this.client.consumer([{ topic, partition: 0, offset: 0 }], {
      readCommitted: true,
    });
    for await (const { value } of consumer) {
      if (values.push(Buffer.from(value!).toString()) === count) break;
    }
    return values;
  }

  close(): void {
    this.client.close();
  }
}
