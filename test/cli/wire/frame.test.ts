// Decoding of captured frames, built by hand or with the codec.

import { strict as assert } from "node:assert";
import { describe, it } from "node:test";
import type { FrameOptions } from "../../../src/cli/wire/frame.ts";
import { framesToJson } from "../../../src/cli/wire/frame.ts";
import { InputError } from "../../../src/cli/wire/input.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import { beginFrame, endFrame, writeResponseHeader } from "../../../protocol/src/kafka/frame.ts";
import { writeRequestHeader } from "../../../protocol/src/kafka/frame.ts";
import type { Json, JsonObject } from "../../../protocol/src/kafka/json/text.ts";
import { ProduceRequest } from "../../../protocol/src/kafka/messages/00-produce.ts";
import { FetchResponse } from "../../../protocol/src/kafka/messages/01-fetch.ts";
import { ApiVersionsResponse } from "../../../protocol/src/kafka/messages/18-api-versions.ts";
import { buildBatch } from "../../../protocol/src/kafka/record-batch.ts";
import { WireError } from "../../../protocol/src/kafka/wire.ts";

const request: FrameOptions = { respondsTo: null, records: false };
const answerTo = (api: string, version: number): FrameOptions => ({
  respondsTo: { api, version },
  records: false,
});

const bytesOf = (hex: string) => new Uint8Array(Buffer.from(hex.replace(/\s/g, ""), "hex"));
const asked = "0012 0003 00000001 0002 6d65 00  056b636174 0231 00";
const whole = `00000015 ${asked}`;
const shown = {
  message: "ApiVersionsRequest v3",
  header: { requestApiKey: 18, requestApiVersion: 3, correlationId: 1, clientId: "me" },
  body: { clientSoftwareName: "kcat", clientSoftwareVersion: "1" },
};
const batch = buildBatch(
  [1, 2].map((at) => ({ timestampMs: at, value: Uint8Array.of(at) })),
  { compression: "gzip", transactional: true },
);

function at(json: Json | undefined, ...path: (string | number)[]): Json | undefined {
  return path.reduce<Json | undefined>((value, step) => (value as JsonObject)[step], json);
}

function produce(): Uint8Array {
  const writer = beginFrame();
  writeRequestHeader(writer, { apiKey: 0, apiVersion: 9, correlationId: 5, clientId: null });
  ProduceRequest.at(9).encode(writer, {
    acks: -1,
    timeoutMs: 1,
    topicData: [{ name: "t", partitionData: [{ index: 0, records: batch }] }],
  });
  return Buffer.concat(endFrame(writer));
}

function fetched(records: Uint8Array): Uint8Array {
  const writer = beginFrame();
  writeResponseHeader(writer, 1, 12, 6);
  const partition = { partitionIndex: 0, errorCode: 0, highWatermark: 9, records };
  FetchResponse.at(12).encode(writer, {
    throttleTimeMs: 0,
    responses: [{ topic: "t", partitions: [{ ...partition, abortedTransactions: null }] }],
  });
  return Buffer.concat(endFrame(writer));
}

describe("a captured request", () => {
  it("is decoded with or without a length prefix", () => {
    assert.deepEqual(framesToJson(bytesOf(whole), request), [shown]);
    assert.deepEqual(framesToJson(bytesOf(asked), request), [shown]);
  });

  it("can be followed by more frames", () => {
    assert.deepEqual(framesToJson(bytesOf(whole + whole), request), [shown, shown]);
  });

  it("shows produced batches as summaries or in full", () => {
    const [short] = framesToJson(produce(), request);
    const path = ["body", "topicData", 0, "partitionData", 0, "records", 0] as const;
    assert.deepEqual(at(short, ...path), {
      baseOffset: 0,
      lastOffset: 1,
      records: 2,
      bytes: batch.byteLength,
      compression: "gzip",
      transactional: true,
    });
    const [full] = framesToJson(produce(), { ...request, records: true });
    assert.equal(at(full, ...path, "records", 1, "value"), "Ag==");
  });

  const refused: readonly [hex: string, what: RegExp][] = [
    [
      "0012 0009 00000001 ffff 00",
      /ApiVersionsRequest has versions 0 to \d, not 9 [^]+ for a response, pass/,
    ],
    ["0212 0003 00000001 ffff 00", /unknown API key 530 [^]+ for a response, pass --api/],
    [
      "0012 0003 00000001 0009 6d65",
      /RequestHeader v2 clientId: 9 more bytes are needed, but only 2 are left/,
    ],
    [whole.slice(0, -4), /the first four bytes would be the length 21, but 19 bytes follow/],
    [`${asked} 00`, /ApiVersionsRequest v3: 1 bytes follow its end \(at byte 21\)/],
    ["0000 0006 0000 0007 0000", /for a response, pass --api and --version/],
    ["", /./],
    [
      "00",
      /RequestHeader: a request starts with a 4-byte API key and version, but the frame has only 1/,
    ],
  ];
  for (const [hex, what] of refused) {
    it(`is rejected if invalid: ${hex}`, () => {
      assert.throws(
        () => framesToJson(bytesOf(hex), request),
        (error) =>
          (error instanceof InputError || error instanceof WireError) && what.test(error.message),
      );
    });
  }
});

describe("a captured response", () => {
  it("is decoded by API name or key", () => {
    const frame = fetched(batch);
    const byName = framesToJson(frame, answerTo("Fetch", 12));
    assert.deepEqual(at(byName[0], "header"), { correlationId: 6 });
    assert.equal(at(byName[0], "message"), "FetchResponse v12");
    for (const api of ["1", "fetch", "FetchResponse"]) {
      assert.deepEqual(framesToJson(frame, answerTo(api, 12)), byName);
    }
  });

  it("may end with a partial batch", () => {
    const cut = Buffer.concat([batch, batch.subarray(0, 70)]);
    for (const records of [true, false]) {
      const [json] = framesToJson(fetched(cut), { ...answerTo("Fetch", 12), records });
      const path = ["body", "responses", 0, "partitions", 0, "records"] as const;
      assert.equal((at(json, ...path) as readonly Json[]).length, 2);
      assert.deepEqual(at(json, ...path, 1), {
        is: "the beginning of a batch",
        bytes: 70,
        begins: Buffer.from(batch.subarray(0, 61)).toString("hex"),
      });
    }
  });

  it("is decoded as ApiVersions v0 after UNSUPPORTED_VERSION", () => {
    const writer = beginFrame();
    writeResponseHeader(writer, 18, 4, 1);
    const errorCode = ErrorCode.UNSUPPORTED_VERSION;
    ApiVersionsResponse.at(0).encode(writer, { errorCode, apiKeys: [] });
    const frame = Buffer.concat(endFrame(writer));
    const [json] = framesToJson(frame, answerTo("ApiVersions", 4));
    assert.equal(at(json, "message"), "ApiVersionsResponse v0");
    assert.equal(at(json, "body", "errorCode"), 35);
  });

  it("is rejected for an unknown API or version", () => {
    const frame = fetched(batch);
    assert.throws(() => framesToJson(frame, answerTo("Fetsch", 12)), /unknown API Fetsch/);
    assert.throws(() => framesToJson(frame, answerTo("4", 0)), /unknown API 4/);
    assert.throws(() => framesToJson(frame, answerTo("Fetch", 99)), /versions 4 to \d+, not 99/);
  });
});
