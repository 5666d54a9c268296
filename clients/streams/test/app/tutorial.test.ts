// Runs the files of docs/STREAMS-TUTORIAL.md as a reader would have them.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { pathToFileURL } from "node:url";
import { Gofka } from "../../../../src/library/index.ts";
import { json, text } from "../../src/index.ts";
import { Bench } from "./bench.ts";

const root = join(import.meta.dirname, "../../../..");
const folder = mkdtempSync(join(tmpdir(), "gofka-tutorial-"));
const page = readFileSync(join(root, "docs/STREAMS-TUTORIAL.md"), "utf8");
const streams = pathToFileURL(join(root, "clients/streams/src/index.ts")).href;
let node: Gofka;
let bench: Bench;

before(async () => {
  node = await Gofka.start();
  bench = new Bench(node);
});
after(async () => {
  bench.close();
  await node.stop();
  rmSync(folder, { recursive: true });
});

writeFileSync(join(folder, "package.json"), '{ "type": "module" }');
for (const [, name, program] of page.matchAll(/`([\w.]+\.js)`[^`]*```js\n([^]*?)^```/gm)) {
  writeFileSync(join(folder, name!), program!.replace('"gofka/streams"', JSON.stringify(streams)));
}
// Registers the tutorial's test as part of this file.
await import(pathToFileURL(join(folder, "topology.test.js")).href);

test("the application resumes where it was stopped", async () => {
  const file = join(folder, "app.js");
  writeFileSync(file, readFileSync(file, "utf8").replace("localhost:9092", node.bootstrapServers));
  for (const [name, partitions] of Object.entries({ orders: 3, shops: 1 })) {
    await bench.client.createTopic({ name, partitions });
  }
  for (const cents of [500, 750]) {
    const app = spawn(process.execPath, ["--disable-warning=ExperimentalWarning", file], {
      cwd: folder,
      stdio: ["ignore", "pipe", "inherit"],
    });
    const ended = once(app, "exit");
    const [line] = await once(app.stdout, "data");
    assert.equal(String(line), "running until Ctrl+C\n");
    const value = JSON.stringify({ shop: "north", cents: cents === 500 ? 500 : 250, paid: true });
    await bench.write("orders", [{ value }]);
    await untilSumIs(cents);
    app.kill("SIGINT");
    assert.deepEqual(await ended, [0, null]);
  }
});

async function untilSumIs(cents: number): Promise<void> {
  const from = { topic: "shops", partition: 0, offset: 0 };
  for await (const { key, value } of bench.client.consumer([from])) {
    assert.equal(text.deserialize(key!), "north");
    if (json<{ cents: number }>().deserialize(value!).cents === cents) return;
  }
}
