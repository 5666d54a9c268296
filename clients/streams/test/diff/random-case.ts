// Generates a random topology, in the format of the examples, and random records from a seed.

import { Prng } from "../../../../src/base/prng.ts";
import type { ExampleNode } from "../examples/example.ts";
import { tables } from "./random-tables.ts";

export type CaseInput = {
  readonly topic: string;
  readonly key: string | null;
  readonly value: string | null;
  readonly ts: number;
  readonly headers?: Readonly<Record<string, string>>;
};

export type Case = {
  readonly seed: number;
  readonly topology: readonly ExampleNode[];
  readonly inputs: readonly CaseInput[];
};

const INPUTS = 26;
const SIZES = [5, 10, 20];
const GRACES = [0, 5, 20];

/** Large enough to close every earlier window. */
const LAST_STEP_MS = 500;

const families = [
  aggregation,
  windows,
  windows,
  streamJoin,
  streamJoin,
  tableJoin,
  groupedTable,
  suppressedTable,
];

/** `hasOnlyTables` generates tables derived from other tables. */
export function randomCase(seed: number, hasOnlyTables = false): Case {
  const random = new Prng(seed, "streams");
  const drawing = new Drawing(random.stream("topology"));
  random.pick(hasOnlyTables ? [tables] : families)(drawing);
  const { topics, hasNullValues } = drawing;
  return {
    seed,
    topology: drawing.nodes,
    inputs: inputsOf(random.stream("inputs"), topics, hasNullValues),
  };
}

/** A topology under construction. */
export class Drawing {
  readonly random: Prng;
  readonly nodes: ExampleNode[] = [];
  readonly topics: string[] = [];
  hasNullValues = true;

  constructor(random: Prng) {
    this.random = random;
  }

  /** Returns the node's id. */
  add(node: ExampleNode): string {
    const id = `n${this.nodes.length}`;
    this.nodes.push({ id, ...node });
    return id;
  }

  source(
    op: "stream" | "table" | "globalTable",
    topic: string,
    more: Partial<ExampleNode> = {},
  ): string {
    this.topics.push(topic);
    return this.add({ op, topic, ...more });
  }

  /** A source stream, sometimes followed by one stateless operator. */
  stream(topic: string): string {
    const from = this.source("stream", topic);
    const { random } = this;
    if (random.chance(0.6)) return from;
    return this.add(
      random.pick<ExampleNode>([
        { op: "filter", from, test: "startsWith=a" },
        { op: "mapValues", from, value: "upper" },
        { op: "selectKey", from, key: "part=0" },
        { op: "repartition", from },
      ]),
    );
  }

  write(from: string): void {
    this.nodes.push({ op: "to", from, topic: "out" });
  }
}

// ------------------------------------------------------------ families

function group(drawing: Drawing, from: string): string {
  return drawing.random.chance(0.7)
    ? drawing.add({ op: "groupByKey", from })
    : drawing.add({ op: "groupBy", from, key: "part=0" });
}

function aggregated(drawing: Drawing, from: string, more: Partial<ExampleNode> = {}): string {
  const { random } = drawing;
  if (random.chance(0.4)) return drawing.add({ op: "count", from, ...more });
  return drawing.add({
    op: "reduce",
    from,
    add: random.pick(["append", "last", "nullOnX"]),
    ...more,
  });
}

function aggregation(drawing: Drawing): void {
  const { random } = drawing;
  const from = group(drawing, drawing.stream("in"));
  let table: string;
  if (random.chance(0.2)) {
    const other = group(drawing, drawing.stream("other"));
    const windowed = random.chance(0.5) ? windowsOf(random) : {};
    table = drawing.add({ op: "cogroup", from, with: other, ...windowed });
  } else {
    table = aggregated(drawing, from);
  }
  if (random.chance(0.3)) {
    const full = random.chance(0.3) ? { maxRecords: 1 } : {};
    table = drawing.add({ op: "suppress", from: table, untilMs: random.pick(SIZES), ...full });
  }
  drawing.write(table);
}

function windowsOf(random: Prng): Partial<ExampleNode> {
  const type = random.pick(["tumbling", "hopping", "sliding", "session", "unlimited"]);
  const [sizeMs, graceMs] = [random.pick(SIZES), random.pick(GRACES)];
  return {
    type,
    sizeMs,
    graceMs,
    ...(type === "hopping" && { advanceMs: random.pick([1, 2, 5]) }),
  };
}

function windows(drawing: Drawing): void {
  const { random } = drawing;
  const given = windowsOf(random);
  const doClose = given.type !== "unlimited";
  const isFinal = doClose && random.chance(0.25);
  const windowed: ExampleNode = {
    op: "windowedBy",
    from: group(drawing, drawing.stream("in")),
    ...given,
    ...(isFinal && { emit: "close" }),
  };
  // With the minimum retention, Kafka Streams loses final results.
  const kept = isFinal ? { retentionMs: 100_000 } : {};
  const table = aggregated(drawing, drawing.add(windowed), kept);
  const isSuppressed = !isFinal && random.chance(0.4);
  if (!isSuppressed) return drawing.write(random.chance(0.8) ? table : regrouped(drawing, table));
  const until: Partial<ExampleNode> =
    doClose && random.chance(0.7) ? { until: "windowCloses" } : { untilMs: random.pick(SIZES) };
  drawing.write(drawing.add({ op: "suppress", from: table, ...until }));
}

