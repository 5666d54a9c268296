import { strict as assert } from "node:assert";
import { describe, it } from "node:test";
import fc from "fast-check";
import { decodeText } from "../../src/base/decode-text.ts";

const TEXT = "a=1\r\nb=/data/köln\n";

function utf16be(text: string): Buffer {
  return Buffer.from(text, "utf16le").swap16();
}

describe("decodeText", () => {
  const cases: readonly (readonly [string, Uint8Array])[] = [
    ["UTF-8", Buffer.from(TEXT)],
    ["UTF-8 with a byte order mark", Buffer.from(`\uFEFF${TEXT}`)],
    ["UTF-16LE with a byte order mark", Buffer.from(`\uFEFF${TEXT}`, "utf16le")],
    ["UTF-16BE with a byte order mark", utf16be(`\uFEFF${TEXT}`)],
    ["UTF-16LE without a byte order mark", Buffer.from(TEXT, "utf16le")],
    ["UTF-16BE without a byte order mark", utf16be(TEXT)],
  ];
  for (const [what, bytes] of cases) {
    it(`reads ${what}`, () => {
      assert.deepEqual(decodeText(bytes), { text: TEXT, legacyLines: [] });
    });
  }

  it("reports lines in a legacy code page and decodes the others as UTF-8", () => {
    const bytes = Buffer.concat([
      Buffer.from("a=é\r"),
      Buffer.from("b=ö\r\n", "latin1"),
      Buffer.from("c=ü\nd="),
      Buffer.from([0x93]),
    ]);
    assert.deepEqual(decodeText(bytes), { text: "a=é\rb=ö\r\nc=ü\nd=“", legacyLines: [2, 4] });
  });

  it("never throws, for any bytes", () => {
    fc.assert(fc.property(fc.uint8Array(), (bytes) => void decodeText(bytes)));
  });

  it("round-trips any UTF-8 text", () => {
    const property = fc.property(fc.string({ unit: "grapheme" }), (text) => {
      fc.pre(!text.includes("\0") && !text.startsWith("\uFEFF"));
      assert.equal(decodeText(Buffer.from(text)).text, text);
    });
    fc.assert(property);
  });
});
