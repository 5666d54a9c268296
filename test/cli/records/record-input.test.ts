// Input formats of `gofka produce`: JSON lines and arrays, and CSV from spreadsheets.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { parseCommandArgs } from "../../../src/cli/frame/given.ts";
import { inputOpenerFor } from "../../../src/cli/records/record-input.ts";
import { command } from "../../../src/cli/verbs/produce.ts";

type Read = {
  /** Each record's key and value, or its error message. */
  readonly records: (string | readonly [key: string | null, value: string | null])[];
  readonly numbers: number[];
  readonly said: string[];
};

async function readInput(
  options: string,
  input: string | Uint8Array,
  chunkBytes = Infinity,
): Promise<Read> {
  const args = parseCommandArgs("gofka produce", command, ["t", ...options.split(" ")], {});
  const bytes = Buffer.from(input);
  async function* chunks(): AsyncGenerator<Uint8Array> {
    const size = Math.min(chunkBytes, Math.max(1, bytes.length));
    for (let at = 0; at < bytes.length; at += size) yield bytes.subarray(at, at + size);
  }
  const read: Read = { records: [], numbers: [], said: [] };
  const { signal } = new AbortController();
  const say = (line: string) => void read.said.push(line);
  const { items } = await inputOpenerFor(args)({ chunks: chunks(), signal, say });
  const textOf = (part: Uint8Array | null) => (part === null ? null : Buffer.from(part).toString());
  for await (const part of items) {
    for (const { number, record } of part) {
      if (record === undefined) continue;
      read.numbers.push(number);
      const isWrong = typeof record === "string";
      read.records.push(isWrong ? record : [textOf(record.key), textOf(record.value)]);
    }
  }
  return read;
}

const valuesOf = ({ records }: Read) =>
  records.map((each) => (typeof each === "string" ? each : each[1]));

describe("JSON input", () => {
  const objects = ['{"id":9007199254740993,"name":"a,]\\"}"}', '{"id":2,"list":[1.10,{}]}'];

  it("parses an array in any layout and any chunk size", async () => {
    const pretty = JSON.stringify([{ id: 1, name: "ö" }, { id: 2 }], null, 2);
    const texts: readonly (readonly [string, readonly string[]])[] = [
      [`[${objects.join()}]`, objects],
      [`\ufeff [ ${objects.join(" ,\r\n")} , ]\n`, objects],
      [pretty, ['{"id":1,"name":"ö"}', '{"id":2}']],
      [pretty.slice(2, -2).replace("},", "}"), ['{"id":1,"name":"ö"}', '{"id":2}']],
      ['[1.10,true,null]\n["a"]', ["1.10", "true", null as unknown as string, "a"]],
    ];
    for (const [text, wanted] of texts) {
      for (const size of [1, 7, Infinity]) {
        const read = await readInput("--format json", text, size);
        assert.deepEqual(valuesOf(read), wanted, `${text} in chunks of ${size}`);
        assert.deepEqual(
          read.numbers,
          wanted.map((_, at) => at + 1),
        );
      }
    }
    const wide = Buffer.from(`[${objects.join()}]`, "utf16le");
    assert.deepEqual(valuesOf(await readInput("--format json", wide)), objects);
  });

  it("accepts records or values, and takes the key from a field", async () => {
    const records = '[{"key":"k","value":{"id":1}},{"value":"x","headers":[]}]';
    const read = await readInput("--format json", records);
    assert.deepEqual(read.records, [
      ["k", '{"id":1}'],
      [null, "x"],
    ]);
    const nested = '{"user":{"id":7}}\n{"user":{}}\n';
    const keyed = await readInput("--format json --key user.id", nested);
    assert.deepEqual(keyed.records, [
      ["7", '{"user":{"id":7}}'],
      "missing the field named by --key",
    ]);
    const sensor = '{"value":20.5,"sensor":"a"}';
    const [refused] = (await readInput("--format json", sensor)).records;
    assert.match(String(refused), /unknown record field "sensor".*--format values/);
    const whole = await readInput("--format values --key sensor", sensor);
    assert.deepEqual(whole.records, [["a", sensor]]);
  });

  it("rejects a malformed or incomplete array", async () => {
    const wrong: readonly (readonly [string, RegExp])[] = [
      ['[{"a":1}\n{"a":2}]', /^missing comma before this element \(line 2\)$/],
      ['[{"a":1},', /^unexpected end of JSON input/],
      ['[{"a":1},\n{"a"', /^unexpected end of JSON input/],
      ['[{"a":1}]}', /^unexpected "}"/],
      ['[{"a":1},{"a":}]', /^invalid JSON/],
    ];
    for (const [text, pattern] of wrong) {
      const { records, numbers } = await readInput("--format json", text);
      assert.deepEqual(numbers, [1, 2], text);
      assert.match(String(records[1]), pattern);
    }
  });

  it("doesn't silently write multi-line JSON line by line", async () => {
    await assert.rejects(
      readInput("--partition 0", '[\n  {"id": 1}\n]\n'),
      /--format json to write its elements/,
    );
    assert.equal((await readInput("--format text", "[\n1\n]")).records.length, 3);
    const { said } = await readInput("--partition 0", '[{"id":1},{"id":2}]\n');
    assert.match(said.join(), /is a JSON array; --format json/);
  });
});

