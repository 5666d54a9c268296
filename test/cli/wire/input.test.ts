import { strict as assert } from "node:assert";
import { describe, it } from "node:test";
import { bytesFromInput, bytesFromText, InputError } from "../../../src/cli/wire/input.ts";

const bytes = new Uint8Array(Buffer.from("0000001a001200030000000148656c6c6f2c2077"));
const hex = Buffer.from(bytes).toString("hex");
const pairs = hex.match(/../g) ?? [];

/** Formats the bytes as a dump with 16 per line. */
function dump(line: (offset: number, pairs: readonly string[], text: string) => string): string {
  const lines: string[] = [];
  for (let at = 0; at < bytes.length; at += 16) {
    const text = Buffer.from(bytes.subarray(at, at + 16)).toString("latin1");
    lines.push(line(at, pairs.slice(at, at + 16), text));
  }
  return `${lines.join("\n")}\n`;
}

const digits = (at: number, count: number) => at.toString(16).padStart(count, "0");
const words = (of: readonly string[]) => (of.join("").match(/.{1,4}/g) ?? []).join(" ");

const forms: Readonly<Record<string, string>> = {
  plain: hex,
  "capitals, a line break at the end": `${hex.toUpperCase()}\n`,
  blanks: pairs.join(" "),
  "words on several lines": `${words(pairs.slice(0, 8))}\n  ${words(pairs.slice(8))}\n`,
  "0x in front": `0x${hex}`,
  "0x everywhere": pairs.map((pair) => `0x${pair}`).join(", "),
  colons: pairs.join(":"),
  "a string of C or Python": `b"${pairs.map((pair) => `\\x${pair}`).join("")}"`,
  "an array": `[${pairs.map((pair) => `0x${pair}`).join(",")}]`,
  xxd: dump((at, of, text) => `${digits(at, 8)}: ${words(of).padEnd(39)}  ${text}`),
  "xxd -g 1": dump((at, of, text) => `${digits(at, 8)}: ${of.join(" ").padEnd(47)}  ${text}`),
  "tcpdump -X": dump((at, of, text) => `\t0x${digits(at, 4)}:  ${words(of).padEnd(39)}  ${text}`),
  "hexdump -C": `${dump((at, of, text) => {
    const halves = `${of.slice(0, 8).join(" ")}  ${of.slice(8).join(" ")}`;
    return `${digits(at, 8)}  ${halves.padEnd(49)} |${text}|`;
  })}${digits(bytes.length, 8)}\n`,
  Wireshark: dump((at, of, text) => `${digits(at, 4)}   ${of.join(" ").padEnd(47)}   ${text}`),
  base64: Buffer.from(bytes).toString("base64"),
  base64url: Buffer.from(bytes).toString("base64url"),
  "base64 on several lines": (
    Buffer.from(bytes)
      .toString("base64")
      .match(/.{1,20}/g) ?? []
  ).join("\n"),
};

describe("bytesFromText", () => {
  for (const [name, text] of Object.entries(forms)) {
    it(`parses ${name}`, () => assert.deepEqual(bytesFromText(text), bytes));
  }

  it("lets the option decide between hex and base64", () => {
    assert.deepEqual(bytesFromText("abcd"), Uint8Array.of(0xab, 0xcd));
    assert.deepEqual(bytesFromText("abcd", "base64"), Uint8Array.of(0x69, 0xb7, 0x1d));
  });

  it("accepts raw bytes", () => {
    const raw = Uint8Array.of(0, 0, 0, 1, 255);
    assert.deepEqual(bytesFromInput(Buffer.from(raw), null), raw);
    assert.deepEqual(bytesFromInput(Buffer.from("00ff\n"), null), Uint8Array.of(0, 255));
  });

  it("reads files saved by PowerShell and Notepad", () => {
    for (const form of ["hex", null] as const) {
      const text = `\uFEFF${forms["xxd"]}`;
      assert.deepEqual(bytesFromInput(Buffer.from(text, "utf16le"), form), bytes);
      assert.deepEqual(bytesFromInput(Buffer.from(text), form), bytes);
    }
  });

  const refused: readonly [text: string, form: "hex" | "base64" | null, what: RegExp][] = [
    ["", null, /no input/],
    [" \n", "base64", /no input/],
    ["abc", null, /odd number of digits: 3/],
    ["00 0g", "hex", /invalid hex: "g"/],
    ["00 0g !", null, /neither hex nor base64: "!"/],
    ["00000000  00 00  |..|\n*\n00000020\n", null, /hexdump -v/],
    ["00000000: 0000 0000\nand so on", null, /invalid line in hex dump: and so on/],
  ];
  for (const [text, form, what] of refused) {
    it(`rejects ${JSON.stringify(text)}`, () => {
      assert.throws(
        () => bytesFromText(text, form),
        (error) => error instanceof InputError && what.test(error.message),
      );
    });
  }
});
