// Sends one record with node-rdkafka, given librdkafka settings.

import { rdkafkaLibrary } from "../rdkafka-library.ts";

type Producer = {
  connect(options: object, done: (failure: Error | null) => void): void;
  disconnect(done: () => void): void;
  on(event: string, listener: (detail: unknown) => void): void;
  setOauthBearerToken(token: string): void;
  setPollInterval(ms: number): void;
  produce(topic: string, partition: number | null, value: Buffer): boolean;
};

export async function rdkafkaRoundTrip(
  bootstrap: string,
  topic: string,
  settings: Readonly<Record<string, string>>,
  token: string,
): Promise<void> {
  const library = rdkafkaLibrary() as { Producer: new (config: object) => Producer };
  const config = { "metadata.broker.list": bootstrap, dr_cb: true, "message.timeout.ms": 10_000 };
  const isToken = settings["sasl.mechanisms"] === "OAUTHBEARER";
  const producer: Producer = new library.Producer({ ...config, ...settings });
  if (isToken) producer.setOauthBearerToken(token);
  producer.on("event.error", () => {});
  try {
    await new Promise<void>((resolve, reject) => {
      producer.on("delivery-report", (failure) => (failure ? reject(failure as Error) : resolve()));
      producer.connect({ timeout: 10_000 }, (failure) => {
        if (failure) return reject(failure);
        producer.setPollInterval(50);
        producer.produce(topic, null, Buffer.from("node-rdkafka"));
      });
    });
  } finally {
    await new Promise<void>((resolve) => producer.disconnect(resolve));
  }
}
