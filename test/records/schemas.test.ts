// Decoding and encoding through a schema registry. avsc is the reference for Avro's bytes.

import assert from "node:assert/strict";
import { after, describe, it } from "node:test";
import avsc from "avsc";
import { Decoder } from "../../src/records/decoder.ts";
import { SchemaRegistry } from "../../src/records/schemas/registry.ts";
import { withSchemaId } from "../../src/records/schemas/wire-format.ts";
import { mockRegistry } from "../rest/mock-registry.ts";

const mock = await mockRegistry();
after(() => mock.close());
const registry = new SchemaRegistry(mock.url);

async function decoded(id: number, payload: Uint8Array | string, from = registry) {
  const bytes = withSchemaId(
    id,
    typeof payload === "string" ? Buffer.from(payload, "hex") : payload,
  );
  const decoder = new Decoder("auto", from);
  await decoder.prepare(bytes);
  return decoder.contentOf(bytes, Infinity);
}

async function encoded(id: number, json: string, messageName?: string): Promise<Buffer> {
  return (await registry.encode({ id, messageName }, json)).bytes.subarray(5);
}

const recordOf = (name: string, fields: Readonly<Record<string, unknown>>) => ({
  type: "record",
  name,
  fields: Object.entries(fields).map(([field, type]) => ({ name: field, type })),
});

describe("Avro", () => {
  it("reads and writes every type as avsc does", async () => {
    const schema = recordOf("shop.Order", {
      ...{ n: "null", b: "boolean", i: "int", l: "long", f: "float", d: "double", s: "string" },
      raw: "bytes",
      hash: { type: "fixed", name: "Hash", size: 2 },
      state: { type: "enum", name: "State", symbols: ["NEW", "PAID"] },
      counts: { type: "map", values: { type: "array", items: "long" } },
      next: ["null", "State", "shop.Order"],
    });
    const id = mock.add("orders-value", schema);
    const inner = { n: null, b: true, i: -7, l: 2 ** 51, f: 0.1, d: 1e-9, s: "ü", raw: "\xff\0" };
    const last = {
      ...inner,
      hash: "ab",
      state: "PAID",
      counts: { a: [1, -2], b: [] },
      next: "NEW",
    };
    const value = { ...last, next: last };
    const binary = { raw: Buffer.from([255, 0]), hash: Buffer.from("ab") };
    const type = avsc.Type.forSchema(schema as avsc.Schema);
    const bytes = type.toBuffer({ ...last, ...binary, next: { ...last, ...binary } });
    const { format, text } = await decoded(id, bytes);
    assert.deepEqual([format, text], ["avro", JSON.stringify(value)]);
    assert.deepEqual(await encoded(id, text), bytes);
    const wrapped = { ...last, next: { "shop.Order": { ...last, next: { "shop.State": "NEW" } } } };
    assert.deepEqual(await encoded(id, JSON.stringify(wrapped)), bytes);
    await assert.rejects(encoded(id, JSON.stringify({ ...last, i: 2 ** 31 })), /\$\.i must be/);
    await assert.rejects(encoded(id, JSON.stringify({ ...last, x: 1 })), /unknown field "x"/);
  });

  it("keeps longs and decimals exact, and follows references", async () => {
    mock.add(
      "money",
      recordOf("Money", { sum: { type: "bytes", logicalType: "decimal", scale: 2 } }),
    );
    const references = [{ name: "Money", subject: "money", version: 1 }];
    const id = mock.add("bill", recordOf("Bill", { id: "long", due: "Money" }), "AVRO", references);
    const json = '{"id":-9223372036854775808,"due":{"sum":-12.50}}';
    const { bytes, ...about } = await registry.encode({ subject: "bill" }, json);
    assert.deepEqual(about, { id, subject: "bill", version: 1, type: "AVRO" });
    assert.equal(bytes.toString("hex", 5), "ffffffffffffffffff0104fb1e");
    assert.equal((await decoded(id, bytes.subarray(5))).text, json);
  });

  it("gives up on endless counts, recursion and unions", async () => {
    const nulls = mock.add("nulls", { type: "array", items: "null" });
    assert.match((await decoded(nulls, "feffffffffffff7f")).problem!, /too many values/);
    const loop = mock.add("loop", recordOf("Loop", { next: "Loop" }));
    assert.match((await decoded(loop, "")).problem!, /nested more than/);
    const fork = mock.add("fork", recordOf("Fork", { a: ["Fork", "Fork"] }));
    const json = `${'{"a":'.repeat(60)}1${"}".repeat(60)}`;
    await assert.rejects(encoded(fork, json), /too many steps/);
  });

  it("treats names as text", async () => {
    const name = '");process.exit(1);("';
    const id = mock.add("names", recordOf(name, { [name]: "int", ["__proto__"]: "int" }));
    const { text } = await decoded(id, "0204");
    assert.equal(text, `{${JSON.stringify(name)}:1,"__proto__":2}`);
    assert.equal((await encoded(id, text)).toString("hex"), "0204");
  });
});

