// The error that `gofka cluster start` prints when a node fails to start.

import { strict as assert } from "node:assert";
import { createServer } from "node:net";
import { join } from "node:path";
import { it } from "node:test";
import { runGofka } from "../../support/node-process.ts";
import { scratchDirectory } from "../../support/scratch.ts";

it("reports a failed node's error without its earlier warnings", async (t) => {
  const taken = createServer();
  await new Promise<void>((listening) => taken.listen(0, "127.0.0.1", listening));
  t.after(() => taken.close());
  const address = taken.address();
  assert.ok(typeof address === "object" && address !== null);
  const words = ["cluster", "start", "--nodes", "1", "--port", String(address.port)];
  const folder = join(scratchDirectory(t), "cluster");
  const started = runGofka(t, [...words, "--dir", folder], { env: { KAFKA_NUM_PARTITIONS: "5" } });
  assert.equal((await started.ended()).code, 1);
  const { port } = address;
  const why = `cannot listen on 127.0.0.1:${port}: it is in use; stop what listens there, or choose another port`;
  assert.equal(started.stderr, `gofka: node 1 did not start: ${why}\n`);
});
