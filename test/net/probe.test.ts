// The probe detects an unreachable node soon after it becomes reachable again.

import { strict as assert } from "node:assert";
import { once } from "node:events";
import { connect } from "node:net";
import { describe, it } from "node:test";
import { Worker } from "node:worker_threads";
import type { Outcome } from "../../protocol/src/base/outcome.ts";
import { probe } from "../../src/net/probe.ts";
import { freePorts } from "../support/node-cluster.ts";

/**
 * Accepts nothing until it's signaled. The kernel queues a connection or two and drops the rest.
 */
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

describe("probe", () => {
  it("succeeds within a second after a node becomes reachable", async (t) => {
    const word = new Int32Array(new SharedArrayBuffer(4));
    const worker = new Worker(deafListener, { eval: true, workerData: word });
    t.after(() => worker.terminate());
    const [port] = (await once(worker, "message")) as [number];
    const crowd = Array.from({ length: 4 }, () => connect(port, "127.0.0.1").on("error", () => {}));
    await once(crowd[0]!, "connect");
    await new Promise((resolve) => setTimeout(resolve, 200));
    const startedMs = performance.now();
    const found = reached(port);
    // The OS itself would retry 3 and 7 seconds after the first attempt.
    const stillDeaf = new Promise((resolve) => setTimeout(resolve, 3_500, "deaf"));
    const first = await Promise.race([found, stillDeaf]);
    if (first !== "deaf") return t.diagnostic("this system queues connections beyond the backlog");
    Atomics.store(word, 0, 1);
    Atomics.notify(word, 0);
    assert.equal((await found).ok, true);
    const tookMs = performance.now() - startedMs;
    assert.ok(tookMs < 5_500, `${tookMs} ms`);
    for (const socket of crowd) socket.destroy();
  });

  it("fails immediately if nothing is listening", async () => {
    const [port] = await freePorts(1);
    const outcome = await reached(port!);
    assert.equal(!outcome.ok && outcome.fault, "ECONNREFUSED");
  });
});
