// Builds the joins of a stream: with another stream, a table, or a global table.

import type { Duration } from "../check-options.ts";
import { checkOptions, millisecondsOf } from "../check-options.ts";
import { keepingNumberTexts } from "../json-numbers.ts";
import type { Joiner, JoinWindow, StreamJoinSide } from "../operators/stream-joins.ts";
import { JoinWindowing, SelfJoin, StreamJoin, StreamTableJoin } from "../operators/stream-joins.ts";
import { passing } from "../operators/stateless.ts";
import { viewOfStore } from "../operators/table.ts";
import type { Processor, StreamRecord } from "../processor.ts";
import type { SerdeOf } from "../serdes.ts";
import { serdeOf } from "../serdes.ts";
import type { JoinStore } from "../state/join-stores.ts";
import { joinStore, unmatchedStore } from "../state/join-stores.ts";
import { recordBuffer } from "../state/buffer-stores.ts";
import type { StoreDefinition } from "../state/store-definition.ts";
import { GlobalTable } from "./source-tables.ts";
import type { Flow, Named, PlanStep } from "./plan.ts";
import { checkFunctions, knownSerde } from "./plan.ts";
import { repartitioned } from "./repartition.ts";
import type { Stream } from "./stream.ts";
import { Table } from "./table.ts";

export type Joinable<K> = Stream<K, unknown> | Table<K, unknown> | GlobalTable<unknown, unknown>;

/** A join function whose types the public overloads have already checked. */
export type AnyJoin = (left: never, right: never, key: never) => unknown;
export type AnyJoinOptions<K, V> = StreamTableJoinOptions<unknown> &
  StreamJoinOptions<unknown> &
  Partial<GlobalJoinOptions<K, V, unknown, unknown>>;

export function joinedStream<K, V>(
  flow: Flow<K, V>,
  other: Joinable<K>,
  join: AnyJoin,
  { kind, ...options }: AnyJoinOptions<K, V> & { readonly kind: JoinKind },
): Flow<K, unknown> {
  checkFunctions("join(other, join, options)", { join });
  const isTable = other instanceof Table || other instanceof GlobalTable;
  if (kind === "outer" && isTable) {
    throw new TypeError("outerJoin takes another stream; with a table, use join or leftJoin");
  }
  if (!isTable && (other as Partial<Stream<K, unknown>> | undefined)?.flow === undefined) {
    throw new TypeError("a join of a stream takes a stream, a table or a global table");
  }
  if (!(other instanceof GlobalTable)) flow.plan.checkSameBuilder(other.flow.plan);
  const isLeft = kind === "left";
  const joiner = keepingNumberTexts(join as Joiner<K, V, unknown, unknown>);
  if (other instanceof Table) return joinedWithTable(flow, other, joiner, { ...options, isLeft });
  if (!(other instanceof GlobalTable)) {
    return joinedStreams({ left: flow, right: other.flow, kind }, joiner, options);
  }
  const { lookUp } = options;
  if (lookUp === undefined) {
    throw new TypeError(
      "key } => a join with a global table needs { lookUp: (record) => key } to find the row => key }",
    );
  }
  return joinedWithGlobalTable(flow, other, joiner, { ...options, lookUp, isLeft });
}

// ------------------------------------------------------------ stream-stream joins

/** Options for joining two streams. Set either `within`, or `before` and `after`. */
export type StreamJoinOptions<V> = Named & {
  /** Largest difference between the timestamps of two matching records. */
  readonly within?: Duration;
  /** How much earlier than the left record the right one may be. Default: `within`. */
  readonly before?: Duration;
  /** How much later than the left record the right one may be. Default: `within`. */
  readonly after?: Duration;
  /** Extra time that an unmatched record waits for a late match. Default: 0. */
  readonly grace?: Duration;
  /** Prefix for the names of the join's stores. Default: generated. */
  readonly store?: string;
  /** Serde for the joined values. */
  readonly value?: SerdeOf<V>;
};

