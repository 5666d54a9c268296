// Sends one record with a JavaScript client and reads it back.

import { randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import type { SASLOptions } from "kafkajs";
import { Kafka as Kafkajs, logLevel } from "kafkajs";
import { platformaticLibrary } from "../../../bench/codec/platformatic-library.ts";
import { Kafka } from "../../../clients/node/src/index.ts";
import type { SaslOptions } from "../../../clients/node/src/index.ts";
import type { Login } from "./login.ts";

const WITHIN_MS = 15_000;

function tlsOf({ authority, certificate }: Login) {
  if (authority === undefined) return undefined;
  const own = certificate === undefined ? undefined : readFileSync(certificate, "utf8");
  const ca = [readFileSync(authority, "utf8")];
  return own === undefined ? { ca } : { ca, cert: own, key: own };
}

/** Options for kafkajs. Gofka's client accepts the same ones. */
function optionsOf(login: Login) {
  const { bootstrap, mechanism, user: username, password, token: value } = login;
  const name = mechanism?.toLowerCase();
  const how =
    name === "oauthbearer"
      ? { oauthBearerProvider: async () => ({ value }) }
      : { username, password };
  const ssl = tlsOf(login);
  return {
    brokers: [bootstrap],
    retry: { retries: 0 },
    ...(ssl !== undefined && { ssl }),
    ...(name !== undefined && { sasl: { mechanism: name, ...how } as SASLOptions & SaslOptions }),
  };
}

/** `read` starts a consumer that calls `seen` with each record's value. */
async function roundTrip(
  send: (value: string) => Promise<unknown>,
  read: (seen: (value: string) => void) => Promise<unknown>,
): Promise<void> {
  const value = randomUUID();
  await send(value);
  const { promise, resolve, reject } = Promise.withResolvers<void>();
  const timer = setTimeout(() => reject(new Error("the record was not read")), WITHIN_MS);
  try {
    await read((each) => each === value && resolve());
    await promise;
  } finally {
    clearTimeout(timer);
  }
}

/** Works with kafkajs and with Gofka's client, which has the same API. */
export async function withKafka(kafka: Kafka | Kafkajs, topic: string): Promise<void> {
  const producer = kafka.producer();
  const consumer = kafka.consumer({ groupId: randomUUID() });
  try {
    await producer.connect();
    await roundTrip(
      (value) => producer.send({ topic, messages: [{ value }] }),
      async (seen) => {
        await consumer.connect();
        await consumer.subscribe({ topic, fromBeginning: true });
        await consumer.run({ eachMessage: async ({ message }) => seen(String(message.value)) });
      },
    );
  } finally {
    await producer.disconnect();
    await consumer.disconnect();
  }
}

export const kafkajs = (login: Login): Promise<void> =>
  withKafka(new Kafkajs({ ...optionsOf(login), logLevel: logLevel.NOTHING }), login.topic);

export function ownClient(login: Login): Promise<void> {
  const { sasl, ...options } = optionsOf(login);
  const { delegationToken = false } = login;
  const whole = sasl && { ...sasl, ...(delegationToken && { delegationToken }) };
  return withKafka(new Kafka({ ...options, ...(whole && { sasl: whole }) }), login.topic);
}

type Stream = {
  on(event: "data", listener: (record: { readonly value: Buffer }) => void): void;
  close(): Promise<void>;
};
type Platformatic = {
  readonly Producer: new (options: object) => {
    send(options: object): Promise<unknown>;
    close(): Promise<void>;
  };
  readonly Consumer: new (options: object) => {
    consume(options: object): Promise<Stream>;
    close(force: boolean): Promise<void>;
  };
};

export async function platformatic(login: Login): Promise<void> {
  const { Producer, Consumer } = platformaticLibrary() as Platformatic;
  const { bootstrap, topic, mechanism, user: username, password, token } = login;
  const how = mechanism === "OAUTHBEARER" ? { token } : { username, password };
  const options = {
    clientId: "platformatic",
    bootstrapBrokers: [bootstrap],
    retries: 0,
    tls: tlsOf(login),
    ...(mechanism !== undefined && { sasl: { mechanism, ...how } }),
  };
  const producer = new Producer(options);
  const consumer = new Consumer({ ...options, groupId: randomUUID() });
  try {
    await roundTrip(
      (value) => producer.send({ acks: -1, messages: [{ topic, value: Buffer.from(value) }] }),
      async (seen) => {
        const stream = await consumer.consume({ topics: [topic], mode: "earliest" });
        stream.on("data", ({ value }) => seen(String(value)));
      },
    );
  } finally {
    await producer.close();
    await consumer.close(true);
  }
}
