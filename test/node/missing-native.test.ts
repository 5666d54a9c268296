// Native code is optional. Without it, a node uses the fallback codecs and warns once.

import { strict as assert } from "node:assert";
import { join } from "node:path";
import { describe, it } from "node:test";
import { TestClient } from "../support/kafka-client.ts";
import { runGofka } from "../support/node-process.ts";
import { scratchDirectory } from "../support/scratch.ts";

const preload = join(import.meta.dirname, "../support/without-native.ts");
const LONG = "a value longer than what is summed up in JavaScript anyway; ".repeat(100);

describe("a node without the binaries of its native packages", () => {
  for (const hosts of ["0", "2"]) {
    it(`accepts and serves compressed records, and warns once (--workers ${hosts})`, async (t) => {
      const words = ["start", "--port", "0", "--workers", hosts, "--data-dir", scratchDirectory(t)];
      const node = runGofka(t, words, { nodeOptions: ["--import", preload] });
      using client = new TestClient(await node.ready());
      await client.createTopic("t", 4, { "compression.type": "snappy" });
      for (let partition = 0; partition < 4; partition++) {
        await client.produce("t", partition, [LONG, "short"]);
        assert.deepEqual(await client.values("t", partition), [LONG, "short"]);
      }
      node.signal("SIGTERM");
      assert.deepEqual(await node.ended(), { code: 0, signal: null });
      const warned = node.stderr.split("\n").filter((line) => /without its native code/.test(line));
      assert.equal(warned.length, 2, node.stderr);
      for (const name of ["@node-rs/crc32", "snappy"]) {
        assert.equal(warned.filter((line) => line.includes(`package ${name} `)).length, 1);
      }
    });
  }
});
