// Measures how soon a cluster accepts a change by trying to create topics repeatedly. Each attempt
// has its own connection, so a request that is stuck on a dead controller doesn't block the others.

import { setTimeout as sleep } from "node:timers/promises";
import { Client } from "../../clients/node/src/promises.ts";
import { tcpSockets } from "../../src/net/sockets.ts";
import { realClock } from "../../protocol/src/adapters/clock.ts";

const EVERY_MS = 20;
const WITHIN_MS = 120_000;

export function clientOf(ports: readonly number[], requestTimeoutMs = 30_000): Client {
  const bootstrap = ports.map((port) => ({ host: "127.0.0.1", port }));
  return new Client(
    { sockets: tcpSockets, clock: realClock },
    { bootstrap, requestTimeoutMs, allowAutoTopicCreation: false },
  );
}

/** Returns the name of the first topic that any of these nodes creates. */
export async function firstTopic(ports: readonly number[], prefix: string): Promise<string> {
  const { promise, resolve } = Promise.withResolvers<string>();
  const open = new Set<Client>();
  let made: string | undefined;
  const untilMs = performance.now() + WITHIN_MS;
  for (let turn = 0; made === undefined; turn++) {
    if (performance.now() > untilMs) throw new Error(`no topic within ${WITHIN_MS} ms`);
    const client = clientOf([ports[turn % ports.length]!], 5_000);
    open.add(client);
    const name = `${prefix}-${turn}`;
    client.createTopic({ name, partitions: 1, replicationFactor: 1 }).then(
      () => {
        made ??= name;
        resolve(name);
      },
      () => {
        open.delete(client);
        client.close();
      },
    );
    await Promise.race([promise, sleep(EVERY_MS)]);
  }
  for (const client of open) client.close();
  return await promise;
}

/** Resolves once a record in the topic has been acknowledged. */
export async function firstAck(ports: readonly number[], topic: string): Promise<void> {
  const client = clientOf(ports);
  const untilMs = performance.now() + WITHIN_MS;
  const producer = client.producer();
  for (;;) {
    try {
      await producer.send(topic, { value: "first", partition: 0 });
      return client.close();
    } catch (error) {
      if (performance.now() > untilMs) throw error;
      await sleep(EVERY_MS);
    }
  }
}
