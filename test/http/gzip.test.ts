// Text in parts, compressed for whoever takes it: one gzip file, whichever parts have been sent before.

import assert from "node:assert/strict";
import { test } from "node:test";
import { gunzipSync } from "node:zlib";
import { Gzip, acceptsGzip } from "../../src/http/gzip.ts";

const text = (word: string, bytes: number) => Buffer.from(word.repeat(bytes / word.length));

test("parts of any size make up one file", () => {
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
    // A second file behind it would be left out by browsers.
    assert.equal(file.indexOf(Buffer.of(0x1f, 0x8b, 8), 1), -1);
  }
  const [, again] = gzip.of([large]);
  assert.equal(gzip.of([large])[1], again, "it is not compressed twice");
});

test("only who asks for it gets it", () => {
  for (const header of ["gzip", "deflate, GZIP;q=0.5", "br,gzip"])
    assert.ok(acceptsGzip(header), header);
  for (const header of [undefined, "", "identity", "gzip;q=0", "gzip; q=0.00, br", "x-gzip-like"]) {
    assert.ok(!acceptsGzip(header), header);
  }
});
