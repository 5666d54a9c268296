// Compares our output for a case with that of Kafka Streams. All intentional differences, and those
// caused by Kafka Streams bugs, are excluded here and nowhere else:
//
// - Unmatched records of left and outer joins. Kafka Streams tracks the wrong next expiry, so it
//   emits them late (but never loses them) if several are waiting or `before` and `after` differ.
//   We emit them immediately, and an even later match doesn't find them. They keep their own
//   headers here; there they get those of the record being processed.
// - Kafka Streams can emit a record as unmatched and then in a pair. We emit one or the other: an
//   out-of-order record waits until the grace period ends, and an unmatched one gets no pairs.
// - A left stream-table join with a grace period. Kafka Streams fails on a record without a key; we
//   emit it as unmatched.
// - Session updates have no headers in Kafka Streams. Ours have their record's, like all other
//   results.
// - The order of final results for sessions with the same end. In Kafka Streams it depends on the
//   store type.
// - Joins after a suppression. Kafka Streams passes them old values that the suppression never
//   emitted, so they delete rows that never existed.
// - Stream-stream joins with a zero window and no grace. In-memory stores in Kafka Streams then
//   retain nothing and find no match, unlike its disk stores.
// - Versioned tables with a delete at the row's own timestamp. Kafka Streams keeps no trace of it,
//   so an older value that arrives later brings the row back.

import type { ExampleNode } from "../examples/example.ts";
import type { Case, CaseInput } from "./random-case.ts";
import type { CaseOutput } from "./written.ts";

/** Describes the first difference, or returns undefined if there isn't one. */
export function differenceOf(one: Case, java: CaseOutput, ours: CaseOutput): string | undefined {
  if (java.error !== undefined && failsWithoutKey(one)) return undefined;
  if (one.topology.some(keepsNothing) || bringsBack(one)) return undefined;
  if (java.error !== undefined || ours.error !== undefined) {
    if (java.error !== undefined && ours.error !== undefined) return undefined;
    return `one failed: Kafka: ${java.error ?? "did not"}, ours: ${ours.error ?? "did not"}`;
  }
  const leaveOut = exceptionsOf(one);
  const comparable = (line = ""): string => leaveOut.reduce((rest, each) => each(rest), line);
  const expected = waitsForPartners(one) ? withoutSecondResults(java, ours) : java.lines;
  const at = one.inputs.findIndex((_, n) => comparable(expected[n]) !== comparable(ours.lines[n]));
  if (at !== -1) return `input ${at}`;
  return waitsForPartners(one) ? lateness(one, java, ours) : undefined;
}

/** Functions that remove the parts of a line that aren't compared. */
function exceptionsOf(one: Case): ((line: string) => string)[] {
  const { topology } = one;
  const sessions = topology.filter(({ type }) => type === "session");
  const isFinal = sessions.every(({ emit }) => emit === "close");
  const suppressed = new Set(topology.filter(({ op }) => op === "suppress").map(({ id }) => id));
  return [
    ...(sessions.length > 0 ? [isFinal ? sorted : withoutHeaders] : []),
    ...(waitsForPartners(one) ? [without(isAlone)] : []),
    ...(topology.some(({ from, with: other }) => other !== undefined && suppressed.has(from))
      ? [without((text) => text.includes("=null@"))]
      : []),
  ];
}

function keepsNothing({ withinMs, beforeMs, afterMs, graceMs = 0 }: ExampleNode): boolean {
  return withinMs !== undefined && (beforeMs ?? withinMs) + (afterMs ?? withinMs) + graceMs === 0;
}

function bringsBack({ topology, inputs }: Case): boolean {
  if (!topology.some(({ versionedMs }) => versionedMs !== undefined)) return false;
  return inputs.some((gone, at) => {
    const others = inputs.filter(({ topic, key }) => topic === gone.topic && key === gone.key);
    const isAfter = (other: CaseInput): boolean => inputs.indexOf(other) > at;
    return (
      gone.value === null &&
      others.some((other) => !isAfter(other) && other.value !== null && other.ts === gone.ts) &&
      others.some((other) => isAfter(other) && other.ts < gone.ts)
    );
  });
}

