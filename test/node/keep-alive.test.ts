// Whether a node that was never stopped keeps its program running.

import { strict as assert } from "node:assert";
import { existsSync } from "node:fs";
import { join } from "node:path";
import type { TestContext } from "node:test";
import { describe, it } from "node:test";
import { TestClient } from "../support/kafka-client.ts";
import { runProgram } from "../support/node-process.ts";
import { scratchDirectory } from "../support/scratch.ts";
import { Gofka } from "../../src/library/index.ts";

async function idleWith(t: TestContext, options: object) {
  const program = join(import.meta.dirname, "idle-program.ts");
  const child = runProgram(t, [program, JSON.stringify(options)]);
  await child.heard(/^idle at \S+$/m);
  return child;
}

describe("an idle program", () => {
  for (const [name, optionsIn] of [
    ["in memory", () => ({})],
    ["on disk", (dataDir: string) => ({ dataDir })],
    ["on worker threads", (dataDir: string) => ({ dataDir, workers: 2 })],
    ["with an HTTP port", () => ({ config: { "gofka.http.port": 0 } })],
  ] as const) {
    it(`exits even though a node ${name} is running`, async (t) => {
      const child = await idleWith(t, optionsIn(scratchDirectory(t)));
      assert.equal((await child.ended(30_000)).code, 0, child.stderr);
    });
  }

  it("exits even though a cluster is running, and removes its temporary directory", async (t) => {
    const child = await idleWith(t, { nodes: 3 });
    assert.equal((await child.ended(30_000)).code, 0, child.stderr);
    assert.equal(existsSync(/^data in (.+)$/m.exec(child.stdout)![1]!), false);
  });

  for (const name of ["keepAlive", "a fixed port"]) {
    it(`serves other processes with ${name}`, async (t) => {
      const before = await Gofka.start();
      await before.stop();
      const options = name === "keepAlive" ? { keepAlive: true } : { port: before.port };
      const child = await idleWith(t, options);
      const client = new TestClient(/^idle at (\S+)$/m.exec(child.stdout)![1]!);
      t.after(() => client.close());
      assert.deepEqual(await client.values("t", 0), ["a"]);
    });
  }
});