type JoinKind = "inner" | "left" | "outer";

type Untyped = Flow<unknown, unknown>;
type AnyStore = StoreDefinition<JoinStore<unknown, unknown>>;

/** Generates names in the same order as Kafka Streams. */
function namesOf({ plan }: Untyped, kind: JoinKind, given: { name?: string; store?: string }) {
  const { names } = plan;
  const { name, store } = given;
  const own = (prefix: string, ending: string): string =>
    names.operator(prefix, name && `${name}${ending}`);
  const [keepsLeft, keepsRight] = [kind !== "inner", kind === "outer"];
  const leftEnding = keepsRight ? "-outer-this-join" : "-this-join";
  const rightEnding = keepsLeft ? "-outer-other-join" : "-other-join";
  const leftWindowed = own("KSTREAM-WINDOWED-", "-this-windowed");
  const rightWindowed = own("KSTREAM-WINDOWED-", "-other-windowed");
  const left = names.operator(keepsRight ? "KSTREAM-OUTERTHIS-" : "KSTREAM-JOINTHIS-");
  const right = names.operator(keepsLeft ? "KSTREAM-OUTEROTHER-" : "KSTREAM-JOINOTHER-");
  const shared = names.sibling("KSTREAM-OUTERSHARED-", left);
  const sharedEnding = keepsRight ? "-outer-shared-join" : "-left-shared-join";
  return {
    windowed: { left: leftWindowed, right: rightWindowed },
    joins: {
      left: name ? `${name}${leftEnding}` : left,
      right: name ? `${name}${rightEnding}` : right,
    },
    merge: own("KSTREAM-MERGE-", "-merge"),
    stores: {
      left: `${store ? `${store}${leftEnding}` : left}-store`,
      right: `${store ? `${store}${rightEnding}` : right}-store`,
      unmatched: `${store ? `${store}${sharedEnding}` : shared}-store`,
    },
  };
}

type Names = ReturnType<typeof namesOf>;

function joinedStreams<K, L, R, V>(
  given: { readonly left: Flow<K, L>; readonly right: Flow<K, R>; readonly kind: JoinKind },
  joiner: Joiner<K, L, R, V>,
  options: StreamJoinOptions<V>,
): Flow<K, V> {
  const { kind } = given;
  checkOptions("a join of two streams", options, ["within", "before", "after", "grace", "store"]);
  const window = windowOf(options);
  // The graph is untyped, and the callers' types are already checked.
  const [leftFlow, rightFlow] = [given.left as Untyped, given.right as Untyped];
  const untyped = joiner as Joiner<unknown, unknown, unknown, unknown>;
  const left = repartitionedIfNeeded(leftFlow, options.name && `${options.name}-left`);
  const right = repartitionedIfNeeded(rightFlow, options.name && `${options.name}-right`);
  const names = namesOf(left, kind, options);
  const join = {
    left,
    right,
    kind,
    window,
    joiner: untyped,
    names,
    stores: storesOf(left, right, names, window),
  };
  const isSelfJoin = kind === "inner" && left.step === right.step && left.plan.isOptimized;
  const step = isSelfJoin ? selfJoin(join) : twoSided(join);
  const sources = [...new Set([...left.sources, ...right.sources])];
  left.plan.copartition(left.sources, right.sources);
  return {
    plan: left.plan,
    step,
    key: given.left.key,
    value: serdeOf(options.value),
    needsRepartition: false,
    sources,
  };
}

function windowOf({
  within,
  before = within,
  after = within,
  grace = 0,
}: StreamJoinOptions<unknown>): JoinWindow {
  if (before === undefined || after === undefined) {
    throw new TypeError(
      'a join of two streams needs a time window: { within: "5m" }, or before and after',
    );
  }
  return {
    beforeMs: millisecondsOf(before, "before in a join"),
    afterMs: millisecondsOf(after, "after in a join"),
    graceMs: millisecondsOf(grace, "the grace of a join"),
  };
}

