// Reruns a case in ways that must not change its output: with restarts, and optimized. Three things
// may change, because only stores survive a restart:
//
// - Records without a key advance a left or outer join's time but aren't stored, so other records
//   may wait longer for a match.
// - Each stream of a windowed cogroup has its own time. After a restart, all use the latest.
// - Rows that are about to expire may still be found, so a sliding window may have an extra result.

import { Prng } from "../../../../src/base/prng.ts";
import { mayLackKeys, waitsForPartners } from "./compare.ts";
import type { Case } from "./random-case.ts";
import type { CaseOutput } from "./written.ts";
import { writtenByUs } from "./written.ts";

export function isSteady(one: Case, before: CaseOutput): boolean {
  const random = new Prng(one.seed, "restarts");
  const restartsAfter = new Set(one.inputs.keys().filter(() => random.chance(0.2)));
  const hasOneTime =
    one.topology.every(({ op, type }) => op !== "cogroup" || type === undefined) &&
    !(waitsForPartners(one) && mayLackKeys(one));
  const again = writtenByUs(one, { isOptimized: true, ...(hasOneTime && { restartsAfter }) });
  const comparable = ({ lines }: CaseOutput): string =>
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
