import assert from "node:assert/strict";
import { describe, test } from "node:test";
import fc from "fast-check";
import { parseProperties } from "../../src/properties/server-properties.ts";

function parsed(source: string): Readonly<Record<string, string>> {
  const result = parseProperties(source);
  assert.ok("properties" in result, JSON.stringify(result));
  return result.properties;
}

describe("server.properties", () => {
  const cases: readonly (readonly [string, string, Record<string, string>])[] = [
    ["an equals sign", "a=b", { a: "b" }],
    ["a colon", "a:b", { a: "b" }],
    ["blanks", "a b", { a: "b" }],
    ["spaces around the separator", " a \t= b ", { a: "b " }],
    ["a value that contains separators", "a=b=c:d", { a: "b=c:d" }],
    ["no value", "a\nb=", { a: "", b: "" }],
    ["comments and blank lines", "# x=1\n\n  ! y=2\na=b # c", { a: "b # c" }],
    ["all kinds of line ends", "a=1\r\nb=2\rc=3\n", { a: "1", b: "2", c: "3" }],
    ["a continued line", "a=1,\\\n    2,\\\n    3", { a: "1,2,3" }],
    ["a continued key", "a\\\n  b=1", { ab: "1" }],
    ["an escaped backslash at the end", "a=1\\\\\nb=2", { a: "1\\", b: "2" }],
    ["a comment is not continued", "# a\\\nb=2", { b: "2" }],
    ["the end inside a continued line", "a=1\\", { a: "1" }],
    ["escapes", "a=\\t\\n\\u0041\\q\\=\\:", { a: "\t\nAq=:" }],
    ["an escaped separator in the key", "a\\=b\\ c=1", { "a=b c": "1" }],
    ["a repeated key, of which the last wins", "a=1\na=2", { a: "2" }],
    ["no-break spaces", "\u00a0a\u00a0=\u00a01\nb\u00a02", { a: "1", b: "2" }],
    ["a form feed between pages", "a=1\n\f\nb\f=\f2", { a: "1", b: "2" }],
    ["a byte order mark where files were joined", "a=1\n\uFEFFb=2", { a: "1", b: "2" }],
    ["a key that is an Object.prototype property", "constructor=1", { constructor: "1" }],
  ];
  for (const [what, source, expected] of cases) {
    test(what, () => assert.deepEqual(parsed(source), expected));
  }

  test("returns each entry's line numbers and raw value", () => {
    const result = parseProperties("# a\n\na=1,\\\n  2\r\nb : C:\\\\x\na=3");
    assert.deepEqual("entries" in result && result.entries, [
      { key: "a", value: "1,2", rawValue: "1,2", line: 3, lastLine: 4 },
      { key: "b", value: "C:\\x", rawValue: "C:\\\\x", line: 5, lastLine: 5 },
      { key: "a", value: "3", rawValue: "3", line: 6, lastLine: 6 },
    ]);
  });

  test("reports the line of an invalid escape", () => {
    assert.deepEqual(parseProperties("a=1\nb=\\u12"), {
      problems: ["line 2: \\u must be followed by four hexadecimal digits"],
    });
  });

  test("round-trips any fully escaped text", () => {
    const escape = (text: string): string =>
      [...Array(text.length).keys()]
        .map((i) => `\\u${text.charCodeAt(i).toString(16).padStart(4, "0")}`)
        .join("");
    const property = fc.property(
      fc.dictionary(fc.string({ minLength: 1 }), fc.string()),
      (properties) => {
        const source = Object.entries(properties).map(([k, v]) => `${escape(k)}=${escape(v)}`);
        assert.deepEqual(parsed(source.join("\n")), { ...properties });
      },
    );
    fc.assert(property);
  });

  test("never throws, whatever the input", () => {
    fc.assert(fc.property(fc.string(), (source) => void parseProperties(source)));
  });
});
