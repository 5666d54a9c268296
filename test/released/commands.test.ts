// Every command line that a released version accepted is still parsed the same way.

import { strict as assert } from "node:assert";
import { describe, it } from "node:test";
import { parsersOf } from "./commands.ts";
import { lossesBetween } from "./offers.ts";
import { recorded, recordedText, root } from "./recorded.ts";
import { describeVerbs } from "./verbs.ts";

/** Fields of the parsed result that have been renamed internally. */
const renamed: Readonly<Record<string, string>> = { hosts: "workers" };

type Parsed = Readonly<Record<string, unknown>>;

/** Converts the current result to the old field names, and drops fields that were added since. */
function asThen(then: Parsed, now: Parsed): Parsed {
  const entries = Object.keys(then).map((name) => {
    const today = renamed[name];
    return [name, now[today !== undefined && today in now ? today : name]];
  });
  return Object.fromEntries(entries) as Parsed;
}

const parse = await parsersOf(root);

for (const [version, lines] of recorded("commands.jsonl")) {
  describe(`commands of ${version}`, () => {
    for (const line of lines) {
      const { words, parsed } = JSON.parse(line) as { words: string[]; parsed: Parsed };
      it(["gofka", ...words].join(" "), () => {
        const now = parse(words);
        assert.ok(typeof now === "object" && now !== null, String(now));
        assert.deepEqual(asThen(parsed, now as Parsed), parsed);
      });
    }
  });
}

for (const [version, text] of recordedText("verbs.jsonl")) {
  it(`commands of ${version} keep their options and output fields`, async () => {
    assert.deepEqual(lossesBetween(text, await describeVerbs(root)), []);
  });
}
