// Line splitting, record formats, filters and positions of `gofka produce` and `gofka consume`.

import { strict as assert } from "node:assert";
import { describe, it } from "node:test";
import fc from "fast-check";
import type { ShownRecord } from "../../../src/records/json-line.ts";
import { toJsonLine } from "../../../src/records/json-line.ts";
import { fromJson } from "../../../src/cli/records/json-record.ts";
import { asUtf8, linesOf } from "../../../src/cli/records/lines.ts";
import { positionOf } from "../../../src/cli/records/read-range.ts";
import { headerFilter, keyFilter, valueFilter } from "../../../src/cli/records/record-filter.ts";
import { compileFormat } from "../../../src/cli/records/record-output.ts";

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);

async function linesFrom(chunks: readonly Uint8Array[]): Promise<(readonly [number, string])[]> {
  async function* source() {
    yield* chunks;
  }
  const found: (readonly [number, string])[] = [];
  for await (const lines of linesOf(asUtf8(source()))) {
    for (const line of lines) found.push([line.number, Buffer.from(line.bytes).toString()]);
  }
  return found;
}

const order: ShownRecord = {
  topic: "orders",
  partition: 3,
  offset: 42,
  timestampMs: 1_767_225_600_000,
  key: bytes("k"),
  value: bytes('{"user":{"id":7},"items":[{"name":"cup"}],"state":"new"}'),
  headers: [
    { key: "source", value: bytes("shop") },
    { key: "empty", value: null },
  ],
};

describe("lines", () => {
  it("splits input in any chunk size, encoding and line ending", async () => {
    const text = "one\r\ntwo\n\nfour\r\nö";
    const wanted = [
      [1, "one"],
      [2, "two"],
      [3, ""],
      [4, "four"],
      [5, "ö"],
    ];
    const mark = [0xef, 0xbb, 0xbf];
    const wide = [0xff, 0xfe, ...Buffer.from(text, "utf16le")];
    for (const whole of [[...bytes(text)], [...mark, ...bytes(text)], wide]) {
      for (const size of [1, 2, 3, 7, 100]) {
        const chunks: Uint8Array[] = [];
        for (let at = 0; at < whole.length; at += size) {
          chunks.push(Uint8Array.from(whole.slice(at, at + size)));
        }
        assert.deepEqual(await linesFrom(chunks), wanted, `${size} bytes at a time`);
      }
    }
  });

  it("preserves bytes that aren't UTF-8", async () => {
    const [line] = [Uint8Array.from([0xff, 0x00, 0x80, 0x0a])];
    for await (const lines of linesOf(asUtf8(Readable(line!)))) {
      assert.deepEqual([...lines[0]!.bytes], [0xff, 0x00, 0x80]);
    }
    async function* Readable(chunk: Uint8Array) {
      yield chunk;
    }
  });
});

describe("records as JSON", () => {
  it("round-trips arbitrary bytes", () => {
    const some = fc.option(fc.uint8Array({ maxLength: 20 }), { nil: null });
    const header = fc.record({ key: fc.string(), value: some });
    const record = fc.record({ key: some, value: some, headers: fc.array(header) });
    fc.assert(
      fc.property(record, ({ key, value, headers }) => {
        const read = fromJson(toJsonLine({ ...order, key, value, headers }));
        assert.ok(typeof read !== "string", "the record was rejected");
        const plain = (each: Uint8Array | null) => (each === null ? null : [...each]);
        assert.deepEqual([plain(read.key), plain(read.value)], [plain(key), plain(value)]);
        assert.deepEqual(
          read.headers.map((each) => [each.key, plain(each.value)]),
          headers.map((each) => [each.key, plain(each.value)]),
        );
        assert.equal(read.timestampMs, order.timestampMs);
      }),
    );
  });

  it("accepts a JSON value and headers as an object", () => {
    const read = fromJson('{"value":{"id":7},"headers":{"a":"b"},"timestamp":"2027-01-31T12:00Z"}');
    assert.ok(typeof read !== "string");
    assert.equal(Buffer.from(read.value!).toString(), '{"id":7}');
    assert.deepEqual(read.headers, [{ key: "a", value: bytes("b") }]);
    assert.equal(read.timestampMs, Date.parse("2027-01-31T12:00:00Z"));
  });

  it("preserves the digits of numbers", () => {
    const value = '{"id":9007199254740993,"price":1.10,"list":[1e2,-0]}';
    const read = fromJson(`{"value":${value},"key":9007199254740993,"headers":{"n":1.0}}`);
    assert.ok(typeof read !== "string");
    const texts = [read.value, read.key, read.headers[0]!.value].map((each) =>
      String(Buffer.from(each!)),
    );
    assert.deepEqual(texts, [value, "9007199254740993", "1.0"]);
  });

  it("accepts integers in any notation for partition and timestamp", () => {
    const read = fromJson('{"value":"x","partition":2.0,"timestamp":1.7e12}');
    assert.ok(typeof read !== "string");
    assert.deepEqual([read.partition, read.timestampMs], [2, 1.7e12]);
  });

  it("explains why a record is invalid", () => {
    const wrong: readonly (readonly [string, RegExp])[] = [
      ["", /invalid JSON/],
      ['{"payload":"x"}', /unknown record field "payload"; did you mean "value"/],
      ['{"valeu":"x"}', /did you mean "value"/],
      ['{"value":"x","valueBase64":"eA=="}', /both value and valueBase64/],
      ['{"valueBase64":"*"}', /not valid base64/],
      ['{"value":"x","partition":-1}', /partition/],
      ['{"value":"x","timestamp":"soon"}', /timestamp/],
      ['{"value":"x","headers":[{"value":"y"}]}', /header has no name/],
    ];
    for (const [line, pattern] of wrong) {
      const problem = fromJson(line);
      assert.ok(typeof problem === "string", line);
      assert.match(problem, pattern);
    }
  });
});

