// A restore onto a full disk pauses with bounded memory and resumes automatically.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import { Gofka } from "../../../../src/library/index.ts";
import { tcpSockets } from "../../../../src/net/sockets.ts";
import { realClock } from "../../../../protocol/src/adapters/clock.ts";
import { realRandom } from "../../../../protocol/src/adapters/random.ts";
import { SimStateDirectory } from "../../../../simulator/src/twins/state-directory.ts";
import { bytes, keyValueStore, StreamsBuilder, text } from "../../src/index.ts";
import { StreamsBase } from "../../src/app/streams.ts";
import type { StreamsPorts } from "../../src/app/streams.ts";
import { Bench } from "./bench.ts";

let node: Gofka;
let bench: Bench;
const apps: StreamsBase[] = [];
before(async () => {
  node = await Gofka.start();
  bench = new Bench(node);
});
after(async () => {
  for (const app of apps) await app.close();
  bench.close();
  await node.stop();
});

const ROWS = 60;
const serdes = { key: text, value: bytes };

test("a restore pauses with bounded memory while the disk is full, then resumes", async () => {
  const input = await bench.topic(1);
  const builder = new StreamsBuilder({ isOptimized: true });
  builder.table(input, { ...serdes, store: "table" });
  const topology = builder.build();
  const nothing = (): void => {};
  const warnings: string[] = [];
  const open = (directory: SimStateDirectory): StreamsBase => {
    const warn = (message: string): void => void warnings.push(message);
    const logger = { debug: nothing, info: nothing, warn, error: warn };
    const ports: StreamsPorts = {
      ...{ sockets: tcpSockets, clock: realClock, random: realRandom, forgetsWritten: true },
      ...{ logger, openStates: () => directory },
    };
    const options = { ...bench.options, applicationId: "full", commitIntervalMs: 50 };
    const app = new StreamsBase(topology, options, ports);
    apps.push(app);
    return app;
  };
  const figure = (app: StreamsBase, name: string) =>
    Number(app.metrics().find((metric) => metric.name === name)?.value ?? 0);

  const first = open(new SimStateDirectory());
  await first.start();
  const value = new Uint8Array(500_000);
  const rows = Array.from({ length: ROWS }, (_, at) => ({ key: `${at}`, value }));
  await bench.write(input, rows);
  while (figure(first, "put-total") < ROWS) await pause(10);
  await first.close();

  const directory = new SimStateDirectory();
  directory.isFull = true;
  const second = open(directory);
  const started = second.start();
  while (warnings.length === 0 || figure(second, "restore-total") * value.byteLength < 2 ** 23)
    await pause(10);
  // Give it time to restore too much by mistake.
  await pause(200);
  assert.match(warnings.join(), /the disk is full/);
  assert.ok(figure(second, "restore-total") < ROWS - 10, `${figure(second, "restore-total")}`);
  assert.equal(second.state, "REBALANCING");
  directory.isFull = false;
  await started;
  assert.equal(figure(second, "restore-total"), ROWS);
  const store = keyValueStore("table", serdes);
  assert.equal(
    second.ask(store, (table) => [...table.range()].length),
    ROWS,
  );
});
