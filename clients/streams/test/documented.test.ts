// The examples in docs/STREAMS.md print what their comments show. Each section's examples form one
// program.

import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, describe, test } from "node:test";
import { pathToFileURL } from "node:url";

const root = join(import.meta.dirname, "../../..");
const folder = mkdtempSync(join(tmpdir(), "gofka-documented-"));
after(() => rmSync(folder, { recursive: true }));

const page = readFileSync(join(root, "docs/STREAMS.md"), "utf8");
const streams = pathToFileURL(join(root, "clients/streams/src/index.ts")).href;

describe("docs/STREAMS.md", () => {
  for (const section of page.split(/^## /m).slice(1)) {
    const [title = ""] = section.split("\n", 1);
    const program = [...section.matchAll(/^```js\n([^]*?)^```/gm)]
      .map(([, text]) => text)
      .join("\n");
    // Examples that need a cluster are tested elsewhere.
    if (program === "" || program.includes("new Streams(")) continue;

    test(title, async (context) => {
      const printed: string[] = [];
      context.mock.method(console, "log", (...words: unknown[]) =>
        printed.push(words.map(String).join(" ")),
      );
      const file = join(folder, `${title.replaceAll(/\W/g, "-")}.mjs`);
      writeFileSync(file, program.replaceAll('"gofka/streams"', JSON.stringify(streams)));
      await import(pathToFileURL(file).href);
      const comments = [...program.matchAll(/^\/\/ (.*)$/gm)].map(([, expected]) => expected);
      assert.deepEqual(printed, comments);
    });
  }
});
