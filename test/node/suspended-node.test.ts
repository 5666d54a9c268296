// A node process that is suspended for longer than the session timeout, and then resumed.

import { strict as assert } from "node:assert";
import { it } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { Client } from "../../clients/node/src/promises.ts";
import { tcpSockets } from "../../src/net/sockets.ts";
import { realClock } from "../../protocol/src/adapters/clock.ts";
import { until } from "../support/kafka-client.ts";
import { runGofka } from "../support/node-process.ts";
import { scratchDirectory } from "../support/scratch.ts";

const SESSION_MS = 3_000;

it("keeps its group members after being suspended", { timeout: 120_000 }, async (t) => {
  const node = runGofka(t, [
    ...["start", "--port", "0", "--workers", "2", "--data-dir", scratchDirectory(t)],
    ...["--set", "group.min.session.timeout.ms=1000"],
    ...["--set", "group.initial.rebalance.delay.ms=0"],
  ]);
  const [host, port] = (await node.ready()).split(":") as [string, string];
  using client = new Client(
    { sockets: tcpSockets, clock: realClock },
    { bootstrap: [{ host, port: Number(port) }] },
  );
  await client.createTopic({ name: "orders", partitions: 2 });
  const received: string[] = [];
  const members = [0, 1].map((index) => {
    const groupId = `g${index}`;
    const consumer = client.groupConsumer(
      { groupId, sessionTimeoutMs: SESSION_MS, heartbeatIntervalMs: 300 },
      {
        assigned: () => void received.push(`${groupId} assigned`),
        revoked: () => void received.push(`${groupId} revoked`),
        lost: () => void received.push(`${groupId} lost`),
      },
    );
    consumer.subscribe(["orders"]);
    return consumer;
  });
  let isOver = false;
  t.after(() => {
    isOver = true;
  });
  const polling = members.map(async (consumer) => {
    while (!isOver) await consumer.poll(200);
  });
  await until("both have their partitions", () => received.length === 2);
  const before = members.map((consumer) => consumer.identity);
  node.signal("SIGSTOP");
  await sleep(SESSION_MS + 1_500);
  node.signal("SIGCONT");
  // Long enough for a rebalance, and for heartbeats to report it.
  await sleep(2_000);
  assert.deepEqual(received.toSorted(), ["g0 assigned", "g1 assigned"]);
  assert.deepEqual(
    members.map((consumer) => consumer.identity),
    before,
  );
  isOver = true;
  await Promise.all(polling);
});
