import assert from "node:assert/strict";
import { describe, test } from "node:test";
import {
  formatBytes,
  formatCompact,
  formatDuration,
  formatNumber,
  formatRanges,
  visibleText,
} from "../src/kit/formats.ts";
import { hexDump, indentJson } from "../src/screens/messages/layouts.ts";
import { entryJson, NULL_PART, problemOf } from "../src/screens/produce/entries.ts";
import { decodeFile, detectFormat, entryOf, itemsOf } from "../src/screens/produce/file-records.ts";

describe("formats", () => {
  test("show numbers, sizes and durations at a glance", () => {
    assert.deepEqual([1_204_331, -999.6, 4.126, null].map(formatNumber), [
      "1,204,331",
      "-1,000",
      "4.13",
      "–",
    ]);
    assert.deepEqual([0, 1_500, 2_400_000].map(formatCompact), ["0", "1.5k", "2.4M"]);
    assert.deepEqual([0, 1_023, 1_536, 2 ** 40].map(formatBytes), [
      "0 B",
      "1,023 B",
      "1.5 KiB",
      "1 TiB",
    ]);
    const durations = [38, 1_240, 59_700, 372_000, 604_800_000].map(formatDuration);
    assert.deepEqual(durations, ["38 ms", "1.2 s", "1 min", "6 min 12 s", "7 d"]);
    assert.equal(formatRanges([7, 1, 0, 2, 10]), "0-2, 7, 10");
  });

  test("reveal control characters and those that reorder text", () => {
    assert.equal(visibleText("a\u202eb\0\n\tü"), "a\\u202eb\\u0000\n\tü");
  });
});

describe("a message's layout", () => {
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

describe("a file of records", () => {
  function valuesIn(bytes: Uint8Array): readonly string[] {
    const text = decodeFile(bytes);
    const format = detectFormat(text);
    return [
      format,
      ...itemsOf(text, format).map((item) => entryOf(item, format, false).value.text),
    ];
  }

  test("can be JSON lines, an array or text, with a byte order mark and CRLF", () => {
    assert.deepEqual(valuesIn(Buffer.from('\ufeff{"a":1.10}\r\n\r\n{"a":2}\r\n')), [
      "values",
      '{"a":1.10}',
      '{"a":2}',
    ]);
    assert.deepEqual(valuesIn(Buffer.from('[\n {"value":"x"},\n {"value":[1e400]}]')), [
      "records",
      "x",
      "[1e400]",
    ]);
    assert.deepEqual(valuesIn(Buffer.from("\ufeffä\r\n b", "utf16le")), ["lines", "ä", " b"]);
    assert.deepEqual(valuesIn(Buffer.from('{"value":3,"unit":"kg"}')), [
      "values",
      '{"value":3,"unit":"kg"}',
    ]);
    assert.throws(() => decodeFile(Buffer.from([0x61, 0xff])), /isn't UTF-8/);
  });

  test("keeps an export's binary data, headers, partition and timestamp", () => {
    const text =
      '{"topic":"t","partition":2,"offset":7,"timestamp":1000,"keyBase64":"/w==","value":null,"headers":[{"name":"h","value":"ü"}]}';
    assert.deepEqual(JSON.parse(entryJson(5, entryOf({ place: "", text }, "records", true))), {
      ...{ id: "5", partition_id: 2, timestamp: "1970-01-01T00:00:01.000Z", value: null },
      key: { type: "BINARY", data: "/w==" },
      headers: [{ name: "h", value: "w7w=" }],
    });
  });

  test("names what's wrong with a record", () => {
    const problems = {
      '{"valeu":1}': /no field "valeu"/,
      '{"value":1': /isn't valid JSON/,
      '{"valueBase64":"?"}': /base64/,
      '{"value":"\\ud800"}': /Unicode/,
      '{"headers":[{}]}': /no name/,
      '{"partition":-1}': /partition isn't valid/,
      "[]": /must be a JSON object/,
    };
    for (const [text, problem] of Object.entries(problems)) {
      assert.throws(() => entryOf({ place: "", text }, "records", true), problem);
    }
  });
});

describe("a record with a schema", () => {
  test("is sent with its digits, and only if it's JSON", () => {
    const value = { encoding: "schema", schema: "12", text: '{"id":9007199254740993}' } as const;
    const json = entryJson(0, { key: NULL_PART, value, headers: [] });
    assert.ok(json.includes('"value":{"schema_id":12,"data":{"id":9007199254740993}}'), json);
    assert.match(problemOf({ ...value, text: '1},"key":{' })!, /isn't valid JSON/);
  });
});
