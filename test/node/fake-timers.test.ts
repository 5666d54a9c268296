// Starting and stopping a node while a test framework has installed fake timers.

import { strict as assert } from "node:assert";
import { describe, it } from "node:test";
import type { TestContext } from "node:test";
import { Gofka, StartRefused } from "../../src/library/index.ts";
import { monotonicMs } from "../../protocol/src/base/timers.ts";
import { TestClient } from "../support/kafka-client.ts";
import { scratchDirectory } from "../support/scratch.ts";

/** Fakes the timers that test frameworks replace by default, and freezes the clocks. */
function fakeAll(t: TestContext): void {
  t.mock.timers.enable({ apis: ["setTimeout", "setInterval", "setImmediate", "Date"] });
  t.mock.method(performance, "now", () => 0);
  t.mock.method(process.hrtime, "bigint", () => 0n);
  t.mock.method(globalThis, "queueMicrotask", () => {});
}

describe("a node in a test with fake timers", () => {
  for (const where of ["in memory", "with a data directory", "on a worker thread"]) {
    it(`starts, serves and stops: ${where}`, async (t) => {
      const dataDir = where === "in memory" ? {} : { dataDir: scratchDirectory(t) };
      const workers = where === "on a worker thread" ? 1 : 0;
      fakeAll(t);
      const node = await Gofka.start({ logLevel: "silent", workers, ...dataDir });
      const client = new TestClient(node.bootstrapServers);
      await client.createTopic("t");
      const sinceMs = monotonicMs();
      await client.produce("t", 0, ["a"]);
      assert.deepEqual(await client.values("t", 0), ["a"]);
      assert.ok(monotonicMs() > sinceMs);
      client.close();
      await node.stop();
    });
  }

  it("stops if the timers were faked after it started", async (t) => {
    const node = await Gofka.start({ logLevel: "silent" });
    fakeAll(t);
    await node.stop();
  });

  it("reports a fake process.nextTick, which breaks Node's sockets", async (t) => {
    const running = await Gofka.start({ logLevel: "silent" });
    const faked = t.mock.method(process, "nextTick", () => {});
    const answers = await Promise.allSettled([Gofka.start({ logLevel: "silent" }), running.stop()]);
    faked.mock.restore();
    const [started, stopped] = answers.map((each) =>
      each.status === "rejected" ? (each.reason as Error) : undefined,
    );
    assert.ok(started instanceof StartRefused);
    assert.match(started.message, /^cannot start: process\.nextTick is faked/);
    assert.match(stopped!.message, /^cannot stop: process\.nextTick is faked/);
    await running.stop();
  });
});
