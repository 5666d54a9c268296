// How applications end, and what they say: closed in the middle of something, stopped by a record, refused by the cluster.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import { Gofka } from "../../../../src/library/index.ts";
import { Streams, StreamsBuilder, text } from "../../src/index.ts";
import type { StreamsOptions } from "../../src/index.ts";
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

let names = 0;
const told: string[] = [];
const tell = (line: string) => void told.push(line);
const logger = { debug() {}, info() {}, warn: tell, error: tell };

function make(builder: StreamsBuilder, options: Partial<StreamsOptions> = {}): Streams {
  names += 1;
  const applicationId = `ending-${names}`;
  const given = { ...bench.options, applicationId, commitIntervalMs: 50, logger, ...options };
  return new Streams(builder.build(), given);
}

/** Runs where a record is with a function that only the test ends. */
async function calling(options: Partial<StreamsOptions> = {}) {
  const [input, output] = [await bench.topic(1), await bench.topic(1)];
  const called = Promise.withResolvers<void>();
  const answer = Promise.withResolvers<string>();
  const call = () => {
    called.resolve();
    return answer.promise;
  };
  const builder = new StreamsBuilder();
  builder.stream(input, serdes).mapAsync(call, { value: text }).to(output);
  const app = make(builder, options);
  await app.start();
  await bench.write(input, [{ value: "x" }]);
  await called.promise;
  return { app, answer };
}

// A commit may wait for the function when the application is closed, or begin with that.
for (const commitIntervalMs of [1, 60_000]) {
  test(`a function that fails does not keep an application that is closed, ${commitIntervalMs}`, async () => {
    const { app, answer } = await calling({ commitIntervalMs });
    await pause(100);
    const closing = app.close();
    await pause(100);
    answer.reject(new Error("gone, too"));
    await closing;
    await assert.rejects(app.finished(), /MAPASYNC.* failed .*: gone, too/);
    assert.equal(app.state, "ERROR");
  });
}

test("a function that never ends is waited for no longer than was said", async () => {
  const { app } = await calling();
  await app.close({ withinMs: 50 });
  await app.finished();
  assert.equal(app.state, "NOT_RUNNING");
});

for (const guarantee of ["at-least-once", "exactly-once"] as const) {
  test(`a record that stops the application is kept, ${guarantee}`, async () => {
    const [input, dead] = [await bench.topic(1), await bench.topic(1)];
    const builder = new StreamsBuilder();
    builder.stream(input, serdes).forEach(() => {
      throw new Error("no more");
    });
    const app = make(builder, { guarantee, deadLetterTopic: dead });
    await app.start();
    await bench.write(input, [{ value: "bad" }]);
    await assert.rejects(app.finished(), /no more/);
    const [end] = await bench.values(dead, 1);
    assert.equal(end, "bad");
  });
}

test("a topic for dead letters that is missing is told at the start", async () => {
  const input = await bench.topic(1);
  const builder = new StreamsBuilder();
  builder.stream(input).forEach(() => {});
  const app = make(builder, { deadLetterTopic: "no name" });
  await app.start();
  assert.match(told.join(), /records that fail are to go to no name, which the cluster does not h/);
  await app.close();
});

test("a transaction that the cluster does not allow is told at the start", async () => {
  const input = await bench.topic(1);
  const builder = new StreamsBuilder();
  builder.stream(input).forEach(() => {});
  const transactionTimeoutMs = 2 ** 31 - 1;
  const app = make(builder, { guarantee: "exactly-once", transactionTimeoutMs });
  await assert.rejects(app.start(), /no transaction can be begun: INVALID_TRANSACTION_TIMEOUT: /);
});
