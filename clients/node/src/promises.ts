// A thin promise wrapper around the callback core, for tests and tools. All logic lives in the
// core, which the simulator drives.
//
//   const client = new Client(ports, { bootstrap: [{ host: "127.0.0.1", port: 9092 }] });
//   await client.createTopic({ name: "words", partitions: 3 });
//   const producer = client.producer({ lingerMs: 5 });
//   const { partition, offset } = await producer.send("words", { key: "k", value: "v" });
//   const consumer = client.consumer([{ topic: "words", partition, offset: 0 }]);
//   for await (const record of consumer) break;
//   client.close();

import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { describeError, ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { TopicPlan } from "./admin.ts";
import { Admin } from "./admin.ts";
import { ClientError } from "./client-error.ts";
import type { ClientOptions } from "./cluster.ts";
import { Cluster } from "./cluster.ts";
import type { ClientPorts } from "./connection.ts";
import type { Assignment } from "./consumer.ts";
import { Consumer } from "./consumer.ts";
import type { FetcherOptions } from "./fetcher.ts";
import type { GroupConsumerOptions } from "./group/group-consumer-options.ts";
import type { PromisingListener } from "./group/promising-group-consumer.ts";
import { PromisingGroupConsumer } from "./group/promising-group-consumer.ts";
import type { ProducerOptions } from "./producer.ts";
import { Producer } from "./producer.ts";
import type { RecordInput, Sent } from "./record-input.ts";
import { deliveryOf, recordOf } from "./record-input.ts";
import { RecordRouter } from "./record-router.ts";
import type { Process, ProcessorOptions } from "./transactions/processor.ts";
import { Processor } from "./transactions/processor.ts";
import { PromisingTransactionalProducer } from "./transactions/promising-transactional-producer.ts";
import type { TransactionalOptions } from "./transactions/transactional-producer.ts";

export type { RecordInput, Sent } from "./record-input.ts";

const TOPIC = 2;

export class Client {
  readonly cluster: Cluster;
  readonly admin: Admin;
  private readonly consumers = new Set<Consumer>();
  private readonly groupConsumers = new Set<PromisingGroupConsumer>();

  constructor(ports: ClientPorts, options: ClientOptions) {
    this.cluster = new Cluster(ports, options);
    this.admin = new Admin(this.cluster);
  }

  producer(options: ProducerOptions = {}): PromisingProducer {
    return new PromisingProducer(this.cluster, options);
  }

  /** Creates a producer that commits records and group offsets atomically. */
  transactionalProducer(options: TransactionalOptions): PromisingTransactionalProducer {
    return new PromisingTransactionalProducer(this.cluster, options);
  }

  /** Creates a consume-transform-produce loop that processes each record exactly once. */
  processor(options: ProcessorOptions, process: Process): Processor {
    const { topics, ...others } = options;
    const consumer = this.groupConsumer({ ...others, autoCommit: false, readCommitted: true });
    consumer.subscribe(topics);
    return new Processor(this.cluster, consumer, this.transactionalProducer(others), process);
  }

  /** Creates a consumer that reads the given partitions from the given offsets. */
  consumer(assignments: readonly Assignment[], options: FetcherOptions = {}): Consumer {
    const consumer = new Consumer(this.cluster, assignments, options, () => {
      this.consumers.delete(consumer);
    });
    this.consumers.add(consumer);
    return consumer;
  }

  /** Creates a consumer that shares its topics with the other members of its group. */
  groupConsumer(
    options: GroupConsumerOptions,
    listener: PromisingListener = {},
  ): PromisingGroupConsumer {
    const consumer = new PromisingGroupConsumer(this.cluster, options, listener, () => {
      this.groupConsumers.delete(consumer);
    });
    this.groupConsumers.add(consumer);
    return consumer;
  }

  async partitionCount(topic: string): Promise<number> {
    await settled<null>((done) => this.cluster.refresh([topic], done));
    const known = this.cluster.topic(topic);
    if (known === undefined) throw new ClientError("refused", "UNKNOWN_TOPIC_OR_PARTITION", topic);
    return known.partitions.size;
  }

  async createTopic(plan: TopicPlan): Promise<void> {
    const answer = await settled<ResultsReply>((done) => this.admin.createTopics([plan], done));
    accept(answer.topics?.[0], plan.name);
  }

  async deleteTopic(name: string): Promise<void> {
    const answer = await settled<ResultsReply>((done) => this.admin.deleteTopics([name], done));
    accept(answer.responses?.[0], name);
  }

  async createPartitions(topic: string, count: number): Promise<void> {
    const answer = await settled<ResultsReply>((done) => {
      this.admin.createPartitions(topic, count, done);
    });
    accept(answer.results?.[0], topic);
  }

  async topicConfigs(topic: string): Promise<Map<string, string | null>> {
    const answer = await settled<ConfigsReply>((done) => {
      this.admin.describeConfigs(TOPIC, topic, done);
    });
    const result = accept(answer.results[0], topic);
    return new Map(result.configs.map(({ name, value }) => [name, value]));
  }

  /** A `null` value restores the default. */
  async setTopicConfigs(
    topic: string,
    values: Readonly<Record<string, string | null>>,
  ): Promise<void> {
    const answer = await settled<ResultsReply>((done) => {
      this.admin.setConfigs(TOPIC, topic, values, done);
    });
    accept(answer.responses?.[0], topic);
  }

  /**
   * `timestamp` is a time in milliseconds, -1 for the end or -2 for the start. Returns -1 if no
   * record matches.
   */
  async offsetAt(topic: string, partition: number, timestamp: number): Promise<number> {
    const answer = await settled<{ errorCode: number; offset: number }>((done) => {
      this.admin.listOffset(topic, partition, timestamp, done);
    });
    return accept(answer, `${topic}-${partition}`).offset;
  }

  /** Returns the partition's new start offset. `before: -1` deletes up to the high watermark. */
  async deleteRecords(topic: string, partition: number, before: number): Promise<number> {
    const answer = await settled<{ errorCode: number; lowWatermark: number }>((done) => {
      this.admin.deleteRecords(topic, partition, before, done);
    });
    return accept(answer, `${topic}-${partition}`).lowWatermark;
  }

  /**
   * Closes all consumers and connections. Pending requests fail as `refused` or `unknown`. To leave
   * a group cleanly, await the group consumer's `close` first.
   */
  close(): void {
    for (const consumer of this.consumers) consumer.close();
    for (const consumer of this.groupConsumers) void consumer.close();
    this.cluster.close();
  }

  [Symbol.dispose](): void {
    this.close();
  }
}

export class PromisingProducer {
  private readonly cluster: Cluster;
  private readonly producer: Producer;
  private readonly router: RecordRouter;
  private readonly inFlight = new Set<Promise<Sent>>();

  constructor(cluster: Cluster, options: ProducerOptions) {
    this.cluster = cluster;
    this.producer = new Producer(cluster, options);
    this.router = new RecordRouter(cluster, this.producer, options.attemptsMax);
  }

  /** Resolves once the record is acknowledged as `acks` requires. Rejects with a `ClientError`. */
  send(topic: string, input: RecordInput): Promise<Sent> {
    const { partition } = input;
    const record = recordOf(input, this.cluster.ports.clock);
    const sent = deliveryOf(topic, (delivered) =>
      this.router.send(topic, record, delivered, partition),
    );
    this.inFlight.add(sent);
    const forget = () => void this.inFlight.delete(sent);
    sent.then(forget, forget);
    return sent;
  }

  /** Resolves once all records sent so far have succeeded or failed. */
  async flush(): Promise<void> {
    await Promise.allSettled(this.inFlight);
  }
}

type Coded = { readonly errorCode: number; readonly errorMessage?: string | null };
type ResultsReply = {
  readonly topics?: readonly Coded[];
  readonly responses?: readonly Coded[];
  readonly results?: readonly Coded[];
};
type ConfigsReply = {
  readonly results: readonly (Coded & {
    readonly configs: readonly { readonly name: string; readonly value: string | null }[];
  })[];
};

async function settled<T>(ask: (done: (outcome: Outcome<T>) => void) => void): Promise<T> {
  const outcome = await new Promise<Outcome<T>>((resolve) => ask(resolve));
  if (outcome.ok) return outcome.value;
  throw ClientError.ofFault(outcome);
}

function accept<T extends Coded>(answer: T | undefined, about: string): T {
  if (answer === undefined) throw new ClientError("unknown", "the broker's answer lacks it", about);
  if (answer.errorCode === ErrorCode.NONE) return answer;
  const { name } = describeError(answer.errorCode);
  throw new ClientError("refused", name, answer.errorMessage ?? about);
}
