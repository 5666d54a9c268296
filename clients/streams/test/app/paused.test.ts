// A paused application processes nothing and stays idle.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import { Gofka } from "../../../../src/library/index.ts";
import { tcpSockets } from "../../../../src/net/sockets.ts";
import { realClock } from "../../../../protocol/src/adapters/clock.ts";
import { realRandom } from "../../../../protocol/src/adapters/random.ts";
import { Streams, StreamsBuilder, text } from "../../src/index.ts";
import type { ProcessorContext } from "../../src/index.ts";
import { StreamsBase } from "../../src/app/streams.ts";
import { MemoryStateDirectory } from "../../src/state/backend.ts";
import { Bench } from "./bench.ts";

const serdes = { key: text, value: text };
let node: Gofka;
let bench: Bench;
before(async () => {
  node = await Gofka.start();
  bench = new Bench(node);
});
after(async () => {
  bench.close();
  await node.stop();
});

test("an application can be paused before it starts", async () => {
  const [input, output] = [await bench.topic(1), await bench.topic(1)];
  const builder = new StreamsBuilder();
  const seen: string[] = [];
  const look = ({ value }: { value: string }) => void seen.push(value);
  builder.stream(input, serdes).peek(look).to(output);
  const app = new Streams(builder.build(), { ...bench.options, applicationId: "paused" });
  app.pause();
  await app.start();
  await bench.write(input, [{ value: "a" }]);
  // Give it time to process the record by mistake.
  await pause(200);
  assert.deepEqual(seen, []);
  app.resume();
  assert.deepEqual(await bench.values(output, 1), ["a"]);
  await app.close();
});

test("a paused application doesn't spin while a punctuator is due", async () => {
  const input = await bench.topic(1);
  const builder = new StreamsBuilder();
  const init = (context: ProcessorContext): void => {
    context.schedule({ everyMs: 1, time: "wall-clock" }, () => {});
  };
  builder.stream(input).process({ create: () => ({ init, process() {} }) });
  let turns = 0;
  const soon = (run: () => void): void => {
    turns += 1;
    realClock.soon(run);
  };
  const logger = { debug() {}, info() {}, warn() {}, error() {} };
  const app = new StreamsBase(
    builder.build(),
    { ...bench.options, applicationId: "resting" },
    {
      ...{ sockets: tcpSockets, clock: { ...realClock, soon }, random: realRandom, logger },
      ...{ forgetsWritten: true, openStates: () => new MemoryStateDirectory() },
    },
  );
  await app.start();
  app.pause();
  await pause(20);
  turns = 0;
  // An idle application polls ten times a second.
  await pause(300);
  assert.ok(turns < 30, `${turns} turns`);
  await app.close();
});
