// `gofka-client`, installed alone: without the node, and without any other package.

import assert from "node:assert/strict";
import { globSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, it } from "node:test";
import * as client from "../clients/node/src/index.ts";
import * as streams from "../clients/streams/src/index.ts";
import { Project } from "./support/installed-package.ts";
import { runGofka } from "./support/node-process.ts";
import { scratchDirectory } from "./support/scratch.ts";

let project: Project;
before(() => (project = new Project("gofka-client")));
after(() => project.remove());

describe("gofka-client", () => {
  it("installs no other package, and takes at most 3 MB", () => {
    const modules = join(project.folder, "node_modules");
    assert.deepEqual(readdirSync(modules), ["gofka-client"]);
    assert.deepEqual(readdirSync(join(modules, "gofka-client")), ["dist", "package.json"]);
    const sizes = globSync(`${modules}/**`).map((path) => statSync(path).size);
    const bytes = sizes.reduce((sum, size) => sum + size, 0);
    assert.ok(bytes <= 3_000_000, `${bytes} bytes`);
  });

  it("has the exports of gofka/client and gofka/streams, for import and require", () => {
    const program = `
      import { createRequire } from "node:module";
      for (const name of ["gofka-client", "gofka-client/streams"]) {
        const [imported, required] = [await import(name), createRequire(import.meta.url)(name)];
        console.log(Object.keys(required).filter((key) => required[key] === imported[key]).sort().join());
      }
    `;
    const expected = [client, streams].map((each) => `${Object.keys(each).sort().join()}\n`);
    assert.equal(project.runFile("exports.mjs", program).output, expected.join(""));
  });

  it("produces and consumes large batches with every codec", async (t) => {
    const node = runGofka(t, ["start", "--port", "0", "--data-dir", scratchDirectory(t)]);
    const address = await node.ready();
    const program = `
      import { Kafka } from "gofka-client";
      const kafka = new Kafka({ brokers: ["${address}"] });
      const filler = crypto.getRandomValues(Buffer.alloc(20000)).toString("hex");
      const codecs = ["none", "gzip", "snappy", "lz4", "zstd"];
      for (const compression of codecs) {
        await using producer = kafka.producer({ compression });
        await producer.send({ topic: "t", messages: [{ key: compression, value: filler }] });
      }
      await using consumer = kafka.consumer({ groupId: "g" });
      await consumer.subscribe({ topics: ["t"], fromBeginning: true });
      for await (const { key, value } of consumer) {
        console.log(String(key), String(value) === filler);
        if (String(key) === "zstd") break;
      }
    `;
    const output = "none true\ngzip true\nsnappy true\nlz4 true\nzstd true\n";
    assert.deepEqual(project.runFile("round-trip.mjs", program), { status: 0, output });
  });
});
