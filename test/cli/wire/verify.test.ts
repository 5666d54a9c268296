import { strict as assert } from "node:assert";
import { describe, it } from "node:test";
import { linesOf } from "../../../src/cli/wire/input.ts";
import { verifyLine } from "../../../src/cli/wire/verify.ts";
import { batchToJson } from "../../../protocol/src/kafka/json/batch.ts";
import { printJson } from "../../../protocol/src/kafka/json/text.ts";
import { buildBatch, stampCrc } from "../../../protocol/src/kafka/record-batch.ts";

const hexOf = (bytes: Uint8Array) => Buffer.from(bytes).toString("hex");

/** Version 4: group "g", generation 7, member "m", no instance; no tags. */
const heartbeat = {
  message: "HeartbeatRequest",
  version: 4,
  json: { groupId: "g", generationId: 7, memberId: "m", groupInstanceId: null },
  hex: "0267000000070" + "26d0000",
};
const verify = (change: object, line: object = heartbeat) =>
  verifyLine(JSON.stringify({ ...line, ...change }));

describe("verifying a message", () => {
  it("ignores extra fields and the case of the hex", () => {
    assert.equal(verify({}), undefined);
    assert.equal(verify({ seed: 5, hex: heartbeat.hex.toUpperCase() }), undefined);
  });

  const { json } = heartbeat;
  const differing: readonly [change: object, what: string | RegExp][] = [
    [
      { json: { ...json, generationId: 8 } },
      "HeartbeatRequest v4 generationId: decoded 7, expected 8",
    ],
    [
      { json: { ...json, groupInstanceId: "" } },
      'HeartbeatRequest v4 groupInstanceId: decoded null, expected ""',
    ],
    [
      { json: { groupId: "g", generationId: 7, memberId: "m" } },
      "HeartbeatRequest v4 groupInstanceId: decoded null, expected nothing",
    ],
    [{ json: { ...json, more: 1 } }, "HeartbeatRequest v4 more: decoded nothing, expected 1"],
    [{ hex: heartbeat.hex.slice(0, -2) }, /^HeartbeatRequest v4 unknownTags: .* \(at byte 9\)$/],
    [{ hex: `${heartbeat.hex}00` }, /^HeartbeatRequest v4: 1 bytes follow its end \(at byte 10\)$/],
    [{ hex: heartbeat.hex.slice(1) }, '"hex" is not hexadecimal'],
    [{ hex: undefined }, '"hex" is missing'],
    [{ json: undefined }, '"json" is missing'],
    [{ version: undefined }, 'HeartbeatRequest: "version" must be a number'],
    [{ version: 5 }, "HeartbeatRequest has versions 0 to 4, not 5"],
    [{ version: 1.5 }, "HeartbeatRequest has versions 0 to 4, not 1.5"],
    [{ message: "Heartbeat" }, /^unknown message Heartbeat; similar names: .*HeartbeatRequest/],
    [{ message: 7 }, '"message" must be a message name, such as FetchRequest'],
  ];
  for (const [change, what] of differing) {
    it(`reports a difference: ${JSON.stringify(change)}`, () => {
      const said = verify(change);
      if (typeof what === "string") assert.equal(said, what);
      else assert.match(said ?? "nothing", what);
    });
  }

  it("reports the path through arrays", () => {
    const bytes = "00000001" + "000174" + "00000002" + "00000000" + "00000002";
    const line = { message: "AddPartitionsToTxnRequest", version: 0 };
    const said = verifyLine(
      JSON.stringify({
        ...line,
        json: {
          v3AndBelowTransactionalId: "x",
          v3AndBelowProducerId: 1,
          v3AndBelowProducerEpoch: 2,
          v3AndBelowTopics: [{ name: "t", partitions: [0, 1] }],
        },
        hex: `000178${"0000000000000001"}0002${bytes}`,
      }),
    );
    assert.equal(
      said,
      "AddPartitionsToTxnRequest v0 v3AndBelowTopics[0].partitions[1]: decoded 2, expected 1",
    );
  });

  it("requires unknownTags if the JSON omits tagged fields", () => {
    const hex = `${heartbeat.hex.slice(0, -2)}01e80701ff`;
    assert.equal(verify({ hex, unknownTags: true }), undefined);
    assert.match(verify({ hex }) ?? "", /^HeartbeatRequest v4 unknownTags: /);
    const unknownTags = [{ tag: 1000, bytes: "/w==" }];
    assert.equal(verify({ hex, json: { ...json, unknownTags } }), undefined);
  });

  it("reports bytes that aren't minimally encoded", () => {
    // The length takes two bytes where one would do.
    const hex = `8200${heartbeat.hex.slice(2)}`;
    const said = verify({ hex }) ?? "";
    assert.match(
      said,
      /^HeartbeatRequest v4 the encoded JSON differs from the hex at byte 0 \(10 bytes, not 11\)/,
    );
  });

  for (const text of ["", "[]", "7", "{", '{"message":"HeartbeatRequest"']) {
    it(`rejects the malformed line ${JSON.stringify(text)}`, () =>
      assert.ok(verifyLine(text) !== undefined));
  }
});

