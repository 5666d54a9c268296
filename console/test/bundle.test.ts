import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { gzipSync } from "node:zlib";
import { bundleConsole } from "../bundle.ts";

describe("the console's files", async () => {
  const files = await bundleConsole();
  const page = Buffer.from(files.get("index.html")!).toString();

  test("take at most 250 KB compressed", (context) => {
    const bytes = [...files.values()].reduce((sum, file) => sum + gzipSync(file).length, 0);
    context.diagnostic(`${files.size} files, ${bytes} bytes`);
    assert.ok(bytes <= 250_000, `${bytes} bytes`);
  });

  test("start with a page that has no inline code, and names only the bundle's files", () => {
    assert.doesNotMatch(page, /<style|style=|<script(?![^>]* src=)/);
    const named = [...page.matchAll(/<(?:link|script)[^>]* (?:href|src)="(.*?)"/g)].map(
      ([, path]) => path!,
    );
    assert.deepEqual(
      named.filter((path) => !files.has(path)),
      [],
    );
    const loadedFirst = named
      .map((path) => Buffer.from(files.get(path)!).toString())
      .filter((_, index) => named[index]!.endsWith(".js"));
    assert.ok(loadedFirst.length > 0);
    assert.ok(
      !loadedFirst.some((code) => /u-cursor|Filter examples/.test(code)),
      "charts and screens load later",
    );
  });
});
