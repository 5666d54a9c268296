// Builds joins of two tables by their keys.

import { checkOptions } from "../check-options.ts";
import { passing } from "../operators/stateless.ts";
import type { TableView } from "../operators/table.ts";
import { joinedView, TableJoin, TableMapping, viewOfStore } from "../operators/table.ts";
import { serdeOf } from "../serdes.ts";
import type { KeyValueStore } from "../state/key-value-store.ts";
import type { StoreDefinition } from "../state/store-definition.ts";
import { historyOf } from "../state/versioned-store.ts";
import type { Flow } from "./plan.ts";
import { knownSerde } from "./plan.ts";
import type { TableRows } from "./table-rows.ts";
import { isUnnamedMaterialized, tableStore } from "./table-rows.ts";
import type { Table, TableOptions } from "./table.ts";

export type TableJoining<K, V1, V2, V> = {
  readonly left: Table<K, V1>;
  readonly right: Table<K, V2>;
  /** Which rows must exist: both for `inner`, the left one for `left`, either for `outer`. */
  readonly kind: "inner" | "left" | "outer";
  /** Returns `null` for no joined row. */
  readonly join: (left: V1 | null, right: V2 | null, key: K) => V | null;
  readonly options: TableOptions<V>;
};

export type Joined<K, V> = { readonly flow: Flow<K, V>; readonly rows: TableRows<K, V> };

export function joinedTables<K, V1, V2, V>({
  left,
  right,
  kind,
  join,
  options,
}: TableJoining<K, V1, V2, V>): Joined<K, V> {
  checkOptions("a join of tables", options, ["store", "history"]);
  const { plan, key } = left.flow;
  const { name: given, value, history } = options;
  const storeName = isUnnamedMaterialized(options)
    ? plan.names.materialized("KTABLE-MERGE-")
    : options.store;
  const merge = plan.names.operator("KTABLE-MERGE-", given);
  const ofLeft = plan.names.operator("KTABLE-JOINTHIS-", given && `${given}-join-this`);
  const ofRight = plan.names.operator("KTABLE-JOINOTHER-", given && `${given}-join-other`);
  const store =
    storeName === undefined
      ? undefined
      : tableStore(storeName, {
          key: knownSerde(key, "key", merge),
          value: knownSerde(value, "value", merge),
          history,
        });
  // If one side is enough for a joined row, a delete without a match needs its own old value to
  // know whether such a row existed.
  if (kind !== "inner") left.rows.enableOldValues(true);
  if (kind === "outer") right.rows.enableOldValues(true);
  const [leftView, rightView] = [left.rows.view(), right.rows.view()];
  const rows = new JoinedRows({ left: left.rows, right: right.rows, join, store });
  const sendsOldValues = (): boolean => rows.sendsOldValues;
  const parents = [left.flow.step, right.flow.step] as const;
  const step = plan.add({
    name: merge,
    parents,
    write: (topology) => {
      topology.addProcessor(ofLeft, {
        parents: [parents[0].name],
        create: () =>
          new TableJoin({ other: rightView, join, needsOther: kind === "inner", sendsOldValues }),
        stores: rightView.stores,
      });
      topology.addProcessor(ofRight, {
        parents: [parents[1].name],
        create: () =>
          new TableJoin<K, V2, V1, V>({
            other: leftView,
            join: (own, other, of) => join(other, own, of),
            needsOther: kind !== "outer",
            sendsOldValues,
          }),
        stores: leftView.stores,
      });
      if (store !== undefined) topology.addStore(store);
      const open = () => (_: K, joined: V | null) => joined;
      const mapping = { open, store, sendsOldValues: true, skipsAbsent: false };
      topology.addProcessor(merge, {
        parents: [ofLeft, ofRight],
        create: store === undefined ? passing() : () => new TableMapping(mapping),
        stores: store === undefined ? [] : [store.name],
      });
    },
  });
  plan.copartition(left.flow.sources, right.flow.sources);
  const sources = [...new Set([...left.flow.sources, ...right.flow.sources])];
  const flow = { plan, step, key, value: serdeOf(value), needsRepartition: false, sources };
  return { flow, rows };
}

type JoinedRowsOptions<K, V1, V2, V> = {
  readonly left: TableRows<K, V1>;
  readonly right: TableRows<K, V2>;
  readonly join: (left: V1 | null, right: V2 | null, key: K) => V | null;
  readonly store: StoreDefinition<KeyValueStore<K, V>> | undefined;
};

class JoinedRows<K, V1, V2, V> implements TableRows<K, V> {
  readonly #options: JoinedRowsOptions<K, V1, V2, V>;
  sendsOldValues = false;

  constructor(options: JoinedRowsOptions<K, V1, V2, V>) {
    this.#options = options;
  }

  get store(): StoreDefinition<KeyValueStore<K, V>> | undefined {
    return this.#options.store;
  }

  /** Out-of-order updates don't pass through a join, so only its own store counts. */
  get historyMs(): number | undefined {
    return historyOf(this.store);
  }

  enableOldValues(mayAddStore: boolean): boolean {
    const { left, right, store } = this.#options;
    if (store !== undefined) return true;
    this.sendsOldValues ||= left.enableOldValues(mayAddStore) && right.enableOldValues(mayAddStore);
    return this.sendsOldValues;
  }

  view(): TableView<K, V> {
    const { left, right, join, store } = this.#options;
    return store === undefined ? joinedView(left.view(), right.view(), join) : viewOfStore(store);
  }
}
