// Generates random derived tables: filtered, mapped, grouped and joined, some with a store or a
// history.

import type { ExampleNode } from "../examples/example.ts";
import type { Drawing } from "./random-case.ts";

const HISTORIES = [20, 60];
const DEPTH_MAX = 3;

/** A table and the length of its history. */
type Drawn = { readonly id: string; readonly historyMs?: number };

export function tables(drawing: Drawing): void {
  const { random } = drawing;
  const drawn = new Map<string, Drawn>();
  const table = tableOf(drawing, drawn, DEPTH_MAX);
  if (random.chance(0.7)) return drawing.write(table.id);
  const isWaiting = table.historyMs !== undefined && random.chance(0.5);
  const joined = drawing.add({
    op: random.pick(["join", "leftJoin"]),
    from: goesByTopics(drawing) ? drawing.source("stream", "stream") : drawing.stream("stream"),
    with: table.id,
    ...(isWaiting && { graceMs: random.pick([5, 20]) }),
  });
  drawing.write(joined);
}

function tableOf(drawing: Drawing, drawn: Map<string, Drawn>, depth: number): Drawn {
  const { random } = drawing;
  if (depth === 0 || random.chance(0.25)) return sourceOf(drawing, drawn);
  const make = random.pick([mapped, mapped, grouped, joined, joined, joined]);
  if (make === grouped && goesByTopics(drawing)) return sourceOf(drawing, drawn);
  return make(drawing, drawn, depth - 1);
}

/** With several paths through topics, the output order is an accident of Kafka Streams' driver. */
function goesByTopics({ nodes }: Drawing): boolean {
  return nodes.some(
    ({ op, foreignKey }) =>
      ["groupBy", "selectKey", "repartition"].includes(op) || foreignKey !== undefined,
  );
}

/** Each topic has one table, which may be used several times. */
function sourceOf(drawing: Drawing, drawn: Map<string, Drawn>): Drawn {
  const { random } = drawing;
  const topic = random.pick(["left", "right", "third"]);
  const known = drawn.get(topic);
  if (known !== undefined) return known;
  let table: Drawn;
  if (random.chance(0.2)) {
    drawing.topics.push(topic);
    table = { id: drawing.add({ op: "toTable", from: drawing.add({ op: "stream", topic }) }) };
  } else {
    drawing.topics.push(topic);
    const historyMs = random.chance(0.25) ? random.pick(HISTORIES) : undefined;
    const hasStore = historyMs !== undefined || random.chance(0.3);
    const id = drawing.add({
      op: "table",
      topic,
      ...(hasStore && { store: `${topic}-rows` }),
      ...(historyMs !== undefined && { versionedMs: historyMs }),
    });
    table = { id, ...(historyMs !== undefined && { historyMs }) };
  }
  drawn.set(topic, table);
  return table;
}

function mapped(drawing: Drawing, drawn: Map<string, Drawn>, depth: number): Drawn {
  const { id: from, ...rest } = tableOf(drawing, drawn, depth);
  const how = drawing.random.pick<Partial<ExampleNode>>([
    { op: "filter", test: "startsWith=a" },
    { op: "mapValues", value: "upper" },
    { op: "mapValues", value: "part=1" },
  ]);
  return { id: drawing.add({ op: "filter", from, ...how }), ...rest };
}

function grouped(drawing: Drawing, drawn: Map<string, Drawn>, depth: number): Drawn {
  const { random } = drawing;
  const from = tableOf(drawing, drawn, depth).id;
  const groups = drawing.add({ op: "groupBy", from, key: "part=0", value: "part=1" });
  return {
    id: random.chance(0.5)
      ? drawing.add({ op: "count", from: groups })
      : drawing.add({ op: "reduce", from: groups, add: "append", remove: "cut" }),
  };
}

function joined(drawing: Drawing, drawn: Map<string, Drawn>, depth: number): Drawn {
  const { random } = drawing;
  const from = tableOf(drawing, drawn, depth).id;
  const other = tableOf(drawing, drawn, depth).id;
  const join =
    !goesByTopics(drawing) && random.chance(0.3)
      ? { op: random.pick(["join", "leftJoin"]), foreignKey: "part=0" }
      : { op: random.pick(["join", "leftJoin", "outerJoin"]) };
  return { id: drawing.add({ from, with: other, ...join }) };
}