describe("Protobuf", () => {
  mock.add(
    "user",
    'syntax = "proto3"; package shop; message User { string name = 1; }',
    "PROTOBUF",
  );
  const id = mock.add(
    "events",
    `syntax = "proto3"; package shop;
     import "user.proto"; import "google/protobuf/timestamp.proto";
     import "google/protobuf/descriptor.proto"; import "google/type/date.proto";
     extend google.protobuf.FieldOptions { bool secret = 50000; }
     message Order { int64 order_id = 1; bool paid = 2 [(secret) = true]; repeated User users = 3;
       google.protobuf.Timestamp at = 4; optional int32 gift = 5; google.type.Date day = 6; }
     message Outer { enum E { A = 0; } message First {} message Node { Node next = 1; E e = 2; } }`,
    "PROTOBUF",
    [{ name: "user.proto", subject: "user", version: 1 }],
  );

  it("handles references, well-known types, defaults and 64-bit integers", async () => {
    const json = '{"order_id":9007199254740993,"users":[{}],"at":"1970-01-01T00:00:01Z"}';
    const bytes = await encoded(id, json);
    assert.equal(bytes.toString("hex"), "000881808080808080101a0022020801");
    const { format, text } = await decoded(id, bytes);
    assert.equal(format, "protobuf");
    assert.deepEqual(JSON.parse(text), {
      ...{ orderId: "9007199254740993", paid: false },
      ...{ users: [{ name: "" }], at: "1970-01-01T00:00:01Z" },
    });
    assert.deepEqual(await encoded(id, text), bytes);
  });

  it("selects a nested message by its indexes", async () => {
    const bytes = await encoded(id, '{"next":{}}', "Outer.Node");
    assert.equal(bytes.toString("hex"), "0402020a00");
    assert.equal((await decoded(id, bytes)).text, '{"next":{"e":"A"},"e":"A"}');
    assert.match((await decoded(id, "020a")).problem!, /index is out of range/);
  });

  it("gives up on too many messages, and rejects names that aren't identifiers", async () => {
    const fields = Array.from({ length: 500 }, (_, at) => `repeated Wide f${at} = ${at + 1};`);
    const wide = mock.add(
      "wide",
      `syntax = "proto3"; message Wide {${fields.join("")}}`,
      "PROTOBUF",
    );
    assert.match((await decoded(wide, `00${"0a00".repeat(5_000)}`)).problem!, /too many values/);
    assert.equal((await decoded(wide, "000a00")).problem, null);
    const bad = mock.add("bad", 'message A { optional int32 a"+b = 1; }', "PROTOBUF");
    assert.match((await decoded(bad, "00")).problem!, /can't be used/);
  });
});

describe("a schema registry", () => {
  const id = mock.add("plain", "{}", "JSON");
  const json = Buffer.from('{"n":1.10}');

  it("is asked once for each schema, known or not", async () => {
    const fresh = new SchemaRegistry(mock.url);
    mock.requests.length = 0;
    const results = await Promise.all([id, id, 999, 999].map((each) => decoded(each, json, fresh)));
    assert.deepEqual([results[0]!.format, results[0]!.text], ["json-schema", '{"n":1.10}']);
    assert.match((await decoded(999, json, fresh)).problem!, /doesn't have schema 999/);
    assert.equal(mock.requests.length, 2);
    for (let other = 1_000; other < 1_200; other++) await decoded(other, json, fresh);
    assert.equal(mock.requests.length, 51);
    assert.equal((await decoded(id, json, fresh)).problem, null);
  });

  it("leaves records raw while it hangs, and is asked again later", async () => {
    const hasty = new SchemaRegistry(mock.url, { timeoutMs: 20, retryMs: 60_000 });
    mock.state.gate = new Promise(() => {});
    const { format, problem } = await decoded(id, json, hasty);
    mock.state.gate = Promise.resolve();
    assert.deepEqual([format, problem], ["hex", "the schema registry didn't respond in time"]);
    assert.equal(hasty.prepare(id + 1), undefined);
    const eager = new SchemaRegistry(mock.url, { retryMs: 0 });
    const next = mock.add("before", "{}", "JSON") + 1;
    assert.notEqual((await decoded(next, json, eager)).problem, null);
    mock.add("later", "{}", "JSON");
    assert.equal((await decoded(next, json, eager)).problem, null);
  });

  it("reports a wrong password without showing it", async () => {
    const wrong = new SchemaRegistry(mock.url.replace("s3cret", "wr0ng"));
    const { problem } = await decoded(id, json, wrong);
    assert.equal(problem, "the schema registry rejected the user name or password in its URL");
  });
});