describe("CSV input", () => {
  const table = 'id,name,price\n1,cup,1.50\n2,"Tisch, ""groß""",120.00\n';
  const wanted = [
    ["1", '{"id":1,"name":"cup","price":1.50}'],
    ["2", '{"id":2,"name":"Tisch, \\"groß\\"","price":120.00}'],
  ];
  const options = "--format csv --key id --number id --number price";

  it("converts each row to an object, in any spreadsheet dialect", async () => {
    const semicolons = table.replaceAll(",", ";").replace("Tisch;", "Tisch,");
    const forms: Readonly<Record<string, string | Uint8Array>> = {
      "as it is": table,
      "with a byte order mark": `\ufeff${table}`,
      "with Windows line ends": table.replaceAll("\n", "\r\n"),
      "with old Mac line ends": table.replaceAll("\n", "\r"),
      "without a last line end": table.trimEnd(),
      semicolons,
      "with decimal commas": semicolons.replace("1.50", "1,50").replace("120.00", "120,00"),
      tabs: table.replaceAll(",", "\t").replace("Tisch\t", "Tisch,"),
      "as Excel's Unicode text": Buffer.from(`\ufeff${table.replace(/,(?! )/g, "\t")}`, "utf16le"),
      "as UTF-16 without a mark": Buffer.from(table, "utf16le"),
      "with a sep= line": `sep=;\r\n${semicolons}`,
      "with empty rows": table.replace("2,", "\n   \n,,\n2,") + ",,\n\n",
      "with spaces around cells": table.replaceAll(",", " ,").replace("Tisch ,", "Tisch,"),
      "with an empty column at the end": table.replace(/$/gm, ",").slice(0, -1),
      "with notes above": `# Exported: 2027-01-31\n# By: me\n${table}`,
    };
    for (const [name, text] of Object.entries(forms)) {
      for (const size of [3, Infinity]) {
        assert.deepEqual((await readInput(options, text, size)).records, wanted, name);
      }
    }
  });

  it("reads other encodings, and warns when it guesses one", async () => {
    const legacy = Buffer.from(table, "latin1");
    const guessed = await readInput(options, legacy);
    assert.deepEqual(guessed.records, wanted);
    assert.match(guessed.said.join(), /^line 3 isn't UTF-8 and is read as Windows-1252; --charset/);
    const named = await readInput(`${options} --charset latin1`, legacy);
    assert.deepEqual([named.records, named.said], [wanted, []]);
    const japanese = Buffer.from([...Buffer.from("id,name\n1,"), 0x83, 0x81, 0x83, 0x82, 0x0a]);
    await assert.rejects(
      readInput("--format csv", japanese),
      /line 2 isn't UTF-8; specify its encoding/,
    );
    const read = await readInput("--format csv --charset shift_jis", japanese);
    assert.deepEqual(valuesOf(read), ['{"id":"1","name":"メモ"}']);
    await assert.rejects(
      readInput(`${options} --charset nope`, table),
      /--charset must be an encoding/,
    );
  });

  it("keeps cells as strings by default, and preserves column order", async () => {
    const { records } = await readInput("--format csv", '2027,zip,"a b"\n1,01234,"x\ny"\n');
    assert.deepEqual(records, [[null, '{"2027":"1","zip":"01234","a b":"x\\ny"}']]);
    const empty = await readInput("--format csv --empty-as-null --number b", "a,b,c\n,,x\n1,2\n");
    const values = ['{"a":null,"b":null,"c":"x"}', '{"a":"1","b":2,"c":null}'];
    assert.deepEqual(valuesOf(empty), values);
  });

  it("stops at ambiguous input before writing any of it", async () => {
    const title = /line 1 names 1 column; remove lines/;
    const wrong: readonly (readonly [string, RegExp])[] = [
      [`Orders 2027\n\n${table}`, title],
      [`Orders 2027\nby region\n${table}`, title],
      [`Orders,,\n,,\n${table}`, /has no name in line 1/],
      ["id,price\n1,2,3\n", /has 3 cells, but line 1 names 2 columns/],
      ['id,price\n1,"2\n', /unclosed quote/],
      ['id;price\n1;"2"x\n', /"x" follows a cell in quotes/],
    ];
    for (const [text, pattern] of wrong) {
      const { records } = await readInput("--format csv", text);
      assert.equal(records.length, 1, text);
      assert.match(String(records[0]), pattern);
    }
    for (const cell of ["1.234", "1.234,5", "007", "n/a", "1 000"]) {
      const { records } = await readInput("--format csv --number price", `id;price\n1;${cell}\n`);
      assert.match(String(records[0]), /in column "price" isn't a plain number/, cell);
    }
  });

  it("reports missing and duplicate columns", async () => {
    const key = readInput("--format csv --key nmae", table);
    await assert.rejects(key, /--key: line 1 has no column "nmae"; did you mean "name"/);
    await assert.rejects(readInput("--format csv", "a,b,a\n1,2,3\n"), /two columns named "a"/);
    assert.equal((await readInput("--format csv --key ID", table)).records.length, 2);
    await assert.rejects(readInput("--format csv --encoding hex", table), /can't be used with/);
  });
});
