import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { hexDump, indentJson } from "../src/screens/messages/layouts.ts";

describe("a record's layout", () => {
  const indented = (json: string): string =>
    indentJson(json)
      .map(({ text }) => text)
      .join("");

  test("indents JSON without changing its numbers or strings", () => {
    const json = String.raw`{"id":9007199254740993,"a":[1.10,"x\",{"],"b":{ }}`;
    const lines = [
      "{",
      '  "id": 9007199254740993,',
      '  "a": [',
      "    1.10,",
      String.raw`    "x\",{"`,
      "  ],",
      '  "b": {}',
      "}",
    ];
    assert.equal(indented(json), lines.join("\n"));
  });

  test("handles truncated JSON, and 10,000 levels", () => {
    assert.equal(indented('{"a":"cut'), '{\n  "a": "cut');
    const deep = indented(`${"[".repeat(10_000)}1${"]".repeat(10_000)}`);
    assert.equal(deep.replaceAll(/\s/g, "").length, 20_001);
    assert.ok(deep.length < 1_000_000);
  });

  test("shows bytes with their offsets and their ASCII", () => {
    assert.equal(hexDump("61ff00207e", 4), "0000  61 ff 00 20  a·· \n0004  7e           ~");
  });
});
