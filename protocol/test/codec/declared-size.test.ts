import assert from "node:assert/strict";
import { test } from "node:test";
import { constants, gzipSync, zstdCompressSync } from "node:zlib";
import fc from "fast-check";
import { gzipDeclaredSize, zstdDeclaredSize } from "../../src/codec/declared-size.ts";

test("reads the original size, for each width of zstd's size field", () => {
  for (const size of [0, 1, 255, 256, 257, 65_791, 65_792, 1_000_000]) {
    const bytes = new Uint8Array(size).fill(7);
    assert.equal(gzipDeclaredSize(gzipSync(bytes)), size);
    assert.equal(zstdDeclaredSize(zstdCompressSync(bytes)), size);
  }
});

test("returns undefined for a zstd frame without a size", () => {
  const params = { [constants.ZSTD_c_contentSizeFlag]: 0 };
  const packed = zstdCompressSync(new Uint8Array(300), { params });
  assert.equal(zstdDeclaredSize(packed), undefined);
});

test("zstd: skips the window descriptor and the dictionary id", () => {
  const magic = [0x28, 0xb5, 0x2f, 0xfd];
  const window = 0x50;
  const cases: [number, readonly number[]][] = [
    [0x0102, [0x81, window, 9, 0x02, 0x01, 0, 0]],
    [0x0102, [0x82, window, 9, 9, 0x02, 0x01, 0, 0]],
    [0x0102, [0xa3, 9, 9, 9, 9, 0x02, 0x01, 0, 0]],
    [0x0102 + 256, [0x40, window, 0x02, 0x01]],
    [2 ** 32 + 1, [0xe0, 1, 0, 0, 0, 1, 0, 0, 0]],
  ];
  for (const [size, header] of cases) {
    assert.equal(zstdDeclaredSize(Uint8Array.from([...magic, ...header])), size);
    assert.equal(zstdDeclaredSize(Uint8Array.from([...magic, ...header.slice(0, -1)])), undefined);
  }
});

test("stays in bounds for arbitrary bytes", () => {
  fc.assert(
    fc.property(fc.uint8Array({ maxLength: 20 }), (bytes) => {
      for (const declared of [gzipDeclaredSize(bytes), zstdDeclaredSize(bytes)]) {
        assert.ok(declared === undefined || declared >= 0);
      }
    }),
  );
});
