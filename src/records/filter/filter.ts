// Compiles a filter such as `value.total > 100 and key startsWith "de-"`.

import type { ReadRecord } from "../../../clients/node/src/index.ts";
import type { Decoders } from "../decoder.ts";
import { Parser } from "./parser.ts";
import { Subject, TooManySteps } from "./subject.ts";
import { FilterError } from "./tokens.ts";

/** Returns undefined if the record needs more steps than the filter may take. */
export type Filter = (record: ReadRecord, partition: number) => boolean | undefined;

export const FILTER_LENGTH_MAX = 2_000;

/**
 * Rejects with a `FilterError`. A blank filter matches everything. `stepsMax` bounds the work for
 * one record; a step is about one character of one regular expression instruction.
 */
export async function compileFilter(
  source: string,
  decoders: Decoders,
  stepsMax = Infinity,
): Promise<Filter> {
  if (source.length > FILTER_LENGTH_MAX) {
    throw new FilterError(
      FILTER_LENGTH_MAX,
      `a filter has at most ${FILTER_LENGTH_MAX} characters`,
    );
  }
  if (source.trim() === "") return () => true;
  // RE2 matches in linear time. JavaScript's own expressions can take exponential time.
  const re2 = /matches/i.test(source) ? await import("re2js") : undefined;
  const { holds } = new Parser(source, (pattern) => re2!.RE2JS.compile(pattern)).parse();
  return (record, partition) => {
    const subject = new Subject(record, partition, decoders, stepsMax);
    try {
      const result = holds(subject);
      if (!subject.needsDigits) return result;
      subject.keepDigits();
      return holds(subject);
    } catch (error) {
      if (error instanceof TooManySteps) return undefined;
      throw error;
    }
  };
}
