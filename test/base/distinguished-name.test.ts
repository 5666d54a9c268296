// Names of certificates beside what Java makes of them (test/security/java-names.tsv, written by Java 17).

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { readDer } from "../../protocol/src/base/der.ts";
import { distinguishedName } from "../../src/base/distinguished-name.ts";

const table = readFileSync(join(import.meta.dirname, "../security/java-names.tsv"), "utf8");

test("names are written as Java writes them", () => {
  const rows = table.trimEnd().split("\n");
  assert.ok(rows.length > 10);
  for (const row of rows) {
    const [der = "", name] = row.split("\t");
    assert.equal(distinguishedName(readDer(Buffer.from(der, "hex"))), name);
  }
});
