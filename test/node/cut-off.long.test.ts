// A node that is temporarily unreachable. Each of the three nodes runs in its own network
// namespace.

import { strict as assert } from "node:assert";
import { join } from "node:path";
import { describe, it } from "node:test";
import { CutNetworks } from "../support/cut-networks.ts";
import { until } from "../support/kafka-client.ts";
import type { Program } from "../support/node-process.ts";
import { runProgram } from "../support/node-process.ts";
import { scratchDirectory } from "../support/scratch.ts";

const main = join(import.meta.dirname, "../../src/main.ts");
const NODES = [0, 1, 2];
const CUT_OFF = 2;
/** The kernel retries 15 s after the first attempt, which starts when the stream times out. */
const CUT_MS = 20_000;
const FOUND_WITHIN_MS = 2_000;

function streamsTo(node: Program, nodeId: number): number {
  const lines = `${node.stdout}${node.stderr}`.split("\n");
  return lines.filter(
    (line) => line.includes(`"peer":${nodeId},`) && line.includes('"connected to node"'),
  ).length;
}

describe("a node that was cut off", () => {
  it("reconnects in both directions within 2 s", async (t) => {
    const networks = CutNetworks.make(t, NODES.length);
    if (networks === undefined) return t.diagnostic("NOT RUN: needs root and the ip command");
    const scratch = scratchDirectory(t);
    const voters = NODES.map((at) => `${at + 1}@${networks.addressOf(at)}:9093`).join();
    const nodes = NODES.map((at) => {
      const host = networks.addressOf(at);
      const settings = {
        "node.id": at + 1,
        "controller.quorum.voters": voters,
        "controller.listener.names": "CONTROLLER",
        listeners: `PLAINTEXT://${host}:9092,CONTROLLER://${host}:9093`,
        "log.dirs": join(scratch, String(at)),
      };
      const sets = Object.entries(settings).flatMap(([key, value]) => ["--set", `${key}=${value}`]);
      const words = [
        ...networks.on(at),
        process.execPath,
        main,
        "start",
        "--workers",
        "0",
        ...sets,
      ];
      return runProgram(t, words, { command: "ip" });
    });
    await Promise.all(nodes.map((node) => node.ready()));

    networks.connect(CUT_OFF, false);
    await new Promise((resolve) => setTimeout(resolve, CUT_MS));
    const others = nodes.filter((_, at) => at !== CUT_OFF);
    const before = others.map((node) => streamsTo(node, CUT_OFF + 1));
    networks.connect(CUT_OFF, true);
    const mendedMs = performance.now();
    await until("both have a stream to it again", () =>
      Promise.resolve(others.every((node, n) => streamsTo(node, CUT_OFF + 1) > before[n]!)),
    );
    const tookMs = performance.now() - mendedMs;
    assert.ok(tookMs < FOUND_WITHIN_MS, `found after ${tookMs} ms`);
  });
});
