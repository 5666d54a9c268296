// Our driver reproduces the examples recorded from Kafka Streams.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { describe, test } from "node:test";
import { differencesOf } from "./examples/run.ts";

/** Examples with operators that aren't implemented yet. */
const missing = new Set(
  readFileSync(new URL("examples/missing.txt", import.meta.url), "utf8").split("\n"),
);

for (const name of ["recorded", "recorded-tables"]) {
  const file = new URL(`examples/${name}.json`, import.meta.url);
  const { defaults, examples } = JSON.parse(readFileSync(file, "utf8"));
  describe(`${name} from Kafka Streams`, () => {
    for (const example of examples) {
      if (missing.has(example.name)) continue;
      test(example.name, () => {
        const differences = differencesOf(example, defaults);
        // Examples with a quirk differ on purpose.
        if (example.quirk === undefined) assert.equal(differences.join("\n"), "");
      });
    }
  });
}
