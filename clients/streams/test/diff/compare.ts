// Where two runs of a case differ. What differs on purpose, or by an accident in Kafka Streams, is left out here, and only
// here:
//
// - Records of a left or outer join that have found no partner. Kafka Streams looks for those whose time is over when it
//   thinks that there are some, and it remembers the wrong one: they come late, though never lost, if several wait or if
//   `before` and `after` differ. Ours come at once, and a partner that comes still later finds them gone. They also have
//   their own headers here, and there those of the record that was processed when they were sent.
// - Kafka Streams may report no partner for such a record, and then a pair. Here it has one or the other: a record that is out
//   of order waits until the grace ends, and one that has gone on alone has no pairs.
// - A left join that waits for late updates of a table. Kafka Streams fails for a record without a key; here it goes on
//   alone.
// - Headers of sessions: their updates have none in Kafka Streams, and ours those of the record that they came of, like
//   all other results.
// - The order of sessions that end at the same time, if only final results are sent: it depends on the kind of store there.
// - Joins behind a suppression. Kafka Streams tells them old values that the suppression never let through, so they delete
//   rows that were never there.
// - Joins of two streams that take only records of the same moment, without grace: Kafka Streams keeps rows in memory for
//   no time at all then, and finds no partner. On disk it finds them.
// - Tables with a history in which a row is deleted at the very time that it has. Nothing of that is left in Kafka Streams, so an
//   older value that comes later is taken for the latest, and the row is there again.

import type { ExampleNode } from "../examples/example.ts";
import type { Case, CaseInput } from "./random-case.ts";
import type { RowWrite } from "./written.ts";

/** In words; undefined: nowhere. */
export function differenceOf(one: Case, java: RowWrite, ours: RowWrite): string | undefined {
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

/** What of a line is not compared. */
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

/** Operators can take keys away, too. */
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

/** The lines of Kafka Streams without pairs that we lack because one of their records has gone on alone. */
function withoutSecondResults(java: RowWrite, ours: RowWrite): string[] {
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

/** Each has to come, and no later than it does in Kafka Streams, unless a late partner finds it first or the grace isn't over. */
function lateness({ topology, inputs }: Case, java: RowWrite, ours: RowWrite): string | undefined {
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

/** `out/b=null+x@47` has one in `out/b=y+x@61`. */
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
