import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { entryJson, NULL_PART, problemOf } from "../src/screens/produce/entries.ts";
import { decodeFile, detectFormat, entryOf, itemsOf } from "../src/screens/produce/file-records.ts";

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
