// A node that is stopped before it is ready exits with 0, as service managers expect, and leaves
// nothing behind that would break the next start.

import { strict as assert } from "node:assert";
import { readdirSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { describe, it } from "node:test";
import { until } from "../support/kafka-client.ts";
import { runGofka } from "../support/node-process.ts";
import { scratchDirectory } from "../support/scratch.ts";

/** Returns ports that are currently free. */
async function freePorts(count: number): Promise<number[]> {
  const servers = Array.from({ length: count }, () => createServer());
  const ports: number[] = [];
  for (const server of servers) {
    await new Promise<void>((listening) => server.listen(0, "127.0.0.1", listening));
    const address = server.address();
    assert.ok(typeof address === "object" && address !== null);
    ports.push(address.port);
  }
  await Promise.all(servers.map((server) => new Promise((closed) => server.close(closed))));
  return ports;
}

describe("a canceled start", () => {
  for (const hosts of ["0", "2"]) {
    for (const signal of ["SIGTERM", "SIGINT"] as const) {
      it(`exits with 0 on ${signal} (${hosts} workers)`, async (t) => {
        const data = join(scratchDirectory(t), "data");
        // The node waits for a majority that never forms.
        const [own, other] = await freePorts(2);
        const settings = [
          `controller.quorum.voters=1@127.0.0.1:${own},2@127.0.0.1:${other}`,
          `listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:${own}`,
          `log.dirs=${data}`,
        ];
        const words = ["start", "--workers", hosts, ...settings.flatMap((each) => ["--set", each])];
        const waiting = runGofka(t, words);
        await waiting.heard(/"msg":"opened the data directory"/);
        waiting.signal(signal);
        assert.deepEqual(await waiting.ended(), { code: 0, signal: null }, waiting.stderr);
        assert.equal(waiting.stdout, "");
        assert.ok(!readdirSync(data).includes(".lock.owner"));
      });
    }
  }

  it("exits cleanly however early the signal arrives", async (t) => {
    const data = join(scratchDirectory(t), "data");
    for (const delayMs of [150, 250, 350, 450, 600, 800]) {
      const program = runGofka(t, ["start", "--port", "0", "--data-dir", data]);
      const sentMs = performance.now() + delayMs;
      await until("the delay has passed", () => performance.now() > sentMs);
      program.signal("SIGTERM");
      const { code, signal } = await program.ended();
      // If the signal arrives before our code runs, it kills the process, which is also clean.
      assert.ok(code === 0 || signal === "SIGTERM", `${delayMs} ms: ${code} ${program.stderr}`);
    }
    const next = runGofka(t, ["start", "--port", "0", "--data-dir", data]);
    await next.ready();
  });
});
