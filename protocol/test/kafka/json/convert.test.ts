// Conversion between message values and JSON. The vectors confirm that the format matches Kafka's.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { exactJson } from "../../../src/kafka/json/convert.ts";
import { JsonError } from "../../../src/kafka/json/json-error.ts";
import type { Json } from "../../../src/kafka/json/text.ts";
import { parseJson, printJson } from "../../../src/kafka/json/text.ts";
import { messagesByName } from "../../../src/kafka/registry.ts";
import type { Message, Shape } from "../../../src/kafka/schema.ts";
import {
  arrayOf,
  bytes,
  exactInt64,
  float64,
  int32,
  int64,
  message,
  records,
  string,
  struct,
  uuid,
} from "../../../src/kafka/schema.ts";
import { firstDifference } from "../../../src/kafka/json/differs.ts";
import { Reader, Writer } from "../../../src/kafka/wire.ts";
import { declared } from "../support/declared.ts";
import { loadVectors } from "../support/vectors.ts";

const Sample = message(
  { name: "Sample", apiKey: -1, versions: [0, 2], flexibleFrom: 1 },
  {
    name: string,
    since: int32.from(2),
    until: int32.upTo(1),
    wide: int64,
    exact: exactInt64,
    rate: float64,
    id: uuid,
    raw: bytes.nullable(),
    batches: records,
    items: arrayOf({ x: int32, note: string.tagged(0).nullable().orElse(null) }),
    numbers: arrayOf(int64).nullable(),
    part: struct({ y: int32 }).tagged(0),
    later: int64.from(2).tagged(1).orElse(-1),
  },
) as unknown as Message<Shape>;

const whole = {
  name: "a",
  since: 0,
  until: 7,
  wide: -(2n ** 63n),
  exact: 2n ** 63n - 1n,
  rate: -0,
  id: "AAAAAAAAAAAAAAAAAAAAAQ",
  raw: null,
  batches: Uint8Array.of(1, 2, 3),
  items: [
    { x: 1, note: null },
    { x: 2, note: "n" },
  ],
  numbers: [1n],
  part: { y: 0 },
  later: -1n,
};
const wholeText =
  '{"name":"a","until":7,"wide":-9223372036854775808,"exact":9223372036854775807,"rate":-0.0,' +
  '"id":"AAAAAAAAAAAAAAAAAAAAAQ","raw":null,"batches":"AQID","items":[{"x":1},{"x":2,"note":"n"}],' +
  '"numbers":[1]}';

describe("a value as JSON", () => {
  const v1 = exactJson(Sample, 1);

  it("has the version's fields, and omits tagged ones at their default", () => {
    assert.equal(printJson(v1.toJson(whole)), wholeText);
    const later = exactJson(Sample, 2).toJson({ ...whole, later: 5n, part: { y: 3 } });
    assert.deepEqual(later["later"], 5);
    assert.deepEqual(later["part"], { y: 3 });
    assert.ok(!("until" in later) && "since" in later);
  });

  it("round-trips without loss", () => {
    const value = v1.fromJson(parseJson(wholeText));
    assert.deepEqual(value, whole);
    assert(Object.is(value["rate"], -0));
  });

  it("includes a tagged struct that holds unknown tags, and shows the tags on request", () => {
    const tags = [{ tag: 9, bytes: Uint8Array.of(255) }];
    const value = { ...whole, part: { y: 0, unknownTags: tags }, unknownTags: tags };
    const json = v1.toJson(value);
    assert.deepEqual(json["part"], { y: 0 });
    assert.ok(!("unknownTags" in json));
    const shown = v1.toJson(value, { unknownTags: true });
    assert.deepEqual(shown["unknownTags"], [{ tag: 9, bytes: "/w==" }]);
    assert.deepEqual(v1.fromJson(shown), value);
  });

  it("formats record batches with the given function", () => {
    const json = v1.toJson(whole, { batches: (batch) => batch.byteLength });
    assert.equal(json["batches"], 3);
  });

  it("round-trips through bytes for every Kafka vector", () => {
    for (const vector of loadVectors()) {
      const { message: name, version, json, hex, unknownTags } = vector;
      const codec = declared.get(name)!.exactly(version);
      const converter = exactJson(declared.get(name)!, version);
      const value = codec.decodeWhole(new Reader(new Uint8Array(Buffer.from(hex, "hex"))));
      assert.equal(
        firstDifference(converter.toJson(value), json),
        undefined,
        `${name} v${version}`,
      );
      const full = parseJson(printJson(converter.toJson(value, { unknownTags: true })));
      const writer = new Writer();
      codec.encode(writer, converter.fromJson(unknownTags === true ? full : json));
      assert.equal(Buffer.from(writer.finish()).toString("hex"), hex, `${name} v${version}`);
    }
  });
});

describe("invalid JSON is rejected with the field's name", () => {
  const fits = parseJson(wholeText) as { readonly [name: string]: Json };
  const bent: readonly [change: { [name: string]: Json | undefined }, message: RegExp][] = [
    [{ name: undefined }, /^name is missing, but version 1 requires it$/],
    [{ name: 5 }, /^name is not a string: 5$/],
    [{ name: null }, /^name is null, not allowed in version 1$/],
    [{ since: 5 }, /^since is not a field of version 1$/],
    [{ nmae: 5 }, /^nmae is not a field in any version$/],
    [{ wide: 1.5 }, /^wide is not an integer: 1.5$/],
    [{ wide: "1" }, /^wide is not an integer: "1"$/],
    [{ until: 1.5 }, /^until is not an integer of that size: 1.5$/],
    [{ rate: "x" }, /^rate is not a number: "x"$/],
    [{ raw: "A" }, /^raw is not base64: "A"$/],
    [{ raw: "!!!!" }, /^raw is not base64/],
    [{ items: {} }, /^items is not an array: {}$/],
    [{ items: [{ x: 1 }, { x: "2" }] }, /^items\[1\]\.x is not an integer of that size: "2"$/],
    [{ items: [5] }, /^items\[0\] is not an object: 5$/],
    [{ numbers: [1, null] }, /^numbers\[1\] is not an integer: null$/],
    [{ part: { y: 1, z: 2 } }, /^part\.z is not a field in any version$/],
    [{ unknownTags: [{ tag: 1, bytes: "?" }] }, /^unknownTags\[0\]\.bytes is not base64: "\?"$/],
  ];
  const v1 = exactJson(Sample, 1);
  for (const [change, what] of bent) {
    it(`${what.source}`, () => {
      const json = Object.fromEntries(
        Object.entries({ ...fits, ...change }).filter(([, value]) => value !== undefined),
      ) as Json;
      assert.throws(
        () => v1.fromJson(json),
        (error) => error instanceof JsonError && what.test(error.message),
      );
    });
  }

  it("unknown tags in a version that isn't flexible", () => {
    const header = exactJson(messagesByName.get("ResponseHeader")!, 0);
    assert.throws(() => header.fromJson({ correlationId: 1, unknownTags: [] }), JsonError);
  });
});
