// Kafka Streams writes this hash to the topics of foreign-key joins.

import assert from "node:assert/strict";
import { test } from "node:test";
import { murmur3 } from "../../src/base/murmur3.ts";

/** Hashes from Kafka Streams 4.3.1, by input length. */
const KNOWN = {
  0: "9d2764a018e329428c3cf3b035938518",
  3: "b02c9dcb0b188cb7261d276514956649",
  9: "b79cc91e67eb164f7285936d18b5c4c8",
  12: "77cb9c85e6102be497b3ef548224d05b",
  15: "8541440932df88a8133781906f758397",
  16: "3b1ca826ba2a8ab100ff368af7e15570",
  17: "14606ec89b0c68c720e38f08a941bbdf",
  24: "51113554edd27de75501bcf9acda8270",
  33: "c811ac0257c06b43de4815d1c281354e",
  40: "d4f6fce6a5fe8f2ffa444778553710c8",
};

test("equals what Kafka Streams computes", () => {
  for (const [length, hash] of Object.entries(KNOWN)) {
    const bytes = Uint8Array.from({ length: Number(length) }, (_, at) => at * 37 + 200);
    assert.equal(Buffer.from(murmur3(bytes, 104_729)).toString("hex"), hash, `${length} bytes`);
  }
});
