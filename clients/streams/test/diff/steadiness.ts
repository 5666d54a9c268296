// Runs a case again in ways that must not change what comes out: with restarts in between, and with shared topics and
// stores. Three things may change, because only what is in stores survives a restart:
//
// - Records without a key move the time of a left or outer join and are not kept, so others may wait longer for partners.
// - Each stream of a windowed cogroup has its own time. After a restart the latest of them counts for all.
// - What is about to be forgotten may still be found, so a sliding window may have one more result.

import { Prng } from "../../../../src/base/prng.ts";
import { mayLackKeys, waitsForPartners } from "./compare.ts";
import type { Case } from "./random-case.ts";
import type { RowWrite } from "./written.ts";
import { writtenByUs } from "./written.ts";

export function isSteady(one: Case, before: RowWrite): boolean {
  const random = new Prng(one.seed, "restarts");
  const restartsAfter = new Set(one.inputs.keys().filter(() => random.chance(0.2)));
  const hasOneTime =
    one.topology.every(({ op, type }) => op !== "cogroup" || type === undefined) &&
    !(waitsForPartners(one) && mayLackKeys(one));
  const again = writtenByUs(one, { isOptimized: true, ...(hasOneTime && { restartsAfter }) });
  const comparable = ({ lines }: RowWrite): string =>
    waitsForPartners(one)
      ? lines
          .flatMap((line) => line.split(" "))
          .sort()
          .join(" ")
          .trim()
      : lines.join("\n");
  if (one.topology.every(({ type }) => type !== "sliding")) {
    return comparable(again) === comparable(before);
  }
  return before.lines.every((line, at) => {
    const found = new Set(again.lines[at]?.split(" "));
    return line.split(" ").every((each) => each === "" || found.has(each));
  });
}
