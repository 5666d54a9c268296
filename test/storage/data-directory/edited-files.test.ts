// Reading a data directory's text files after they've been changed in an editor.

import { strict as assert } from "node:assert";
import { describe, it } from "node:test";
import { decodeMetaProperties } from "../../../src/storage/data-directory/meta-properties.ts";

const TEXT = "#\ncluster.id=MkU3OEVBNTcwNTJENDM2Qk\nnode.id=1\nversion=1\n";

describe("an edited meta.properties", () => {
  for (const [how, bytes] of [
    ["with a byte order mark", Buffer.from(`\uFEFF${TEXT}`)],
    ["in UTF-16", Buffer.from(`\uFEFF${TEXT}`, "utf16le")],
    ["with Windows line endings", Buffer.from(TEXT.replaceAll("\n", "\r\n"))],
    ["with classic Mac line endings", Buffer.from(TEXT.replaceAll("\n", "\r"))],
    ["with spaces around the equals signs", Buffer.from(TEXT.replaceAll("=", " = "))],
  ] as const) {
    it(`is read ${how}`, () => {
      const decoded = decodeMetaProperties(bytes);
      assert.deepEqual(decoded, decodeMetaProperties(Buffer.from(TEXT)));
      assert.ok(decoded.ok);
    });
  }
});
