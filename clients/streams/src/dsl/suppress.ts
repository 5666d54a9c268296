// Builds the `suppress` operator, which holds back a table's updates.

import type { Duration } from "../check-options.ts";
import { checkOptions, millisecondsOf } from "../check-options.ts";
import type { SuppressionRules } from "../operators/suppression.ts";
import { Suppression } from "../operators/suppression.ts";
import type { TableView } from "../operators/table.ts";
import type { Processor } from "../processor.ts";
import type { StoreDefinition } from "../state/store-definition.ts";
import type { SuppressionStore } from "../state/buffer-stores.ts";
import { suppressionStore } from "../state/buffer-stores.ts";
import type { Windowed } from "../windows.ts";
import type { Flow, Named, PlanStep } from "./plan.ts";
import { knownSerde } from "./plan.ts";
import type { TableRows } from "./table-rows.ts";

/** Options of `Table.suppress()`. */
export type SuppressOptions = Named & {
  /**
   * `"close"` emits one final result when each window closes. A duration emits a key's latest
   * update that long after its first one, in stream time.
   */
  readonly until: Duration;
  /** Most keys to buffer. Default: no limit. */
  readonly maxRecords?: number;
  /** Most bytes to buffer. Default: no limit. */
  readonly maxBytes?: number;
  /**
   * Action when the buffer is full: `emit` the oldest update early, or `stop` the application.
   * Default: `emit`; `until: "close"` allows only `stop`.
   */
  readonly whenFull?: "emit" | "stop";
};

export function suppressed<K, V>(
  flow: Flow<K, V>,
  rows: TableRows<K, V>,
  options: SuppressOptions,
): readonly [Flow<K, V>, TableRows<K, V>] {
  checkOptions("suppress", options, ["until", "maxRecords", "maxBytes", "whenFull"]);
  rows.enableOldValues(true);
  const { plan, step: before, sources } = flow;
  const name = plan.names.operatorUnlessNamed("KTABLE-SUPPRESS-", options.name);
  const storeName = plan.names.store("KTABLE-SUPPRESS-", options.name && `${options.name}-store`);
  const key = knownSerde(flow.key, "key", name);
  const value = knownSerde(flow.value, "value", name);
  const store = suppressionStore(storeName, { key, value });
  const rules = rulesOf<K>(before, options, name);
  const step = plan.add({
    name,
    parents: [before],
    write: (topology) => {
      topology.addStore(store);
      const { initial } = rows;
      const table = { store: rows.store, initial };
      const create = () => new Suppression(store, rules, table) as unknown as Processor;
      topology.addProcessor(name, { parents: [before.name], create, stores: [storeName] });
    },
  });
  return [
    { plan, step, key, value, needsRepartition: false, sources },
    suppressedRows(rows, store),
  ];
}

/** The table as downstream operators see it, without the updates that are still held back. */
function suppressedRows<K, V>(
  rows: TableRows<K, V>,
  definition: StoreDefinition<SuppressionStore<K, V>>,
): TableRows<K, V> {
  const view = (): TableView<K, V> => {
    const before = rows.view();
    return {
      stores: [definition.name, ...before.stores],
      open(context) {
        const [store, reader] = [context.store(definition), before.open(context)];
        const get = (key: K) => {
          const held = store.sentValueOf(key);
          if (held === undefined) return reader.get(key);
          return held.value === null ? undefined : { value: held.value, timestamp: -1 };
        };
        return { get, getForwarded: get };
      },
    };
  };
  return { store: undefined, historyMs: undefined, enableOldValues: () => true, view };
}

function rulesOf<K>(before: PlanStep, options: SuppressOptions, name: string): SuppressionRules<K> {
  const { until, maxRecords = Infinity, maxBytes = Infinity } = options;
  const untilClose = until === "close";
  const { whenFull = untilClose ? "stop" : "emit" } = options;
  const common = { maxRecords, maxBytes, whenFull };
  if (!untilClose) {
    const waitMs = millisecondsOf(until, `${name}: until`);
    return { ...common, timeOf: ({ timestamp }) => timestamp, waitMs, dropsDeletes: false };
  }
  if (whenFull === "emit") {
    throw new TypeError(
      `${name}: a result emitted before its window closes isn't final; use whenFull: "stop", or a duration`,
    );
  }
  const waitMs = graceBefore(before);
  if (waitMs === undefined || waitMs === Infinity) {
    throw new TypeError(`${name} waits for windows to close, but no window upstream ever closes`);
  }
  const timeOf = ({ key }: { readonly key: K }): number => {
    const { end } = key as Partial<Windowed<unknown>>;
    if (typeof end === "number") return end;
    throw new TypeError(
      "suppress waits for windows to close, but these keys are no longer windowed; group rows by { ...key, key: group }, written as timeWindowed()",
    );
  };
  return { ...common, timeOf, waitMs, dropsDeletes: true };
}

/** Longest grace period of the windowed aggregations upstream. */
function graceBefore({ graceMs, parents }: PlanStep): number | undefined {
  if (graceMs !== undefined) return graceMs;
  const graces = parents.map(graceBefore);
  return graces.includes(undefined) || graces.length === 0
    ? undefined
    : Math.max(...graces.map((each) => each!));
}
