// A node that has not answered is found soon after it can be reached again.

import { strict as assert } from "node:assert";
import { once } from "node:events";
import { connect } from "node:net";
import { describe, it } from "node:test";
import { Worker } from "node:worker_threads";
import type { Outcome } from "../../protocol/src/base/outcome.ts";
import { probe } from "../../src/net/probe.ts";
import { freePorts } from "../support/node-cluster.ts";

/** Takes no connection until the word is given: the kernel keeps one or two, and drops the packets of others. */
const deafListener = `
  const { createServer } = require("node:net");
  const { parentPort, workerData } = require("node:worker_threads");
  const server = createServer((socket) => socket.on("error", () => {}));
  server.listen({ host: "127.0.0.1", port: 0, backlog: 1 }, () => {
    parentPort.postMessage(server.address().port);
    setImmediate(() => Atomics.wait(workerData, 0, 0));
  });
`;

function reached(port: number): Promise<Outcome<null>> {
  return new Promise((resolve) => probe({ host: "127.0.0.1", port }, resolve));
}

describe("knocking at another node", () => {
  it("finds one that could not be reached within a second of when it can", async (t) => {
    const word = new Int32Array(new SharedArrayBuffer(4));
    const worker = new Worker(deafListener, { eval: true, workerData: word });
    t.after(() => worker.terminate());
    const [port] = (await once(worker, "message")) as [number];
    const crowd = Array.from({ length: 4 }, () => connect(port, "127.0.0.1").on("error", () => {}));
    await once(crowd[0]!, "connect");
    await new Promise((resolve) => setTimeout(resolve, 200));
    const startedMs = performance.now();
    const found = reached(port);
    // The system's own next tries are 3 and 7 seconds after the first.
    const stillDeaf = new Promise((resolve) => setTimeout(resolve, 3_500, "deaf"));
    const first = await Promise.race([found, stillDeaf]);
    if (first !== "deaf") return t.diagnostic("this system keeps connections that nobody takes");
    Atomics.store(word, 0, 1);
    Atomics.notify(word, 0);
    assert.equal((await found).ok, true);
    const tookMs = performance.now() - startedMs;
    assert.ok(tookMs < 5_500, `${tookMs} ms`);
    for (const socket of crowd) socket.destroy();
  });

  it("hears at once that nobody listens", async () => {
    const [port] = await freePorts(1);
    const outcome = await reached(port!);
    assert.equal(!outcome.ok && outcome.fault, "ECONNREFUSED");
  });
});
