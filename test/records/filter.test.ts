// The filter language, and the examples of docs/FILTERS.md.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { describe, it } from "node:test";
import type { ReadRecord } from "../../clients/node/src/index.ts";
import { fromJson } from "../../src/cli/records/json-record.ts";
import { Decoder } from "../../src/records/decoder.ts";
import { compileFilter } from "../../src/records/filter/filter.ts";
import { FilterError } from "../../src/records/filter/tokens.ts";

const decoders = { key: new Decoder(), value: new Decoder() };

function recordWith(value: string | Buffer | null, more: Partial<ReadRecord> = {}): ReadRecord {
  const bytes = typeof value === "string" ? Buffer.from(value) : value;
  return { offset: 0, timestamp: 0, key: null, value: bytes, headers: [], ...more };
}

async function check(record: ReadRecord, cases: Readonly<Record<string, boolean>>): Promise<void> {
  for (const [source, expected] of Object.entries(cases)) {
    assert.equal((await compileFilter(source, decoders))(record, 0), expected, source);
  }
}

describe("a filter", () => {
  it("gives the results that docs/FILTERS.md lists", async () => {
    const page = readFileSync(new URL("../../docs/FILTERS.md", import.meta.url), "utf8");
    const given = fromJson(/```json\n([^]*?)```/.exec(page)![1]!);
    assert.ok(typeof given === "object");
    const record = { ...given, offset: 1200, timestamp: given.timestampMs! };
    const rows = [...page.matchAll(/^\| `(.+?)` +\| (yes|no) /gm)];
    assert.ok(rows.length > 15);
    for (const [, source, answer] of rows) {
      const filter = await compileFilter(source!.replaceAll("\\|", "|"), decoders);
      assert.equal(filter(record, given.partition!), answer === "yes", source);
    }
  });

  it("compares numbers exactly and keeps their text", async () => {
    const value =
      '{"id":9007199254740993,"neg":-9007199254740993,"price":12.50,"s":"150","e":1e400}';
    await check(recordWith(value), {
      "value.id == 9007199254740993": true,
      "value.id > 9007199254740992": true,
      "value.id < 9007199254740993.1": true,
      "value.id in [9007199254740992, 9007199254740994]": false,
      'value.id endsWith "993"': true,
      "value.neg < -9007199254740992": true,
      "value.price == 1.25e1": true,
      'value.price == "12.50"': true,
      "value.s > 99": true,
      'value.s > "99"': false,
      "value.e > 1e399": true,
      "value.id.rawJSON exists or value.id == 1": false,
    });
  });

  it("finds text that JSON escapes", async () => {
    await check(recordWith(String.raw`{"n\u0061me":"M\u00fcller","url":"a\/b"}`), {
      'value.name == "Müller"': true,
      'value.name in ["x", "Müller"]': true,
      'value.url contains "a/b"': true,
      MÜLLER: true,
    });
  });

  it("gives the same result whether or not it can skip parsing", async () => {
    const values = ['"a"', '"7"', '""', "7", "7.0", "-7e0", "9007199254740993", "true", "null"];
    const shapes = [
      '{"a":#}',
      '{ "a" :\n# }',
      '{"b":"a","a":#}',
      '{"b":{"a":7},"a":[#]}',
      '{"a":7,"a":#}',
    ];
    const tests = ["exists", "== 7", "> 9007199254740992", "< 0", '== "7.0"', "== true", "== null"];
    tests.push(
      '>= "a"',
      'contains "a"',
      "contains 7",
      'in ["a", 7]',
      'endsWith "3"',
      'matches "^$"',
    );
    const texts = shapes.flatMap((shape) => values.map((value) => shape.replace("#", value)));
    for (const source of tests.flatMap((test) => [`value.a ${test}`, `value.a[0] ${test}`])) {
      const filter = await compileFilter(source, decoders);
      for (const text of texts) {
        // A backslash forces a parse.
        const parsed = filter(recordWith(text.replace("{", '{"\\n":0,')), 0);
        assert.equal(filter(recordWith(text), 0), parsed, `${source} on ${text}`);
      }
    }
  });

  it("sees only a value's own fields", async () => {
    await check(recordWith('{"list":[1],"text":"a","own":{"__proto__":7}}'), {
      "value.constructor exists": false,
      "value.__proto__ exists": false,
      "value.list.length exists": false,
      "value.text.length exists": false,
      "value.own.__proto__ == 7": true,
      "value.list[-1] == 1 && value.*[0] = 1": true,
    });
  });

  it("handles tombstones, repeated headers, invalid UTF-8 and deep JSON", async () => {
    const headers = [
      { key: "a.b", value: Buffer.from("1") },
      { key: "a.b", value: Buffer.from("2") },
      { key: "empty", value: null },
    ];
    await check(recordWith(null, { headers }), {
      "value == null and key == null": true,
      "value exists": false,
      "value.a != 1": true,
      "headers.a.b == 2": true,
      "headers.a.b != 1": false,
      "headers.empty exists and headers.empty == null": true,
      "headers.other not exists": true,
    });
    await check(recordWith(Buffer.from([0xff, 0x61, 0x62])), { ab: true, "value.a exists": false });
    await check(recordWith('{"a":1'), { "value.a == 1": false });
    const deep = `{"n":1.50,"d":${"[".repeat(10_000)}${"]".repeat(10_000)}}`;
    await check(recordWith(deep), { "value.n == 1.5": true, "value.d[0][*][0] exists": true });
  });

  it("matches regular expressions in linear time, within its steps", async () => {
    const filter = await compileFilter('value matches "^(a+)+$"', decoders, 1_000_000);
    assert.equal(filter(recordWith(`${"a".repeat(5_000)}!`), 0), false);
    assert.equal(filter(recordWith("aaa"), 0), true);
    assert.equal(filter(recordWith("a".repeat(1_000_000)), 0), undefined);
  });

  it("reports the position of a mistake, with advice", async () => {
    const mistakes: readonly (readonly [string, number, RegExp])[] = [
      ["total > 100", 0, /did you mean value\.total\?/],
      ["valeu.total > 1", 0, /did you mean value\.total\?/],
      ["value.a == Ann", 11, /a string in quotes/],
      ['key startWith "a"', 4, /expected startsWith/],
      ["value.paid", 10, /expected ==.*the filter ends/],
      ['key == "a', 7, /no closing "/],
      ["(a or b", 7, /expected "\)"/],
      ["a)", 1, /found "\)"/],
      ["a and", 5, /expected a condition/],
      ["a & b", 2, /use "and"/],
      ["value..a exists", 0, /a name after the dot/],
      ["offset.a == 1", 0, /offset has no fields/],
      ['offset == "1"', 10, /expected a number/],
      ['timestamp > "soon"', 12, /a time such as/],
      ["value.a > null", 10, /use ==/],
      ['key matches "(?=a)"', 12, /lookarounds/],
      ['key matches "a{1000}b{1000}c{1000}"', 12, /too large/],
      ["(".repeat(1_000), 33, /32 levels/],
      ["a".repeat(2_001), 2_000, /2000 characters/],
    ];
    for (const [source, position, advice] of mistakes) {
      const error = await compileFilter(source, decoders).catch((thrown: unknown) => thrown);
      assert.ok(error instanceof FilterError, source);
      assert.match(error.problem, advice);
      assert.equal(error.position, position, source);
    }
  });
});
