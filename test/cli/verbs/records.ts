// Test helpers that write records and read them in a group.

import type { GroupConsumerOptions } from "../../../clients/node/src/group/group-consumer-options.ts";
import type { PromisingGroupConsumer } from "../../../clients/node/src/group/promising-group-consumer.ts";
import { Client } from "../../../clients/node/src/promises.ts";
import type { Gofka } from "../../../src/library/index.ts";
import { tcpSockets } from "../../../src/net/sockets.ts";
import { realClock } from "../../../protocol/src/adapters/clock.ts";
import { realRandom } from "../../../protocol/src/adapters/random.ts";

export function clientOf({ host, port }: Pick<Gofka, "host" | "port">): Client {
  const ports = { sockets: tcpSockets, clock: realClock, random: realRandom };
  return new Client(ports, { bootstrap: [{ host, port }], allowAutoTopicCreation: false });
}

export async function producing(
  node: Gofka,
  topic: string,
  values: readonly string[],
  partition = 0,
): Promise<void> {
  using client = clientOf(node);
  const producer = client.producer();
  for (const value of values) await producer.send(topic, { value, partition });
}

/** Reads `count` records, commits, and stays in the group until it is closed. */
export async function reading(
  client: Client,
  topic: string,
  count: number,
  options: GroupConsumerOptions,
): Promise<PromisingGroupConsumer> {
  const consumer = client.groupConsumer({
    ...{ autoCommit: false, offsetReset: "earliest" },
    ...options,
  });
  consumer.subscribe([topic]);
  for (let read = 0; read < count;) read += (await consumer.poll(1_000)).length;
  await consumer.commit();
  return consumer;
}