describe("verifying a record batch", () => {
  const records = [1, 2, 3].map((at) => ({
    timestampMs: at * 1000,
    key: null,
    value: new Uint8Array(50).fill(at),
    headers: [{ key: "abc", value: Uint8Array.of(1) }],
  }));
  const lineOf = (batch: Uint8Array, keys: "text" | "bytes" = "text") =>
    printJson({ json: batchToJson(batch, keys), hex: hexOf(batch) });

  it("accepts every compression codec", () => {
    for (const compression of ["none", "gzip", "snappy", "lz4", "zstd"] as const) {
      assert.equal(verifyLine(lineOf(buildBatch(records, { compression }))), undefined);
      assert.equal(verifyLine(lineOf(buildBatch(records, { compression }), "bytes")), undefined);
    }
  });

  it("names the field that differs", () => {
    for (const compression of ["none", "zstd"] as const) {
      const line = lineOf(buildBatch(records, { compression }));
      assert.equal(
        verifyLine(line.replace('"timestampDelta":2000', '"timestampDelta":2001')),
        "RecordBatch records[2].timestampDelta: decoded 2000, expected 2001",
      );
      assert.equal(
        verifyLine(line.replace('"abc"', '"abd"')),
        'RecordBatch records[0].headers[0].key: decoded "abc", expected "abd"',
      );
    }
  });

  it("checks the checksum", () => {
    const batch = buildBatch(records);
    batch[20]! ^= 1;
    assert.match(
      verifyLine(lineOf(batch)) ?? "",
      /^RecordBatch crc: computed \d+, but the header has/,
    );
    stampCrc(batch);
    assert.equal(verifyLine(lineOf(batch)), undefined);
  });
});

describe("lines", () => {
  it("splits at newlines in any chunk size", async () => {
    const text = "ä\u2028b\r\n\n{}\nlast";
    const whole = Buffer.from(text);
    for (let size = 1; size <= whole.length; size++) {
      const lines: string[] = [];
      for await (const line of linesOf(chunksOf(whole, size))) lines.push(line);
      assert.deepEqual(lines, ["ä\u2028b\r", "", "{}", "last"]);
    }
  });

  it("accepts UTF-16 and byte order marks", async () => {
    const text = "\uFEFF{}\r\nä";
    for (const whole of [Buffer.from(text, "utf16le"), Buffer.from(text)]) {
      for (let size = 1; size <= whole.length; size++) {
        const lines: string[] = [];
        for await (const line of linesOf(chunksOf(whole, size))) lines.push(line);
        assert.deepEqual(lines, ["{}\r", "ä"]);
      }
    }
  });
});

async function* chunksOf(whole: Buffer, size: number): AsyncGenerator<Buffer> {
  for (let at = 0; at < whole.length; at += size) {
    yield await Promise.resolve(whole.subarray(at, at + size));
  }
}
