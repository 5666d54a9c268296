// Compares certificate names with Java 17's output in test/security/java-names.tsv.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { readDer } from "../../protocol/src/base/der.ts";
import { distinguishedName } from "../../src/base/distinguished-name.ts";

const table = readFileSync(join(import.meta.dirname, "../security/java-names.tsv"), "utf8");

test("formats names as Java does", () => {
  const rows = table.trimEnd().split("\n");
  assert.ok(rows.length > 10);
  for (const row of rows) {
    const [der = "", name] = row.split("\t");
    assert.equal(distinguishedName(readDer(Buffer.from(der, "hex"))), name);
  }
});
