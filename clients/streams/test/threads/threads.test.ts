// One application on several threads: each processes some partitions, and an error in one stops
// them all.

import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { Gofka } from "../../../../src/library/index.ts";
import { ThreadedStreams } from "../../src/index.ts";
import { Bench } from "../app/bench.ts";

const module = new URL("words.ts", import.meta.url);

describe("an application on two threads", () => {
  let node: Gofka;
  let bench: Bench;
  const running = async (applicationId: string, options = {}) => {
    const settings = { applicationId, threads: 2, commitIntervalMs: 50, ...bench.options };
    const app = new ThreadedStreams(module, { ...settings, ...options });
    await app.start();
    return app;
  };

  before(async () => {
    node = await Gofka.start();
    bench = new Bench(node);
    await bench.client.createTopic({ name: "words", partitions: 4 });
    await bench.client.createTopic({ name: "counts", partitions: 1 });
  });
  after(async () => {
    bench.close();
    await node.stop();
  });

  test("counts on both threads and answers queries from both", async () => {
    const app = await running("counting");
    const words = Array.from({ length: 40 }, (_, index) => `word-${index % 10}`);
    await bench.write(
      "words",
      words.map((word) => ({ key: word, value: word })),
    );
    await bench.until(
      "counts",
      (counts) => counts.size === 10 && [...counts.values()].every((count) => count === 4),
    );
    assert.equal(await app.ask("countOf", "word-7"), 4);
    assert.equal(await app.ask("countOf", "unknown"), undefined);
    await assert.rejects(app.ask("howMany"), /no question howMany; it has never, countOf/);
    const threads = (await app.metrics()).filter(({ name }) => name === "alive-stream-threads");
    assert.equal(threads.length, 2);
    // A query that is pending when the threads exit resolves to undefined.
    const asked = app.ask("never");
    await app.close();
    assert.equal(await asked, undefined);
    await app.finished();
    assert.equal(await app.state(), "NOT_RUNNING");
  });

  test("stops all threads when a function throws, and names the operator and record", async () => {
    const app = await running("failing");
    await bench.write("words", [{ key: "x", value: "unspeakable" }]);
    await assert.rejects(
      app.finished(),
      /KSTREAM-PEEK-0000000001 failed .*words-\d@\d+: that word/,
    );
    assert.equal(await app.state(), "ERROR");
  });

  test("replaces a thread as long as onUncaughtError asks for it", async () => {
    let errors = 0;
    const onUncaughtError = () => ((errors += 1) < 3 ? "replace-thread" : "stop");
    // The bad word is already in the topic, so the last error can occur before or after all threads
    // have started.
    const ended = running("replacing", { onUncaughtError }).then((app) => app.finished());
    await assert.rejects(ended, /that word/);
    assert.equal(errors, 3);
  });

  test("start() rejects if no thread can start", async () => {
    let errors = 0;
    const onUncaughtError = () => ((errors += 1) < 2 ? "replace-thread" : "stop");
    const options = { applicationId: "nowhere", threads: 1, ...bench.options };
    const nowhere = new URL("nowhere.ts", import.meta.url);
    const app = new ThreadedStreams(nowhere, { ...options, onUncaughtError });
    await assert.rejects(app.start(), /Cannot find module/);
    assert.equal(errors, 2);
  });

  test("rejects options that can't be sent to a thread", () => {
    const options = { applicationId: "a", ...bench.options, brokers: () => [""] };
    const make = (more: object) => () =>
      new ThreadedStreams(module, { threads: 2, ...options, ...more });
    assert.throws(
      make({}),
      /brokers is a function.*export it from .*words\.ts, as options\.brokers/,
    );
    const sasl = { mechanism: "oauthbearer", oauthBearerProvider: () => ({ value: "" }) };
    assert.throws(
      make({ brokers: "a:1", sasl }),
      /sasl\.oauthBearerProvider is a function.* as options\.sasl/,
    );
    assert.throws(make({ threads: 0 }), /threads must be a number from 1 to 1024, not 0/);
  });
});