/** Turns the results into a stream and aggregates it by a key taken from the values. */
function regrouped(drawing: Drawing, table: string): string {
  const results = drawing.add({ op: "toStream", from: table });
  const from = drawing.add({ op: "mapValues", from: results, value: "value" });
  return aggregated(drawing, drawing.add({ op: "groupBy", from, key: "part=0" }));
}

function streamJoin(drawing: Drawing): void {
  const { random } = drawing;
  // Kafka Streams' two store types differ in how a null value affects late matches.
  drawing.hasNullValues = false;
  const from = drawing.stream("left");
  const isSelfJoin = random.chance(0.15);
  const join: ExampleNode = {
    op: isSelfJoin ? "join" : random.pick(["join", "leftJoin", "outerJoin"]),
    from,
    with: isSelfJoin ? from : drawing.stream("right"),
    withinMs: random.pick(SIZES),
    graceMs: random.pick(GRACES),
    ...(random.chance(0.2) && { beforeMs: random.pick([0, ...SIZES]) }),
    ...(random.chance(0.2) && { afterMs: random.pick([0, ...SIZES]) }),
  };
  const joined = drawing.add(join);
  // Kafka Streams emits unmatched records at unpredictable times, so nothing may depend on their
  // timing.
  if (join.op !== "join" || random.chance(0.7)) return drawing.write(joined);
  drawing.write(aggregated(drawing, drawing.add({ op: "groupByKey", from: joined })));
}

function tableJoin(drawing: Drawing): void {
  const { random } = drawing;
  const kind = random.pick(["table", "foreign", "stream", "global"]);
  const isStream = kind === "stream" || kind === "global";
  const from = isStream ? drawing.stream("left") : drawing.source("table", "left");
  // A versioned table needs a named store.
  const isVersioned = kind !== "global" && random.chance(0.3);
  const versioned = isVersioned ? { store: "versions", versionedMs: random.pick([30, 60]) } : {};
  const waits = isVersioned && kind === "stream" && random.chance(0.4);
  const right = drawing.source(kind === "global" ? "globalTable" : "table", "right", versioned);
  const ops = kind === "table" ? ["join", "leftJoin", "outerJoin"] : ["join", "leftJoin"];
  const joined = drawing.add({
    op: random.pick(ops),
    from,
    with: right,
    ...(kind === "foreign" && { foreignKey: "part=0" }),
    ...(kind === "global" && { key: "part=0" }),
    ...(waits && { graceMs: random.pick([5, 20]) }),
  });
  drawing.write(joined);
}

function groupedTable(drawing: Drawing): void {
  const { random } = drawing;
  const versioned = random.chance(0.2) ? { store: "versions", versionedMs: 30 } : {};
  let from = drawing.source("table", "in", versioned);
  if (random.chance(0.3)) from = drawing.add({ op: "filter", from, test: "startsWith=a" });
  if (random.chance(0.3)) from = drawing.add({ op: "mapValues", from, value: "upper" });
  const groups = drawing.add({ op: "groupBy", from, key: "part=0", value: "part=1" });
  const table = random.chance(0.5)
    ? drawing.add({ op: "count", from: groups })
    : drawing.add({ op: "reduce", from: groups, add: "append", remove: "cut" });
  drawing.write(table);
}

/**
 * A join after a suppression sees only emitted updates. Groups aren't tested, because Kafka Streams
 * gets them wrong there.
 */
function suppressedTable(drawing: Drawing): void {
  const { random } = drawing;
  const group = drawing.add({ op: "groupByKey", from: drawing.stream("in") });
  const latest = drawing.add({ op: "reduce", from: group, add: random.pick(["last", "nullOnX"]) });
  const from = drawing.add({ op: "suppress", from: latest, untilMs: random.pick(SIZES) });
  const op = random.pick(["join", "leftJoin", "outerJoin"]);
  drawing.write(drawing.add({ op, from, with: drawing.source("table", "right") }));
}

// ------------------------------------------------------------ records

function inputsOf(random: Prng, topics: readonly string[], hasNullValues: boolean): CaseInput[] {
  const hasHeaders = random.chance(0.2);
  let timeMs = 0;
  const inputs = Array.from({ length: INPUTS }, (_, n): CaseInput => {
    timeMs += random.below(10);
    const isLate = random.chance(1 / 3);
    return {
      topic: random.pick(topics),
      key: random.chance(0.05) ? null : random.pick(["a", "b", "c"]),
      value: hasNullValues && random.chance(0.1) ? null : valueOf(random),
      ts: isLate ? Math.max(0, timeMs - random.between(3, 30)) : timeMs,
      ...(hasHeaders && { headers: { n: String(n) } }),
    };
  });
  const last = { key: "z", value: "z:z", ts: timeMs + LAST_STEP_MS };
  return [...inputs, ...topics.map((topic) => ({ topic, ...last }))];
}

function valueOf(random: Prng): string {
  return random.chance(0.1)
    ? "x"
    : `${random.pick(["a", "b", "c", ""])}:${random.pick(["p", "q", "r"])}`;
}
