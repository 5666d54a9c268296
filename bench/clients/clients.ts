// The same workload for each client, written as its documentation recommends and with its fastest
// settings. The other two run without idempotence, which would limit @platformatic/kafka to one
// request in flight. All use acks=all, no compression, and the same fetch sizes.
//
// kafkajs and @platformatic/kafka only batch within one `send` call, so every client gets the same
// number of messages per call. Consumers use a batch API where there is one; @platformatic/kafka
// has a stream of messages.

import { createRequire } from "node:module";
import { join } from "node:path";
import type * as KafkaJs from "kafkajs";
import type * as GofkaClient from "../../clients/node/src/index.ts";

export type ClientLoad = {
  readonly brokers: string;
  readonly topic: string;
  /** Number of messages to send or read, or null for no limit. */
  readonly count: number | null;
  readonly valueBytes: number;
  /** Messages per `send` call. */
  readonly together: number;
  /** Number of concurrent `send` calls. */
  readonly atOnce: number;
};
type Count = (messages: number) => void;
type Working = (load: ClientLoad, counted: Count) => Promise<void>;
export type Role = "produce" | "consume";

const load = createRequire(join(import.meta.dirname, "../codec/peers/index.js"));
/** Loads the built bundle, as users do. */
const gofka = (): typeof GofkaClient => load("../../../dist/client.cjs");

const fetching = { minBytes: 1, maxBytes: 10 * 1024 * 1024, maxBytesPerPartition: 1024 * 1024 };

async function sendAll(
  { count, valueBytes, together, atOnce }: ClientLoad,
  counted: Count,
  send: (values: readonly Buffer[]) => Promise<unknown>,
): Promise<void> {
  const values = Array.from({ length: together }, (_, at) =>
    Buffer.from(String(at).padEnd(valueBytes, "x")),
  );
  let left = count ?? Infinity;
  const sending = async (): Promise<void> => {
    while (left > 0) {
      left -= together;
      await send(values);
      counted(together);
    }
  };
  await Promise.all(Array.from({ length: atOnce }, sending));
}

type Value = { readonly length: number } | null;

/** Returns a handler that touches each message and reports progress every 100 messages. */
function reading(counted: Count): (message: { readonly value: Value }) => void {
  let seen = 0;
  return ({ value }) => {
    if (value === null) throw new Error("received a message with no value");
    if (++seen % 100 === 0) counted(100);
  };
}

async function kafkajs({ brokers }: ClientLoad) {
  const { Kafka: Other, logLevel } = load("kafkajs") as typeof KafkaJs;
  return new Other({ brokers: [brokers], logLevel: logLevel.ERROR });
}

/** The subset of its API that we use. Its types aren't installed with the project. */
type Platformatic = {
  readonly Producer: new (options: object) => {
    send(options: {
      readonly acks: number;
      readonly messages: readonly { readonly topic: string; readonly value: Buffer }[];
    }): Promise<unknown>;
  };
  readonly Consumer: new (options: object) => {
    consume(options: { readonly topics: readonly string[]; readonly mode: string }): Promise<{
      on(event: "data", listener: (message: { readonly value: Value }) => void): void;
    }>;
  };
};

const platformatic = (): Platformatic => load("@platformatic/kafka") as Platformatic;

export const clients = {
  gofka: {
    produce: async (work, counted) => {
      const { Kafka } = gofka();
      const producer = new Kafka({ brokers: work.brokers }).producer();
      const { topic } = work;
      await sendAll(work, counted, (values) =>
        producer.send({ topic, messages: values.map((value) => ({ value })) }),
      );
      await producer.disconnect();
    },
    consume: async ({ brokers, topic }, counted) => {
      const { Kafka } = gofka();
      const groupId = `${process.pid}`;
      const consumer = new Kafka({ brokers }).consumer({ groupId, ...fetching });
      await consumer.subscribe({ topic, fromBeginning: true });
      const onMessage = reading(counted);
      await consumer.run({ eachBatch: async ({ batch }) => batch.messages.forEach(onMessage) });
    },
  },
  kafkajs: {
    produce: async (work, counted) => {
      const producer = (await kafkajs(work)).producer();
      await producer.connect();
      const { topic } = work;
      await sendAll(work, counted, (values) =>
        producer.send({ topic, acks: -1, messages: values.map((value) => ({ value })) }),
      );
    },
    consume: async (work, counted) => {
      const groupId = `${process.pid}`;
      const consumer = (await kafkajs(work)).consumer({ groupId, ...fetching });
      await consumer.connect();
      await consumer.subscribe({ topic: work.topic, fromBeginning: true });
      const onMessage = reading(counted);
      await consumer.run({ eachBatch: async ({ batch }) => batch.messages.forEach(onMessage) });
    },
  },
  platformatic: {
    produce: async (work, counted) => {
      const { Producer } = platformatic();
      const producer = new Producer({ clientId: "bench", bootstrapBrokers: [work.brokers] });
      const { topic } = work;
      await sendAll(work, counted, (values) =>
        producer.send({ acks: -1, messages: values.map((value) => ({ topic, value })) }),
      );
    },
    consume: async ({ brokers, topic }, counted) => {
      const { Consumer } = platformatic();
      const groupId = `${process.pid}`;
      const consumer = new Consumer({
        ...{ clientId: "bench", groupId, bootstrapBrokers: [brokers] },
        ...fetching,
      });
      const stream = await consumer.consume({ topics: [topic], mode: "earliest" });
      stream.on("data", reading(counted));
    },
  },
} satisfies Record<string, Record<Role, Working>>;

export type ClientName = keyof typeof clients;
export const clientNames: readonly ClientName[] = ["gofka", "kafkajs", "platformatic"];
