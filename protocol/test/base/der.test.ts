// The DER reader. Key stores and certificate names are tested in test/net and test/base.

import assert from "node:assert/strict";
import { test } from "node:test";
import { integerOf, objectIdOf, partsOf, readDer } from "../../src/base/der.ts";

const der = (hex: string) => readDer(Buffer.from(hex.replaceAll(" ", ""), "hex"));

test("reads the object identifier and the integer in a sequence", () => {
  const [id, count] = partsOf(der("30 0f 06092a864886f70d01050d 02022710"));
  assert.equal(objectIdOf(id!), "1.2.840.113549.1.5.13");
  assert.equal(integerOf(count!), 10_000);
});

test("rejects a truncated value or an indefinite length", () => {
  assert.throws(() => der("30 03 0201"), /truncated/);
  assert.throws(() => der("30 80 0000"), /isn't valid DER/);
});
