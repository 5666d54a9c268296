// How applications shut down and what they report: closed during an async call, stopped by a
// record, or rejected by the cluster.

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
const logged: string[] = [];
const log = (line: string) => void logged.push(line);
const logger = { debug() {}, info() {}, warn: log, error: log };

function make(builder: StreamsBuilder, options: Partial<StreamsOptions> = {}): Streams {
  names += 1;
  const applicationId = `ending-${names}`;
  const given = { ...bench.options, applicationId, commitIntervalMs: 50, logger, ...options };
  return new Streams(builder.build(), given);
}

/** Starts an application and waits until it's in an async call that only the test can finish. */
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

// The commit that waits for the call starts either before or during close().
for (const commitIntervalMs of [1, 60_000]) {
  test(`close() finishes when a pending async call fails, commit interval ${commitIntervalMs}`, async () => {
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

test("close() waits at most withinMs for an async call that never finishes", async () => {
  const { app } = await calling();
  await app.close({ withinMs: 50 });
  await app.finished();
  assert.equal(app.state, "NOT_RUNNING");
});

for (const guarantee of ["at-least-once", "exactly-once"] as const) {
  test(`sends the record that stops the application to the dead-letter topic, ${guarantee}`, async () => {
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

test("warns at startup if the dead-letter topic is missing", async () => {
  const input = await bench.topic(1);
  const builder = new StreamsBuilder();
  builder.stream(input).forEach(() => {});
  const app = make(builder, { deadLetterTopic: "no name" });
  await app.start();
  assert.match(logged.join(), /the dead-letter topic no name doesn't exist/);
  await app.close();
});

test("start() rejects if the cluster refuses the transaction timeout", async () => {
  const input = await bench.topic(1);
  const builder = new StreamsBuilder();
  builder.stream(input).forEach(() => {});
  const transactionTimeoutMs = 2 ** 31 - 1;
  const app = make(builder, { guarantee: "exactly-once", transactionTimeoutMs });
  await assert.rejects(app.start(), /can't start a transaction: INVALID_TRANSACTION_TIMEOUT: /);
});
