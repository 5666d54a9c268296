// Builds the tables that windowed aggregations have as their results.

import type { Duration } from "../duration.ts";
import { millisecondsOf } from "../duration.ts";
import type { ClosesAt } from "../operators/final-results.ts";
import type { LateOption } from "../operators/late-records.ts";
import type { Emit, WindowTable } from "../operators/window-results.ts";
import type { Processor } from "../processor.ts";
import type { Serde } from "../serdes.ts";
import type { StoreDefinition } from "../state/store-definition.ts";
import type { WindowStore } from "../state/window-store.ts";
import { sessionStore, windowStore } from "../state/window-store.ts";
import type { Windowed } from "../windowed.ts";
import { sessionWindowed, timeWindowed } from "../windowed.ts";
import type { Windows } from "../windows.ts";
import { checkOptions } from "../check-options.ts";
import { repartitioned } from "./repartition.ts";
import type { Flow, Named } from "./surroundings.ts";
import { knownSerde } from "./surroundings.ts";
import { Table } from "./table.ts";
import { storedRows } from "./table-rows.ts";
import type { StoreOption } from "./table-store.ts";

export type WindowedOptions = Named &
  StoreOption & {
    /** `close`: one result for each window, when it takes no more records. Left out: each update. */
    readonly emit?: Emit;
    /** For how long windows can be looked up; left out: for as long as they take records. */
    readonly retention?: Duration;
  };

export type Grouping<K, V> = LateOption<K, V> & {
  readonly flow: Flow<K, V>;
  readonly repartitionName: string | undefined;
};

type Making<A> = {
  readonly prefix: "KSTREAM-AGGREGATE-" | "KSTREAM-REDUCE-";
  readonly windows: Windows;
  readonly value: Serde<A> | undefined;
  readonly initial?: (() => A) | undefined;
};

export function windowedTable<K, V, A>(
  { flow: given, repartitionName, ...late }: Grouping<K, V>,
  options: WindowedOptions,
  { prefix, windows, value: valueSerde, initial }: Making<A>,
  create: (table: WindowTable<K, A>) => Processor<K, V, never, never>,
): Table<Windowed<K>, A> {
  const { names } = given.plan;
  checkOptions("a windowed table", options, ["store", "emit", "retention"]);
  const storeName = names.store(prefix, options.store);
  const name = names.operator(prefix, options.name);
  const flow = given.isMarked
    ? repartitioned(given, { name: repartitionName ?? storeName })
    : given;
  const { plan, step: before, sources } = flow;
  const key = knownSerde(flow.key, "key", name);
  const value = knownSerde(valueSerde, "value", name);
  const kept = keptWindows(storeName, windows, { ...options, ...late, key, value });
  const { store, table, graceMs } = kept;
  const step = plan.add({
    name,
    parents: [before],
    graceMs,
    write: (topology) => {
      topology.addStore(store);
      const untyped = () => create(table) as Processor;
      topology.addProcessor(name, { parents: [before.name], create: untyped, stores: [storeName] });
    },
  });
  return new Table(
    { plan, step, key: kept.key, value, isMarked: false, sources },
    storedRows(store, initial),
  );
}

type Keeping<K, A> = Pick<WindowedOptions, "emit" | "retention"> &
  Pick<WindowTable<K, A>, "onLate"> & {
    readonly key: Serde<K>;
    readonly value: Serde<A>;
  };

export type KeptWindows<K, A> = {
  readonly key: Serde<Windowed<K>>;
  readonly store: StoreDefinition<WindowStore<K, A>>;
  readonly table: WindowTable<K, A>;
  readonly graceMs: number;
};

/** How the results of these windows are kept, and when they are the last ones. */
export function keptWindows<K, A>(
  name: string,
  windows: Windows,
  keeping: Keeping<K, A>,
): KeptWindows<K, A> {
  const { emit = "update" } = keeping;
  const graceMs = graceOf(windows);
  if (emit === "close" && graceMs === Infinity) {
    throw new TypeError('an unlimited window never closes, so it has no result with emit: "close"');
  }
  const retentionMs = retentionOf(name, windows, keeping.retention);
  const store = windowedStore(name, windows, { ...keeping, retention: retentionMs });
  const isSession = windows.kind === "session";
  const closesAt = closingTimeOf(windows);
  const { onLate } = keeping;
  const table = {
    store,
    closesAt,
    emit,
    graceMs,
    retentionMs,
    isSession,
    ...(onLate && { onLate }),
  };
  return { key: windowedSerde(windows, keeping.key), store, table, graceMs };
}

function windowedSerde<K>(windows: Windows, key: Serde<K>): Serde<Windowed<K>> {
  switch (windows.kind) {
    case "time":
      return timeWindowed(key, windows.sizeMs);
    case "sliding":
      return timeWindowed(key, windows.differenceMs);
    case "session":
      return sessionWindowed(key);
  }
}

/** For how long after its end a window takes records. */
function graceOf(windows: Windows): number {
  if (windows.kind === "session") return windows.gapMs + windows.graceMs;
  return windows.kind === "time" && windows.sizeMs === Infinity ? Infinity : windows.graceMs;
}

/** The end belongs to sliding windows and sessions, so these close a moment later. */
function closingTimeOf(windows: Windows): ClosesAt {
  const afterEndMs = graceOf(windows) + (windows.kind === "time" ? 0 : 1);
  return ({ end }) => end + afterEndMs;
}

function retentionOf(name: string, windows: Windows, retention: Duration | undefined): number {
  const leastMs = leastRetentionOf(windows);
  const what = `the retention of ${name}, whose windows take records for ${leastMs} ms,`;
  return retention === undefined ? leastMs : millisecondsOf(retention, what, leastMs);
}

function windowedStore<K, A>(
  name: string,
  windows: Windows,
  options: Pick<Keeping<K, A>, "key" | "value"> & { readonly retention: number },
): StoreDefinition<WindowStore<K, A>> {
  if (windows.kind === "session") return sessionStore(name, options);
  const size = windows.kind === "time" ? windows.sizeMs : windows.differenceMs;
  return windowStore(name, { ...options, size });
}

function leastRetentionOf(windows: Windows): number {
  switch (windows.kind) {
    case "time":
      return windows.sizeMs + windows.graceMs;
    case "sliding":
      // A new window can begin with what one has that is older by twice the difference.
      return 2 * windows.differenceMs + windows.graceMs;
    case "session":
      return windows.gapMs + windows.graceMs;
  }
}
