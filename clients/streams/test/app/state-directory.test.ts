// An application that keeps its stores on disk.

import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { after, before, test } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import { Gofka } from "../../../../src/library/index.ts";
import { int64, keyValueStore, Streams, StreamsBuilder, text, tumbling } from "../../src/index.ts";
import { Bench } from "./bench.ts";

let node: Gofka;
let bench: Bench;
const stateDirectory = mkdtempSync(`${tmpdir()}/gofka-streams-`);

before(async () => {
  node = await Gofka.start();
  bench = new Bench(node);
});
after(async () => {
  bench.close();
  await node.stop();
  rmSync(stateDirectory, { recursive: true });
});

test("stores on disk survive a restart, and the directory rejects other processes and applications", async () => {
  const [input, output] = [await bench.topic(1), await bench.topic(1)];
  const builder = new StreamsBuilder();
  const counts = builder
    .stream(input, { key: text, value: text })
    .groupByKey()
    .count({ store: "counts" });
  counts.toStream().to(output);
  const topology = builder.build();
  const given = { ...bench.options, stateDirectory, commitIntervalMs: 50 };
  const start = async (applicationId: string) => {
    const app = new Streams(topology, { ...given, applicationId });
    await app.start();
    return app;
  };
  const first = await start("kept");
  await bench.write(input, [
    { key: "a", value: "1" },
    { key: "a", value: "2" },
  ]);
  await bench.until(output, (found) => found.get("a") === 2);
  await assert.rejects(start("kept"), /state directory .* is in use by another process/);
  await first.close();
  assert.ok(readdirSync(stateDirectory).includes("0_0.sqlite"));
  await assert.rejects(start("other"), /belongs to the application kept; give other its own/);
  const second = await start("kept");
  const store = keyValueStore("counts", { key: text, value: int64 });
  assert.equal(
    second.ask(store, (rows) => rows.get("a")?.value),
    2,
  );
  await bench.write(input, [{ key: "a", value: "3" }]);
  await bench.until(output, (found) => found.get("a") === 3);
  await second.close();
});

test("reports a store that changed its kind on every restart", async () => {
  const input = await bench.topic(1);
  const path = `${stateDirectory}/kinds`;
  const warnings: string[] = [];
  const warn = (line: string): void => void warnings.push(line);
  const logger = { debug() {}, info() {}, warn, error: warn };
  const given = { ...bench.options, logger, stateDirectory: path, applicationId: "kinds" };
  const make = (isWindowed: boolean) => {
    const builder = new StreamsBuilder();
    const grouped = builder.stream(input, { key: text, value: text }).groupByKey();
    if (isWindowed) grouped.windowedBy(tumbling("1m")).count({ store: "counts" });
    else grouped.count({ store: "counts" });
    return new Streams(builder.build(), { ...given, onError: "restart" });
  };
  const first = make(false);
  await first.start();
  await first.close();
  const second = make(true);
  const starting = second.start();
  while (warnings.length < 2) await pause(20);
  await second.close();
  await starting;
  for (const warning of warnings) assert.match(warning, /store counts has changed its kind/);
});

test("close() before the cluster responds ends the application without an error", async () => {
  const builder = new StreamsBuilder();
  builder.stream("in").to("out");
  const silent = createServer().listen(0, "127.0.0.1");
  await once(silent, "listening");
  const { port } = silent.address() as AddressInfo;
  const options = { stateDirectory, applicationId: "kept", brokers: `127.0.0.1:${port}` };
  const app = new Streams(builder.build(), options);
  const starting = app.start();
  await app.close();
  await starting;
  assert.equal(app.state, "NOT_RUNNING");
  assert.equal(app.error, undefined);
  silent.close();
});
