import { strict as assert } from "node:assert";
import { describe, test } from "node:test";
import { memoryBounds } from "../../../src/actors/front-door/connection/memory.ts";

const mebibyte = 2 ** 20;
const settings = { queuedMaxRequestBytes: 128 * mebibyte, staticProperties: {} };

describe("memory bounds", () => {
  test("are those of the settings where there is enough memory", () => {
    const bounds = memoryBounds(settings, 24_000 * mebibyte, 1);
    assert.deepEqual(bounds, {
      requestBytesMax: 128 * mebibyte,
      answerBytesMax: 64 * mebibyte,
    });
  });

  test("leave a node room to live in a small container, at the worst", () => {
    for (const containerMiB of [256, 400, 512, 1_024]) {
      const bounds = memoryBounds(settings, containerMiB * mebibyte, 1);
      const worstBytes = 2 * (bounds.requestBytesMax + bounds.answerBytesMax);
      assert.ok(worstBytes <= (containerMiB - 150) * mebibyte + 2, `${containerMiB} MiB`);
    }
  });

  test("never fall so low that clients cannot be served", () => {
    const { requestBytesMax, answerBytesMax } = memoryBounds(settings, 100 * mebibyte, 1);
    assert.equal(Math.round(requestBytesMax / mebibyte), 16);
    assert.equal(Math.round(answerBytesMax / mebibyte), 8);
  });

  test("are shared by the worker threads", () => {
    const one = memoryBounds(settings, 400 * mebibyte, 1);
    const four = memoryBounds(settings, 400 * mebibyte, 4);
    assert.equal(four.requestBytesMax, Math.ceil(one.requestBytesMax / 4));
  });

  test("keep to a size of requests that the user chose", () => {
    const staticProperties = { "queued.max.request.bytes": "134217728" };
    const bounds = memoryBounds({ ...settings, staticProperties }, 400 * mebibyte, 1);
    assert.equal(bounds.requestBytesMax, 128 * mebibyte);
    assert.ok(bounds.answerBytesMax < 64 * mebibyte);
  });
});
