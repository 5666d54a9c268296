// Each program in docs/examples/streams prints the output shown in its last comment.

import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { pathToFileURL } from "node:url";
import { Gofka } from "../../../../src/library/index.ts";

const root = join(import.meta.dirname, "../../../..");
const folder = join(root, "docs/examples/streams");
const copies = mkdtempSync(join(tmpdir(), "gofka-examples-"));
const sources = {
  gofka: "src/library/index.ts",
  "gofka/client": "clients/node/src/index.ts",
  "gofka/streams": "clients/streams/src/index.ts",
};
let node: Gofka;

before(async () => {
  node = await Gofka.start();
  process.env["KAFKA_BROKERS"] = node.bootstrapServers;
  for (const name of readdirSync(folder)) {
    let text = readFileSync(join(folder, name), "utf8");
    // Point the package imports at the sources.
    for (const [from, file] of Object.entries(sources)) {
      const source = pathToFileURL(join(root, file)).href;
      text = text.replaceAll(`from "${from}"`, `from ${JSON.stringify(source)}`);
    }
    writeFileSync(join(copies, name), text);
  }
});
after(async () => {
  delete process.env["KAFKA_BROKERS"];
  rmSync(copies, { recursive: true });
  await node.stop();
});

for (const name of readdirSync(folder).filter((each) => each !== "cluster.mjs")) {
  test(name, { timeout: 60_000 }, async (context) => {
    const printed: string[] = [];
    context.mock.method(console, "log", (line: string) => printed.push(line));
    await import(pathToFileURL(join(copies, name)).href);
    const [, expected = ""] =
      /\n\n((?:\/\/ .*\n)+)$/.exec(readFileSync(join(folder, name), "utf8")) ?? [];
    assert.equal(printed.map((line) => `// ${line}\n`).join(""), expected);
  });
}
