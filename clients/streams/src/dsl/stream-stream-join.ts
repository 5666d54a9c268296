// Joins of two streams: records of equal keys that lie near enough in time.

import type { Duration } from "../duration.ts";
import { millisecondsOf } from "../duration.ts";
import { SelfJoin } from "../operators/self-join.ts";
import { passing } from "../operators/stateless.ts";
import type { JoinWindow, Joiner, StreamJoinSide } from "../operators/stream-join.ts";
import { JoinWindowing, StreamJoin } from "../operators/stream-join.ts";
import type { Processor } from "../processor.ts";
import type { SerdeOf } from "../serdes.ts";
import { serdeOf } from "../serdes.ts";
import type { JoinStore } from "../state/join-store.ts";
import { joinStore } from "../state/join-store.ts";
import type { StoreDefinition } from "../state/store-definition.ts";
import { unmatchedStore } from "../state/unmatched-store.ts";
import { checkOptions } from "../check-options.ts";
import type { PlanStep } from "./plan.ts";
import { repartitioned } from "./repartition.ts";
import type { Flow, Named } from "./surroundings.ts";
import { knownSerde } from "./surroundings.ts";

export type StreamJoinOptions<V> = Named & {
  /** How far the timestamps of two partners may lie apart. */
  readonly within?: Duration;
  /** Instead: how long before the left record the right one may lie, and how long after it. */
  readonly before?: Duration;
  readonly after?: Duration;
  /** For how long a record without a partner waits for late ones. */
  readonly grace?: Duration;
  /** What the names of the stores begin with. */
  readonly store?: string;
  /** Of the results. */
  readonly value?: SerdeOf<V>;
};

export type JoinKind = "inner" | "left" | "outer";

type Untyped = Flow<unknown, unknown>;
type AnyStore = StoreDefinition<JoinStore<unknown, unknown>>;

/** The numbers are given out in the order in which Kafka Streams does. */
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

export function joinedStreams<K, L, R, V>(
  given: { readonly left: Flow<K, L>; readonly right: Flow<K, R>; readonly kind: JoinKind },
  joiner: Joiner<K, L, R, V>,
  options: StreamJoinOptions<V>,
): Flow<K, V> {
  const { kind } = given;
  checkOptions("a join of two streams", options, ["within", "before", "after", "grace", "store"]);
  const window = windowOf(options);
  // The graph knows no types; those of the streams have been checked by then.
  const [leftFlow, rightFlow] = [given.left as Untyped, given.right as Untyped];
  const untyped = joiner as Joiner<unknown, unknown, unknown, unknown>;
  const left = inPartition(leftFlow, options.name && `${options.name}-left`);
  const right = inPartition(rightFlow, options.name && `${options.name}-right`);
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
    isMarked: false,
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
      'a join of two streams needs to know how far apart partners may be: { within: "5m" }, or before and after',
    );
  }
  return {
    beforeMs: millisecondsOf(before, "before in a join"),
    afterMs: millisecondsOf(after, "after in a join"),
    graceMs: millisecondsOf(grace, "the grace of a join"),
  };
}

function inPartition(flow: Untyped, name: string | undefined): Untyped {
  if (!flow.isMarked) return flow;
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