function failsWithoutKey(one: Case): boolean {
  const waits = one.topology.some(
    ({ op, graceMs, withinMs }) =>
      op === "leftJoin" && graceMs !== undefined && withinMs === undefined,
  );
  return waits && mayLackKeys(one);
}

/** Keys can be missing in the input or removed by an operator. */
export function mayLackKeys({ topology, inputs }: Case): boolean {
  return inputs.some(({ key }) => key === null) || topology.some(({ op }) => op === "selectKey");
}

export function waitsForPartners({ topology }: Case): boolean {
  const streams = new Set<string | undefined>();
  for (const { id, op, from, with: other } of topology) {
    if (op === "stream" || (streams.has(from) && !/able|oin/.test(op))) streams.add(id);
    if (/leftJoin|outerJoin/.test(op) && streams.has(from) && streams.has(other)) return true;
  }
  return false;
}

const sorted = (line: string): string => line.split(" ").sort().join(" ");
const withoutHeaders = (line: string): string => line.replace(/;[^ ]*/g, "");
const isAlone = (text: string): boolean => /=null\+|\+null@/.test(text);

function without(test: (text: string) => boolean): (line: string) => string {
  return (line) =>
    line
      .split(" ")
      .filter((text) => !test(text))
      .join(" ");
}

function alone(line: string): string[] {
  return withoutHeaders(line).split(" ").filter(isAlone);
}

/**
 * Returns Kafka Streams' lines without the pairs that we omit because one record was already
 * emitted as unmatched.
 */
function withoutSecondResults(java: CaseOutput, ours: CaseOutput): string[] {
  const gone: string[] = [];
  return java.lines.map((line, at) => {
    gone.push(...alone(ours.lines[at]!));
    const own = ours.lines[at]!.split(" ");
    const isSecond = (text: string): boolean => {
      if (own.includes(text)) own.splice(own.indexOf(text), 1);
      else return gone.some((each) => hasPair(text, each));
      return false;
    };
    return without(isSecond)(line);
  });
}

/**
 * Every unmatched record must be emitted no later than in Kafka Streams, unless a late match finds
 * it first or the grace period isn't over.
 */
function lateness(
  { topology, inputs }: Case,
  java: CaseOutput,
  ours: CaseOutput,
): string | undefined {
  const hasGrace = topology.some(({ withinMs, graceMs }) => withinMs !== undefined && graceMs! > 0);
  const waiting: string[] = [];
  const withinGrace: string[] = [];
  for (const [at, line] of java.lines.entries()) {
    waiting.push(...alone(ours.lines[at]!));
    for (const text of alone(line)) {
      const found = waiting.indexOf(text);
      if (found !== -1) waiting.splice(found, 1);
      else if (hasGrace && text.endsWith(`@${inputs[at]!.ts}`)) withinGrace.push(text);
      else return `input ${at}: ${text} is missing`;
    }
  }
  for (const text of withinGrace) {
    if (waiting.includes(text)) waiting.splice(waiting.indexOf(text), 1);
    else if (!hasPair(ours.lines.join(" "), text)) return `${text} is missing`;
  }
  const all = java.lines.join(" ");
  const tooMany = waiting.find((text) => !hasPair(all, text));
  return tooMany && `${tooMany} is one too many`;
}

/** For example, `out/b=null+x@47` has a pair in `out/b=y+x@61`. */
function hasPair(all: string, text: string): boolean {
  const [, key, left, right] = /^(.*)=(.*)\+(.*)@/.exec(text)!;
  const [start, end] = [
    `${key}=${left === "null" ? "" : `${left}+`}`,
    right === "null" ? "" : `+${right}@`,
  ];
  return all
    .split(" ")
    .some((each) => !isAlone(each) && each.startsWith(start) && each.includes(end));
}
