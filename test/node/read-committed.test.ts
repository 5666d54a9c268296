// `read_committed` consumers during an open transaction.

import { strict as assert } from "node:assert";
import { it } from "node:test";
import { Client } from "../../clients/node/src/promises.ts";
import { Gofka } from "../../src/library/index.ts";
import { tcpSockets } from "../../src/net/sockets.ts";
import { realClock } from "../../protocol/src/adapters/clock.ts";
import { TestClient } from "../support/kafka-client.ts";

const TOPIC = "orders";

it("returns the current high watermark even if no records are readable", async () => {
  await using node = await Gofka.start();
  using reading = new TestClient(node.bootstrapServers);
  await reading.createTopic(TOPIC);
  const bootstrap = [{ host: node.host, port: node.port }];
  using client = new Client({ sockets: tcpSockets, clock: realClock }, { bootstrap });
  const producer = client.transactionalProducer({ transactionalId: "till" });
  const offsets = async (): Promise<readonly number[]> => {
    const answer = await reading.waitForCommitted(TOPIC, 0, 0, 20);
    assert.equal(answer.records?.byteLength ?? 0, 0);
    return [answer.lastStableOffset, answer.highWatermark].map(Number);
  };
  await producer.transaction(async (transaction) => {
    for (let sent = 0; sent < 3; sent++) {
      // Fetch twice, because the second response may be derived from the first.
      for (let time = 0; time < 2; time++) assert.deepEqual(await offsets(), [0, sent]);
      await transaction.send(TOPIC, { value: `order ${sent}` });
    }
  });
});