function repartitionedIfNeeded(flow: Untyped, name: string | undefined): Untyped {
  if (!flow.needsRepartition) return flow;
  return repartitioned(flow, { name: name ?? flow.step.name });
}

function storesOf(left: Untyped, right: Untyped, { joins, stores }: Names, window: JoinWindow) {
  const key = knownSerde(left.key ?? right.key, "key", joins.left);
  const leftValue = knownSerde(left.value, "value", joins.left);
  const rightValue = knownSerde(right.value, "value", joins.right);
  const retentionMs = Math.max(1, window.beforeMs + window.afterMs + window.graceMs);
  return {
    left: joinStore(stores.left, { key, value: leftValue, retentionMs }),
    right: joinStore(stores.right, { key, value: rightValue, retentionMs }),
    unmatched: unmatchedStore(stores.unmatched, {
      key,
      left: leftValue,
      right: rightValue,
      retentionMs,
    }),
  };
}

type Join = {
  readonly left: Untyped;
  readonly right: Untyped;
  readonly kind: JoinKind;
  readonly window: JoinWindow;
  readonly joiner: Joiner<unknown, unknown, unknown, unknown>;
  readonly names: Names;
  readonly stores: ReturnType<typeof storesOf>;
};

function twoSided({ left, right, kind, window, joiner, names, stores }: Join): PlanStep {
  const unmatched = kind === "inner" ? undefined : stores.unmatched;
  const leftWindowed = windowing(left, names.windowed.left, stores.left, kind !== "inner");
  const rightWindowed = windowing(right, names.windowed.right, stores.right, kind === "outer");
  const common = { window, joiner, unmatched };
  const sides = [
    joining(left, leftWindowed, names.joins.left, {
      ...common,
      side: "left",
      partners: stores.right,
      isOuter: kind !== "inner",
    }),
    joining(left, rightWindowed, names.joins.right, {
      ...common,
      side: "right",
      partners: stores.left,
      isOuter: kind === "outer",
    }),
  ];
  const parents = sides.map(({ name }) => name);
  return left.plan.add({
    name: names.merge,
    parents: sides,
    usesNullKeys: kind !== "inner",
    write: (topology) => topology.addProcessor(names.merge, { parents, create: passing() }),
  });
}

function windowing(
  { plan, step: before }: Untyped,
  name: string,
  store: AnyStore,
  isOuter = false,
): PlanStep {
  return plan.add({
    name,
    parents: [before],
    write: (topology) => {
      topology.addStore(store);
      const create = (): Processor => new JoinWindowing(store, isOuter);
      topology.addProcessor(name, { parents: [before.name], create, stores: [store.name] });
    },
  });
}

function joining(
  { plan }: Untyped,
  before: PlanStep,
  name: string,
  side: StreamJoinSide<unknown, unknown>,
): PlanStep {
  const { partners, unmatched } = side;
  return plan.add({
    name,
    parents: [before],
    write: (topology) => {
      const stores = unmatched === undefined ? [partners] : [partners, unmatched];
      for (const store of stores) topology.addStore(store);
      const create = (): Processor => new StreamJoin(side);
      const used = stores.map((store) => store.name);
      topology.addProcessor(name, { parents: [before.name], create, stores: used });
    },
  });
}

function selfJoin({ left, window, joiner, names, stores }: Join): PlanStep {
  const before = windowing(left, names.windowed.left, stores.left);
  const name = names.merge;
  return left.plan.add({
    name,
    parents: [before],
    write: (topology) => {
      const create = (): Processor => new SelfJoin(stores.left, window, joiner);
      topology.addProcessor(name, { parents: [before.name], create, stores: [stores.left.name] });
    },
  });
}

// ------------------------------------------------------------ stream-table joins

/**
 * Options for joining a stream with a table. `name` also names the repartition topic, if the stream
 * needs one.
 */
