// The records that the user asked for. The address holds the selection, so a link repeats it.

import type { ParametersOf } from "../../kit/index.ts";
import { parseRanges, useOptionalParameter, useParameter } from "../../kit/index.ts";

export const STARTS = ["newest", "beginning", "offset", "time", "live"] as const;
export const FORMATS = ["auto", "json", "text", "hex", "base64"] as const;
export const LIMITS = ["100", "1000", "10000"] as const;
export type Format = (typeof FORMATS)[number];

/** The API's limit for a list of partitions. */
const PARTITIONS_MAX = 2_000;

export type Selection = {
  readonly topic: string;
  readonly from: (typeof STARTS)[number];
  readonly offset: number | undefined;
  readonly timeMs: number | undefined;
  /** As typed, such as `0-3, 7`. */
  readonly partition: string;
  readonly filter: string;
  readonly limit: (typeof LIMITS)[number];
  readonly keyFormat: Format;
  readonly valueFormat: Format;
  readonly isCommittedOnly: boolean;
};

function useChoice<Choice extends string>(name: string, choices: readonly Choice[]): Choice {
  const value = useOptionalParameter(name);
  return choices.find((choice) => choice === value) ?? choices[0]!;
}

export function parseNatural(text: string): number | undefined {
  const digits = text.replaceAll(/[\s,]/g, "");
  return /^\d{1,15}$/.test(digits) ? Number(digits) : undefined;
}

/** Returns an empty list for all partitions, and undefined if the text is invalid. */
export function parsePartitions(text: string): number[] | undefined {
  return parseRanges(text, PARTITIONS_MAX);
}

export function useSelection(topic: string): Selection {
  return {
    topic,
    from: useChoice("from", STARTS),
    offset: parseNatural(useParameter("offset")[0]),
    timeMs: parseNatural(useParameter("time")[0]),
    partition: useParameter("partition")[0],
    filter: useParameter("filter")[0],
    limit: useChoice("limit", LIMITS),
    keyFormat: useChoice("key_format", FORMATS),
    valueFormat: useChoice("value_format", FORMATS),
    isCommittedOnly: useOptionalParameter("committed") !== null,
  };
}

export function tailParameters(selection: Selection) {
  return {
    topic_name: selection.topic,
    partition: parsePartitions(selection.partition),
    filter: selection.filter || undefined,
    key_format: selection.keyFormat,
    value_format: selection.valueFormat,
    isolation: selection.isCommittedOnly ? "read_committed" : undefined,
  } as const;
}

export function scanParameters(selection: Selection): ParametersOf<"searchRecords"> {
  const { from, offset, timeMs } = selection;
  return {
    ...tailParameters(selection),
    order: from === "newest" || from === "live" ? "newest" : "oldest",
    from_offset: from === "offset" ? offset : undefined,
    from_ms: from === "time" ? timeMs : undefined,
  };
}
