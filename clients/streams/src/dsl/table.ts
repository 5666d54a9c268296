// The `Table` class of the DSL. Each method adds a step to the plan.

import { keepingNumberTexts, withNumberTexts } from "../json-numbers.ts";
import type { Change, OperatorContext, ProcessorContext } from "../processor.ts";
import { stateless } from "../operators/stateless.ts";
import type { KeptByKey, RowMapper } from "../operators/table.ts";
import { TableMapping } from "../operators/table.ts";
import { TableSelection } from "../operators/aggregation.ts";
import type { SerdeOf } from "../serdes.ts";
import { serdeOf } from "../serdes.ts";
import type { StoreDefinition } from "../state/store-definition.ts";
import { checked, checkOptions } from "../check-options.ts";
import { joinedByForeignKey } from "./foreign-key-join.ts";
import { GroupedTable } from "./grouped-table.ts";
import type { KeyOption, Stream, ValueOption } from "./stream.ts";
import type { SuppressOptions } from "./suppress.ts";
import { suppressed } from "./suppress.ts";
import type { Flow, Named } from "./plan.ts";
import { checkFunctions, knownSerde } from "./plan.ts";
import type { TableJoining } from "./table-join.ts";
import { joinedTables } from "./table-join.ts";
import type { HistoryOption, StoreOption, TableRows } from "./table-rows.ts";
import { isUnnamedMaterialized, MappedRows, tableStore } from "./table-rows.ts";

/** A row of a table, as passed to your functions. */
export type TableRow<K, V> = { readonly key: K; readonly value: V };

/**
 * Options for an operator that returns a table. With `store`, the rows are stored and can be
 * queried; without it, they're computed when needed.
 */
export type TableOptions<V> = Named &
  StoreOption &
  HistoryOption & {
    /** Serde for the resulting values. */
    readonly value?: SerdeOf<V>;
  };

export type GroupedRow<K, V> = { readonly key: K | null; readonly value: V | null };

/** `name` names the repartition topic. */
export type GroupOptions<K, V> = Named & KeyOption<K> & ValueOption<V>;

/** Transforms the rows of a table. Each task has its own instance. */
export interface RowTransformer<K, V, V2> {
  /** Called once before the first row. Open stores here. */
  init?(context: ProcessorContext): void;
  /** Returns the row's new value, or `null` for no row. A deleted row arrives as `null`. */
  transform(key: K, value: V | null): V2 | null;
}

export type RowTransformerSupplier<K, V, V2> = {
  /** Creates a transformer. Return a new instance every time. */
  readonly create: () => RowTransformer<K, V, V2>;
  /** Stores that the transformer opens with `context.store()`. Default: none. */
  readonly stores?: readonly StoreDefinition[];
};

type Mapping<K, V, V2> = {
  readonly prefix: string;
  readonly open: (context: OperatorContext) => RowMapper<K, V, V2>;
  readonly skipsAbsent?: boolean;
  readonly stores?: readonly StoreDefinition[];
};

/**
 * The latest value of each key, like Kafka's `KTable`. Every update flows to the downstream
 * operators.
 */
export class Table<K, V> {
  /** Used by the DSL, like `rows`. Not part of the API. */
  readonly flow: Flow<K, V>;
  readonly rows: TableRows<K, V>;

  constructor(flow: Flow<K, V>, rows: TableRows<K, V>) {
    this.flow = flow;
    this.rows = rows;
  }

  /**
   * The table's store, for `app.ask()`. A table without a `store` name may have one only if a
   * downstream operator needs it.
   */
  get store(): StoreDefinition<KeptByKey<K, V>> | undefined {
    return this.rows.store;
  }