export type StreamTableJoinOptions<V> = Named & {
  /** Serde for the joined values. */
  readonly value?: SerdeOf<V>;
  /**
   * How long, in stream time, records wait for late table updates. The table needs a `history` at
   * least this long. Default: no waiting.
   */
  readonly grace?: Duration;
};

export type GlobalJoinOptions<K, V, KT, VOut> = StreamTableJoinOptions<VOut> & {
  /** Returns the key of the row to join with, or `null` for no row. */
  readonly lookUp: (record: StreamRecord<K, V>) => KT | null;
};

type TableJoiner<K, V, VT, VOut> = (value: V, row: VT | null, key: K) => VOut;

function joinedWithTable<K, V, VT, VOut>(
  given: Flow<K, V>,
  table: Table<K, VT>,
  join: TableJoiner<K, V, VT, VOut>,
  options: StreamTableJoinOptions<VOut> & { readonly isLeft: boolean },
): Flow<K, VOut> {
  const { isLeft, ...others } = options;
  checkOptions("a join with a table", others, ["grace"]);
  const { name: givenName, value } = others;
  const topic = givenName ?? given.step.name;
  const flow = given.needsRepartition ? repartitioned(given, { name: topic }) : given;
  const { plan, step: before, key, sources } = flow;
  const name = plan.names.operator(isLeft ? "KSTREAM-LEFTJOIN-" : "KSTREAM-JOIN-", givenName);
  const view = table.rows.view();
  const waiting = graceBufferOf(flow, table, name, options.grace);
  const joining = {
    table: view,
    keyOf: (record: StreamRecord<K, V>) => record.key,
    join,
    isLeft,
    ...(waiting && { waiting }),
  };
  const step = plan.add({
    name,
    parents: [before],
    usesNullKeys: isLeft,
    write(topology) {
      if (waiting !== undefined) topology.addStore(waiting.buffer);
      topology.addProcessor(name, {
        parents: [before.name],
        create: () => new StreamTableJoin(joining),
        stores: waiting === undefined ? view.stores : [...view.stores, waiting.buffer.name],
      });
    },
  });
  plan.copartition(sources, table.flow.sources);
  const all = [...new Set([...sources, ...table.flow.sources])];
  return { plan, step, key, value: serdeOf(value), needsRepartition: false, sources: all };
}

function graceBufferOf<K, V, VT>(
  flow: Flow<K, V>,
  table: Table<K, VT>,
  name: string,
  grace: Duration | undefined,
) {
  if (grace === undefined) return undefined;
  const graceMs = millisecondsOf(grace, `the grace of ${name}`);
  const { historyMs } = table.rows;
  if (historyMs === undefined || historyMs < graceMs) {
    const has = historyMs === undefined ? "no history" : `a history of ${historyMs} ms`;
    throw new RangeError(
      `${name} waits ${graceMs} ms for a table that has ${has}: give the table { history: "1h" }, or more`,
    );
  }
  const key = knownSerde(flow.key, "key", name);
  const value = knownSerde(flow.value, "value", name);
  return { graceMs, buffer: recordBuffer(`${name}-Buffer`, { key, value }) };
}

function joinedWithGlobalTable<K, V, KT, VT, VOut>(
  flow: Flow<K, V>,
  { store }: GlobalTable<KT, VT>,
  join: TableJoiner<K, V, VT, VOut>,
  options: GlobalJoinOptions<K, V, KT, VOut> & { readonly isLeft: boolean },
): Flow<K, VOut> {
  const { plan, step: before } = flow;
  const { isLeft, ...others } = options;
  checkOptions("a join with a global table", others, ["lookUp"]);
  const { lookUp: keyOf, value } = others;
  const name = plan.names.operator("KSTREAM-LEFTJOIN-", options.name);
  const create = () => new StreamTableJoin({ table: viewOfStore(store), keyOf, join, isLeft });
  const step = plan.add({
    name,
    parents: [before],
    usesNullKeys: isLeft,
    write: (topology) => topology.addProcessor(name, { parents: [before.name], create }),
  });
  return { ...flow, step, value: serdeOf(value) };
}
