// JSON whose numbers keep their digits.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import fc from "fast-check";
import { isRawNumber, isSameNumber, parseExactJson } from "../../src/base/exact-json.ts";

const digits = fc.stringMatching(/^\d{1,25}$/);
const number = fc
  .tuple(
    fc.constantFrom("", "-"),
    fc.stringMatching(/^(?:0|[1-9]\d{0,25})$/),
    fc.option(digits.map((text) => `.${text}`)),
    fc.option(fc.stringMatching(/^[eE][+-]?\d{1,3}$/)),
  )
  .map((parts) => parts.join(""));

describe("parseExactJson", () => {
  it("preserves the text of every number, in any position", () => {
    fc.assert(
      fc.property(number, (text) => {
        for (const whole of [text, `[${text}]`, `{"a":${text},"b":[0,${text}]}`]) {
          assert.equal(JSON.stringify(parseExactJson(whole)), whole);
        }
        assert.equal(JSON.stringify(parseExactJson(`{ "a" :\n\t${text} }`)), `{"a":${text}}`);
      }),
      { examples: [["0.0000001"], ["-0"], ["-0.0"], ["1.0"], ["9007199254740992"], ["1e400"]] },
    );
  });

  it("returns ordinary numbers if no precision is lost", () => {
    const text = '{"a":1.5,"b":[-7,9007199254740991],"c":"9007199254740993","d":9007199254740993}';
    const { a, b, c, d } = parseExactJson(text) as Record<string, unknown>;
    assert.deepEqual([a, b, c], [1.5, [-7, 9007199254740991], "9007199254740993"]);
    assert.ok(isRawNumber(d));
  });

  it("lets the caller convert inexact numbers", () => {
    const whole = (source: string, rounded: number) =>
      /^-?\d+$/.test(source) ? BigInt(source) : rounded;
    assert.deepEqual(parseExactJson("[9007199254740993,1.10]", whole), [9007199254740993n, 1.1]);
  });

  it("rejects the same texts as JSON.parse", () => {
    for (const text of ["", "{", "01.0", "[1e400,]", "1.0 1.0"]) {
      assert.throws(() => parseExactJson(text), SyntaxError, text);
    }
  });
});

describe("isSameNumber", () => {
  it("compares values and not their notation", () => {
    const same = ["1.10 1.1", "100 1e2", "0 -0.0", "-5 -50e-1", "0.001 1E-3", "12.0 12"];
    for (const pair of same)
      assert.ok(isSameNumber(...(pair.split(" ") as [string, string])), pair);
    const others = ["9007199254740993 9007199254740992", "1 -1", "1 10", "a a", "1 01", "1 0x1"];
    for (const pair of others) {
      assert.ok(!isSameNumber(...(pair.split(" ") as [string, string])), pair);
    }
  });
});
