// Gzip of multi-part responses. The result is one gzip member, whichever parts were cached.

import assert from "node:assert/strict";
import { test } from "node:test";
import { gunzipSync } from "node:zlib";
import { Gzip, acceptsGzip } from "../../src/http/gzip.ts";

const text = (word: string, bytes: number) => Buffer.from(word.repeat(bytes / word.length));

test("combines parts of any size into one gzip member", () => {
  const gzip = new Gzip();
  const large = text("large", 100_000);
  for (const parts of [
    [],
    [text("a", 1)],
    [text("a", 1), large, text("b", 10), text("c", 10)],
    [large, large],
  ]) {
    const file = Buffer.concat(gzip.of(parts));
    assert.deepEqual(gunzipSync(file), Buffer.concat(parts));
    // Browsers would ignore a second member.
    assert.equal(file.indexOf(Buffer.of(0x1f, 0x8b, 8), 1), -1);
  }
  const [, again] = gzip.of([large]);
  assert.equal(gzip.of([large])[1], again, "the compressed part is cached");
});

test("uses gzip only if Accept-Encoding allows it", () => {
  for (const header of ["gzip", "deflate, GZIP;q=0.5", "br,gzip"])
    assert.ok(acceptsGzip(header), header);
  for (const header of [undefined, "", "identity", "gzip;q=0", "gzip; q=0.00, br", "x-gzip-like"]) {
    assert.ok(!acceptsGzip(header), header);
  }
});