  /** Keeps the rows for which `test` returns true. */
  filter(test: (row: TableRow<K, V>) => boolean, options: TableOptions<V> = {}): Table<K, V> {
    checkFunctions("filter(test)", { test });
    const map: RowMapper<K, V, V> = (key, value) =>
      value !== null && test({ key, value }) ? value : null;
    const { value = this.flow.value } = options;
    return this.#mapped<V>(
      { prefix: "KTABLE-FILTER-", open: () => map, skipsAbsent: true },
      { ...options, ...(value && { value }) },
    );
  }

  /** Removes the rows for which `test` returns true. */
  filterNot(test: (row: TableRow<K, V>) => boolean, options: TableOptions<V> = {}): Table<K, V> {
    checkFunctions("filterNot(test)", { test });
    return this.filter((row) => !test(row), options);
  }

  /** Replaces each row's value. Return `null` to remove the row. */
  mapValues<V2>(
    to: (row: TableRow<K, V>) => V2 | null,
    options: TableOptions<V2> = {},
  ): Table<K, V2> {
    checkFunctions("mapValues(to)", { to });
    const map: RowMapper<K, V, V2> = (key, value) =>
      value === null ? null : withNumberTexts(to({ key, value }), value);
    return this.#mapped<V2>({ prefix: "KTABLE-MAPVALUES-", open: () => map }, options);
  }

  /**
   * Like `mapValues`, with access to stores. Without the `store` option, the transformer may run
   * several times for one row.
   */
  transformValues<V2>(
    { create, stores = [] }: RowTransformerSupplier<K, V, V2>,
    options: TableOptions<V2> = {},
  ): Table<K, V2> {
    checkFunctions("transformValues({ create: () => transformer })", { create });
    checked("transformValues", { stores }, ["stores"]);
    const open = (context: OperatorContext): RowMapper<K, V, V2> => {
      const transformer = create();
      transformer.init?.(context);
      return (key, value) => transformer.transform(key, value);
    };
    return this.#mapped<V2>({ prefix: "KTABLE-TRANSFORMVALUES-", open, stores }, options);
  }

  /** Returns the updates as a stream. A deleted row becomes a record with a `null` value. */
  toStream(options: Named = {}): Stream<K, V> {
    const { name } = checked("toStream", options);
    const { plan, step: before } = this.flow;
    const own = plan.names.operator("KTABLE-TOSTREAM-", name);
    const create = stateless((record, context) => {
      const { newValue } = record.value as Change<unknown>;
      const { key, timestamp, headers } = record;
      context.forward({ key, value: newValue, timestamp, headers });
    });
    const step = plan.add({
      name: own,
      parents: [before],
      write: (topology) => topology.addProcessor(own, { parents: [before.name], create }),
    });
    return plan.streamOf({ ...this.flow, step });
  }

  /**
   * Holds back updates: `{ until: "close" }` for one result per window, `{ until: "10s" }` for
   * fewer updates.
   */
  suppress(options: SuppressOptions): Table<K, V> {
    return new Table(...suppressed(this.flow, this.rows, options));
  }

  /**
   * Groups rows by a new key, for `count`, `reduce` and `aggregate`. Skips a row if its new key or
   * value is `null`.
   */
  groupBy<K2, V2>(
    to: (row: TableRow<K, V>) => GroupedRow<K2, V2>,
    options: GroupOptions<K2, V2>,
  ): GroupedTable<K2, V2> {
    checkFunctions("groupBy(to, { key, value })", { to });
    checked("groupBy", options);
    const { plan, step: before } = this.flow;
    this.rows.enableOldValues(true);
    const name = plan.names.operator("KTABLE-SELECT-", options.name);
    const key = knownSerde(options.key, "key", `groupBy of ${before.name}`);
    const value = serdeOf(options.value);
    const step = plan.add({
      name,
      parents: [before],
      write: (topology) => {
        const create = () => new TableSelection(to, key);
        topology.addProcessor(name, { parents: [before.name], create });
      },
    });
    return new GroupedTable({
      flow: { ...this.flow, step, key, value },
      topic: options.name,
      tableOf: (flow, rows) => new Table(flow, rows),
    });
  }

  /** Joins the rows that both tables have for a key. */
  join<V2, VOut>(
    other: Table<K, V2>,
    join: (left: V, right: V2, key: K) => VOut | null,
    options: TableOptions<VOut> = {},
  ): Table<K, VOut> {
    this.#checkJoin(other, { join });
    return this.#joined<V2, VOut>(other, "inner", options, (left, right, key) =>
      left === null || right === null ? null : join(left, right, key),
    );
  }

  /** Joins every row of this table with the other table's row for its key, or `null`. */
  leftJoin<V2, VOut>(
    other: Table<K, V2>,
    join: (left: V, right: V2 | null, key: K) => VOut | null,
    options: TableOptions<VOut> = {},
  ): Table<K, VOut> {
    this.#checkJoin(other, { join });
    return this.#joined<V2, VOut>(other, "left", options, (left, right, key) =>
      left === null ? null : join(left, right, key),
    );
  }

  /** Joins the rows that either table has for a key, passing `null` for the missing side. */
  outerJoin<V2, VOut>(
    other: Table<K, V2>,
    join: (left: V | null, right: V2 | null, key: K) => VOut | null,
    options: TableOptions<VOut> = {},
  ): Table<K, VOut> {
    this.#checkJoin(other, { join });
    return this.#joined<V2, VOut>(other, "outer", options, (left, right, key) =>
      left === null && right === null ? null : join(left, right, key),
    );
  }

  /**
   * Joins each row with the row that it refers to, such as an order with its customer. `foreignKey`
   * returns the key in the other table. The result has this table's keys.
   */
  joinByForeignKey<K2, V2, VOut>(
    other: Table<K2, V2>,
    foreignKey: (row: TableRow<K, V>) => K2 | null,
    join: (left: V, right: V2, key: K) => VOut | null,
    options: TableOptions<VOut> = {},
  ): Table<K, VOut> {
    this.#checkJoin(other, { foreignKey, join });
    const { flow, rows } = joinedByForeignKey<K, V, K2, V2, VOut>({
      left: this,
      right: other,
      foreignKey,
      join: (left, right, key) => (left === null || right === null ? null : join(left, right, key)),
      isLeft: false,
      options,
    });
    return new Table(flow, rows);
  }

  /** Like `joinByForeignKey`, and passes `null` for rows without a match. */
  leftJoinByForeignKey<K2, V2, VOut>(
    other: Table<K2, V2>,
    foreignKey: (row: TableRow<K, V>) => K2 | null,
    join: (left: V, right: V2 | null, key: K) => VOut | null,
    options: TableOptions<VOut> = {},
  ): Table<K, VOut> {
    this.#checkJoin(other, { foreignKey, join });
    const { flow, rows } = joinedByForeignKey<K, V, K2, V2, VOut>({
      left: this,
      right: other,
      foreignKey,
      join: (left, right, key) => (left === null ? null : join(left, right, key)),
      isLeft: true,
      options,
    });
    return new Table(flow, rows);
  }

  #checkJoin(other: unknown, functions: Readonly<Record<string, unknown>>): void {
    if (!(other instanceof Table)) throw new TypeError("a table can be joined only with a table");
    this.flow.plan.checkSameBuilder(other.flow.plan);
    checkFunctions(`join(other, ${Object.keys(functions).join(", ")}, options)`, functions);
  }

  #joined<V2, VOut>(
    right: Table<K, V2>,
    kind: TableJoining<K, V, V2, VOut>["kind"],
    options: TableOptions<VOut>,
    join: TableJoining<K, V, V2, VOut>["join"],
  ): Table<K, VOut> {
    const { flow, rows } = joinedTables({
      left: this,
      right,
      kind,
      join: keepingNumberTexts(join),
      options,
    });
    return new Table(flow, rows);
  }

  #mapped<V2>(mapping: Mapping<K, V, V2>, options: TableOptions<V2>): Table<K, V2> {
    const { plan, step: before, sources, key } = this.flow;
    const { prefix, open, skipsAbsent = false, stores = [] } = mapping;
    checkOptions("a derived table", options, ["store", "history"]);
    const skipsNumber = isUnnamedMaterialized(options) && prefix !== "KTABLE-TRANSFORMVALUES-";
    if (skipsNumber) plan.names.materialized(prefix);
    const name = plan.names.operator(prefix, options.name);
    const { value, history } = options;
    const store =
      options.store === undefined
        ? undefined
        : tableStore(options.store, {
            key: knownSerde(key, "key", name),
            value: knownSerde(value, "value", name),
            history,
          });
    const rows = new MappedRows(this.rows, open, store);
    // With old values, a filter can skip deletes of rows that it never forwarded.
    if (skipsAbsent) rows.enableOldValues(false);
    const step = plan.add({
      name,
      parents: [before],
      write: (topology) => {
        const all = store === undefined ? stores : [store, ...stores];
        for (const each of all) topology.addStore(each);
        const { sendsOldValues } = rows;
        const isQuiet = skipsAbsent && sendsOldValues && this.rows.historyMs === undefined;
        const create = () =>
          new TableMapping({ open, store, sendsOldValues, skipsAbsent: isQuiet });
        const used = all.map((each) => each.name);
        topology.addProcessor(name, { parents: [before.name], create, stores: used });
      },
    });
    return new Table(
      { plan, step, key, value: serdeOf(value), needsRepartition: false, sources },
      rows,
    );
  }
}
