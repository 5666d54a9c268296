import { strict as assert } from "node:assert";
import { describe, test } from "node:test";
import { memoryBounds } from "../../../../src/actors/front-door/connection/memory.ts";

const mebibyte = 2 ** 20;
const settings = { queuedMaxRequestBytes: 128 * mebibyte, staticProperties: {} };

describe("memory bounds", () => {
  test("match the settings when there's enough memory", () => {
    const bounds = memoryBounds(settings, 24_000 * mebibyte, 1);
    assert.deepEqual(bounds, {
      requestBytesMax: 128 * mebibyte,
      answerBytesMax: 64 * mebibyte,
    });
  });

  test("fit in a small container even in the worst case", () => {
    for (const containerMiB of [256, 400, 512, 1_024]) {
      const bounds = memoryBounds(settings, containerMiB * mebibyte, 1);
      const worstBytes = 2 * (bounds.requestBytesMax + bounds.answerBytesMax);
      assert.ok(worstBytes <= (containerMiB - 150) * mebibyte + 2, `${containerMiB} MiB`);
    }
  });

  test("never fall below a minimum", () => {
    const { requestBytesMax, answerBytesMax } = memoryBounds(settings, 100 * mebibyte, 1);
    assert.equal(Math.round(requestBytesMax / mebibyte), 16);
    assert.equal(Math.round(answerBytesMax / mebibyte), 8);
  });

  test("are split between the worker threads", () => {
    const one = memoryBounds(settings, 400 * mebibyte, 1);
    const four = memoryBounds(settings, 400 * mebibyte, 4);
    assert.equal(four.requestBytesMax, Math.ceil(one.requestBytesMax / 4));
  });

  test("respect an explicit queued.max.request.bytes", () => {
    const staticProperties = { "queued.max.request.bytes": "134217728" };
    const bounds = memoryBounds({ ...settings, staticProperties }, 400 * mebibyte, 1);
    assert.equal(bounds.requestBytesMax, 128 * mebibyte);
    assert.ok(bounds.answerBytesMax < 64 * mebibyte);
  });
});
