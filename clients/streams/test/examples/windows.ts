// Builds an example's windows, stream-stream joins and punctuators. Falls back to the table
// operators for other inputs.

import type {
  Processor,
  ProcessorContext,
  SessionStream,
  SessionWindows,
  SlidingWindows,
  TimeWindows,
  WindowedStream,
} from "../../src/index.ts";
import {
  GroupedStream,
  Stream,
  Table,
  hopping,
  session,
  sliding,
  tumbling,
  unlimited,
} from "../../src/index.ts";
import type { Build } from "./building.ts";
import { stored, texts } from "./building.ts";
import type { ExampleNode } from "./example.ts";
import { joined, reducerNamed } from "./functions.ts";
import { streamOf } from "./streams.ts";
import { tableBuilds } from "./tables.ts";

type Windows = WindowedStream<unknown, unknown> | SessionStream<unknown, unknown>;

/** Carries `emit` to the aggregation that follows the windows. */
class EmittingWindows {
  readonly windows: Windows;
  readonly emit: "close" | "update";

  constructor(windows: Windows, emit: "close" | "update") {
    this.windows = windows;
    this.emit = emit;
  }

  options(node: ExampleNode) {
    const { retentionMs: retention } = node;
    return { ...stored(node), emit: this.emit, ...(retention !== undefined && { retention }) };
  }
}

function timeWindows(node: ExampleNode): TimeWindows | SlidingWindows {
  const { type, sizeMs = 0, advanceMs = sizeMs, graceMs: grace = 0 } = node;
  switch (type) {
    case "tumbling":
      return tumbling(sizeMs, { grace });
    case "hopping":
      return hopping(sizeMs, { advance: advanceMs, grace });
    case "sliding":
      return sliding(sizeMs, { grace });
    case "unlimited":
      return unlimited();
    default:
      throw new RangeError(`there are no windows of the type ${type}`);
  }
}

function sessions({ sizeMs = 0, graceMs: grace = 0 }: ExampleNode): SessionWindows {
  return session(sizeMs, { grace });
}

function windowed(group: GroupedStream<unknown, unknown>, node: ExampleNode): Windows {
  return node.type === "session"
    ? group.windowedBy(sessions(node))
    : group.windowedBy(timeWindows(node));
}

function groupOf(part: unknown): GroupedStream<unknown, unknown> {
  if (part instanceof GroupedStream) return part;
  throw new TypeError("the example needs a grouped stream here");
}

function forWindows(
  op: string,
  build: (from: EmittingWindows, node: ExampleNode) => unknown,
): Build {
  return (building) => {
    const from = building.part(building.node.from);
    return from instanceof EmittingWindows
      ? build(from, building.node)
      : tableBuilds[op]!(building);
  };
}

function forStreams(op: "join" | "leftJoin" | "outerJoin"): Build {
  return (building) => {
    const { node, part } = building;
    const [left, right] = [part(node.from), part(node.with)];
    if (!(left instanceof Stream && right instanceof Stream)) return tableBuilds[op]!(building);
    const { withinMs = 0, beforeMs = withinMs, afterMs = withinMs, graceMs = 0 } = node;
    const options = { before: beforeMs, after: afterMs, grace: graceMs, value: texts.value };
    if (op === "join") return left.join(right, joined, options);
    return op === "leftJoin"
      ? left.leftJoin(right, joined, options)
      : left.outerJoin(right, joined, options);
  };
}

/** Forwards every record, plus a tick on each punctuation. */
class Ticking implements Processor<unknown, unknown, unknown, unknown> {
  readonly #everyMs: number;
  readonly #time: "stream" | "wall-clock";
  #context!: ProcessorContext;

  constructor({ everyMs = 0, type }: ExampleNode) {
    this.#everyMs = everyMs;
    this.#time = type === "stream" ? "stream" : "wall-clock";
  }

  init(context: ProcessorContext): void {
    this.#context = context;
    context.schedule({ everyMs: this.#everyMs, time: this.#time }, (timestamp) =>
      context.forward({ key: "tick", value: String(timestamp), timestamp, headers: [] }),
    );
  }

  process(record: Parameters<ProcessorContext["forward"]>[0]): void {
    this.#context.forward(record);
  }
}

export const windowBuilds: Readonly<Record<string, Build>> = {
  windowedBy: ({ node, part }) =>
    new EmittingWindows(windowed(groupOf(part(node.from)), node), node.emit ?? "update"),
  // They were recorded with Java's `count(Materialized)`.
  count: forWindows("count", (from, node) =>
    from.windows.count({ ...from.options(node), isMaterialized: true }),
  ),
  reduce: forWindows("reduce", (from, node) =>
    from.windows.reduce(reducerNamed(node.add ?? "append"), from.options(node)),
  ),
  cogroup: ({ node, part }) => {
    const add = (all: string, { value }: { value: unknown }): string => `${all}${String(value)}`;
    const both = groupOf(part(node.from))
      .cogroup(add)
      .cogroup(groupOf(part(node.with)), add);
    const options = { ...stored(node), value: texts.value };
    if (node.type === undefined) return both.aggregate(() => "", options);
    if (node.type !== "session") {
      return both.windowedBy(timeWindows(node)).aggregate(() => "", options);
    }
    return both.windowedBy(sessions(node)).aggregate(
      () => "",
      (earlier, later) => earlier + later,
      options,
    );
  },
  suppress: ({ node, part }) => {
    const from = part(node.from);
    if (!(from instanceof Table)) throw new TypeError("only tables can be suppressed");
    const { untilMs, maxRecords } = node;
    const until = node.until === "windowCloses" ? "close" : (untilMs ?? 0);
    return from.suppress({ until, ...(maxRecords !== undefined && { maxRecords }) });
  },
  join: forStreams("join"),
  leftJoin: forStreams("leftJoin"),
  outerJoin: forStreams("outerJoin"),
  punctuate: ({ node, part }) =>
    streamOf(part(node.from)).process({ create: () => new Ticking(node) }, texts),
};
