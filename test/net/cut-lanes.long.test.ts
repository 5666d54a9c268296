// Two nodes must reconnect on both lanes soon after packet loss ends. They use real sockets, in
// separate network namespaces.

import { strict as assert } from "node:assert";
import { join } from "node:path";
import { test } from "node:test";
import { CutNetworks } from "../support/cut-networks.ts";
import { until } from "../support/kafka-client.ts";
import { runProgram } from "../support/node-process.ts";

const talkingNode = join(import.meta.dirname, "../support/talking-node.ts");
/** Outages that are too short to detect, just long enough, and long enough for TCP to back off. */
const CUTS_MS = [1_500, 4_000, 11_000];
const FOUND_WITHIN_MS = 2_000;

test("both lanes carry messages within 2 s after an outage of any length", async (t) => {
  const networks = CutNetworks.make(t, 2);
  if (networks === undefined) return t.diagnostic("NOT RUN: it needs root and the command ip");
  const nodes = [0, 1].map((at) => {
    const who = [at, 1 - at].flatMap((each) => [String(each + 1), networks.addressOf(each)]);
    const words = [...networks.on(at), process.execPath, talkingNode, ...who];
    return runProgram(t, words, { command: "ip" });
  });
  const received = (): readonly number[] =>
    nodes.flatMap(({ stdout }) =>
      ["message", "bulk message"].map(
        (event) => stdout.split("\n").filter((line) => line === event).length,
      ),
    );
  await until("both receive messages", () => received().every((count) => count > 0));
  for (const cutMs of CUTS_MS) {
    networks.connect(1, false);
    await new Promise((resolve) => setTimeout(resolve, cutMs));
    const before = received();
    networks.connect(1, true);
    const mendedMs = performance.now();
    await until("both receive messages again", () =>
      received().every((count, at) => count > before[at]!),
    );
    const tookMs = performance.now() - mendedMs;
    t.diagnostic(`cut for ${cutMs} ms: found after ${Math.round(tookMs)} ms`);
    assert.ok(tookMs < FOUND_WITHIN_MS, `cut for ${cutMs} ms: found after ${tookMs} ms`);
  }
});
