// If a node can't start, the program gets a one-sentence error, and nothing is left behind.

import { strict as assert } from "node:assert";
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, it } from "node:test";
import type { GofkaOptions } from "../../src/library/index.ts";
import { Gofka, StartRefused } from "../../src/library/index.ts";
import { scratchDirectory } from "../support/scratch.ts";

const quiet = { logLevel: "silent" } as const;
const CLEAN_MARK = ".kafka_cleanshutdown";

async function refusal(options: GofkaOptions): Promise<string> {
  try {
    const node = await Gofka.start({ ...quiet, ...options });
    await node.stop();
  } catch (error) {
    assert.ok(error instanceof StartRefused, `not a StartRefused: ${String(error)}`);
    assert.ok(!error.message.includes("\n"), `more than one line: ${error.message}`);
    return error.message;
  }
  return assert.fail("the node has started");
}

describe("an embedded node that can't start", () => {
  it("reports a port in use", async () => {
    await using node = await Gofka.start(quiet);
    const { port } = node;
    assert.equal(
      await refusal({ port }),
      `cannot listen on 127.0.0.1:${port}: it is in use; stop what listens there, or choose another port`,
    );
    assert.match(await refusal({ port, workers: 2 }), /it is in use/);
  });

  it("reports a port that another node's workers share", async () => {
    await using node = await Gofka.start({ ...quiet, workers: 2 });
    assert.match(await refusal({ port: node.port, workers: 2 }), /it is in use/);
  });

  it("reports an address that doesn't belong to this machine", async () => {
    const config = { listeners: "PLAINTEXT://192.0.2.1:0" };
    assert.match(await refusal({ config }), /cannot listen on 192\.0\.2\.1:0: .*EADDRNOTAVAIL/);
  });

  it("reports a locked directory, and names the process that holds it", async (t) => {
    const dataDir = scratchDirectory(t);
    await using _ = await Gofka.start({ ...quiet, dataDir });
    assert.equal(
      await refusal({ dataDir }),
      `the data directory ${dataDir} is in use by process ${process.pid}`,
    );
  });

  it("reports a directory with unrelated files, and leaves them alone", async (t) => {
    const dataDir = scratchDirectory(t);
    writeFileSync(join(dataDir, "thesis.txt"), "years of work");
    const sentence = await refusal({ dataDir });
    assert.match(sentence, /is not a Kafka data directory: it holds "thesis\.txt"/);
    assert.deepEqual(readdirSync(dataDir), ["thesis.txt"]);
  });

  it("reports a file in place of the directory", async (t) => {
    const path = join(scratchDirectory(t), "file");
    writeFileSync(path, "");
    assert.match(await refusal({ dataDir: path }), /cannot use the data directory .*\/file: /);
    assert.match(await refusal({ dataDir: join(path, "below") }), /cannot use the data directory/);
  });

  it("reports a directory that belongs to another node", async (t) => {
    const dataDir = scratchDirectory(t);
    await (await Gofka.start({ ...quiet, dataDir, config: { "node.id": 3 } })).stop();
    const before = readFileSync(join(dataDir, "meta.properties"), "utf8");
    const sentence = await refusal({ dataDir, config: { "node.id": 4 } });
    assert.match(sentence, /belongs to node 3, but this node is 4; set node\.id=3/);
    assert.equal(readFileSync(join(dataDir, "meta.properties"), "utf8"), before);
    assert.ok(existsSync(join(dataDir, CLEAN_MARK)), "the clean shutdown marker is kept");
  });

  it("reports an invalid meta.properties", async (t) => {
    const dataDir = scratchDirectory(t);
    writeFileSync(join(dataDir, "meta.properties"), "version=99\n");
    assert.match(await refusal({ dataDir }), /meta\.properties cannot be used: /);
  });

  it("reports an unknown key, and suggests the closest one", async () => {
    assert.equal(
      await refusal({ config: { "num.partition": 3 } }),
      "unknown configuration num.partition; did you mean num.partitions?",
    );
  });

  it("reports an invalid value", async () => {
    assert.match(await refusal({ config: { "num.partitions": "many" } }), /many.*num\.partitions/);
    assert.match(await refusal({ config: { "log.retention.ms": 0 } }), /log\.retention\.ms/);
  });

  it("leaves nothing behind that blocks the next start", async (t) => {
    const dataDir = scratchDirectory(t);
    await using other = await Gofka.start(quiet);
    await refusal({ dataDir, port: other.port });
    await refusal({ dataDir, port: other.port, workers: 1 });
    await using node = await Gofka.start({ ...quiet, dataDir });
    assert.ok(node.port > 0);
  });
});