describe("kcat's format strings", () => {
  it("formats records like kcat", () => {
    const format = String.raw`%t/%p/%o %T %k:%K %S %h 100%%\x21\t\n`;
    const size = order.value!.length;
    const wanted = `orders/3/42 1767225600000 k:1 ${size} source=shop,empty=NULL 100%!\t\n`;
    assert.equal(Buffer.from(compileFormat(format)(order)).toString(), wanted);
    const none = { ...order, key: null, value: null };
    assert.equal(Buffer.from(compileFormat("%k%K%s%S")(none)).toString(), "-1-1");
    assert.deepEqual([...compileFormat("%R")(none)], [255, 255, 255, 255]);
  });

  it("rejects an unknown specifier", () => {
    assert.throws(() => compileFormat("%x"), /unknown format specifier %x;/);
    assert.throws(() => compileFormat("100%"), /unknown format specifier %;/);
  });
});

describe("record filters", () => {
  it("matches by key, header and JSON field", () => {
    const is = (filter: (record: ShownRecord) => boolean): boolean => filter(order);
    assert.deepEqual([is(keyFilter("k")), is(keyFilter("K"))], [true, false]);
    for (const text of ["source", "source=shop", "empty"]) assert.ok(is(headerFilter(text)), text);
    for (const text of ["other", "source=", "empty="]) assert.ok(!is(headerFilter(text)), text);
    const yes = ["user.id=7", "$.user.id", ".items[0].name=cup", "state!=done", "gone!=1", "state"];
    for (const text of yes) assert.ok(is(valueFilter(text)), text);
    const no = ["user.id=8", "items[1]", "state!=new", "toString", "user.id.x", "gone"];
    for (const text of no) assert.ok(!is(valueFilter(text)), text);
    for (const text of ["", "=1", "$", "a[x", "a..b"]) {
      assert.throws(() => valueFilter(text), /--where must be/, text);
    }
    assert.ok(!valueFilter("a")({ ...order, value: bytes("no json") }));
  });

  it("compares numbers exactly, in any notation", () => {
    const value = bytes('{"id":9007199254740993,"price":1.10}');
    const fits = (text: string): boolean => valueFilter(text)({ ...order, value });
    for (const text of ["id=9007199254740993", "price=1.1", "price=1.10"]) assert.ok(fits(text));
    for (const text of ["id=9007199254740992", "price=1.100001", "id.rawJSON"]) {
      assert.ok(!fits(text), text);
    }
  });
});

describe("--from", () => {
  it("treats a time without a zone as UTC", (t) => {
    const { TZ: zone = "" } = process.env;
    t.after(() => (process.env["TZ"] = zone));
    process.env["TZ"] = "Asia/Tokyo";
    const timeMs = Date.parse("2027-01-31T11:00:00Z");
    for (const text of ["2027-01-31T11:00", "2027-01-31 11:00", "2027-01-31T13:00+02:00"]) {
      assert.deepEqual(positionOf("--from", text, 0), { timeMs }, text);
    }
    assert.deepEqual(positionOf("--from", "2027-01-31", 0), { timeMs: timeMs - 11 * 3_600_000 });
  });

  it("accepts an offset, a time or an age", () => {
    const nowMs = Date.parse("2027-01-31T12:00:00Z");
    const at = (text: string) => positionOf("--from", text, nowMs);
    assert.deepEqual(at("beginning"), { at: "earliest" });
    assert.deepEqual(at("end"), { at: "latest" });
    assert.deepEqual(at("17"), { offset: 17 });
    assert.deepEqual(at("90m"), { timeMs: nowMs - 5_400_000 });
    assert.deepEqual(at("2027-01-31T11:00:00Z"), { timeMs: nowMs - 3_600_000 });
    for (const text of ["", "-1", "soon", "toString", "2027-13-01", "2027-02-31", "1w"]) {
      assert.throws(() => at(text), /--from must be beginning/);
    }
  });
});
