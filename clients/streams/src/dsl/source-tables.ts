// Creates tables from topics and streams, and global tables from topics.

import { checkOptions } from "../check-options.ts";
import type { OperatorContext, Processor } from "../processor.ts";
import type { KeyValueStore } from "../state/key-value-store.ts";
import { keyValueStore } from "../state/key-value-store.ts";
import type { StoreDefinition } from "../state/store-definition.ts";
import type { Flow, Named, Plan, PlanStep } from "./plan.ts";
import { knownSerde } from "./plan.ts";
import { repartitioned } from "./repartition.ts";
import type { SourceOptions } from "./streams-builder.ts";
import type { HistoryOption, StoreOption } from "./table-rows.ts";
import { RowsOnDemand, tableStore } from "./table-rows.ts";
import { Table } from "./table.ts";

export function sourceTable<K, V>(
  plan: Plan,
  topic: string,
  options: SourceOptions<K, V> & StoreOption & HistoryOption,
): Table<K, V> {
  const { key, value, timestampOf, offsetReset, history } = options;
  const storeName = plan.names.store(`${topic}-`, options.store);
  const source = plan.names.operator("KSTREAM-SOURCE-", options.name && `${options.name}-source`);
  const name = plan.names.operator("KTABLE-SOURCE-", options.name);
  // When optimized, the source topic serves as the changelog, unless the table keeps a history.
  const hasChangelog = !plan.isOptimized || history !== undefined;
  const make = () => tableStore(storeName, { key, value, history, hasChangelog });
  const rows = new RowsOnDemand(make, options);
  const step = plan.add({
    name,
    parents: [],
    write: (topology) => {
      topology.addSource(source, { topics: [topic], key, value, timestampOf, offsetReset });
      rows.write(topology, name, source);
      if (rows.store !== undefined && !hasChangelog) topology.restoreFromSource(storeName, topic);
    },
  });
  return new Table({ plan, step, key, value, needsRepartition: false, sources: [source] }, rows);
}

/** Treats each record as an update of the row with its key. */
export function tableOfStream<K, V>(
  given: Flow<K, V>,
  options: Named & StoreOption & HistoryOption,
): Table<K, V> {
  checkOptions("toTable", options, ["store", "history"]);
  const { names } = given.plan;
  const name = names.operator("KSTREAM-TOTABLE-", options.name);
  const storeName = names.store("KSTREAM-TOTABLE-", options.store);
  const flow = given.needsRepartition ? repartitioned(given, { name }) : given;
  if (!given.needsRepartition) given.plan.noteMerged(given.sources);
  const { plan, step: before } = flow;
  const make = () =>
    tableStore(storeName, {
      key: knownSerde(flow.key, "key", name),
      value: knownSerde(flow.value, "value", name),
      history: options.history,
    });
  const rows = new RowsOnDemand(make, options);
  const step: PlanStep = plan.add({
    name,
    parents: [before],
    write: (topology) => rows.write(topology, name, before.name),
  });
  return new Table({ ...flow, step }, rows);
}

/**
 * A table that every instance holds in full, so a stream can look up any row without
 * repartitioning.
 */
export class GlobalTable<K, V> {
  /** The table's store, for `app.ask()` and `driver.store()`. */
  readonly store: StoreDefinition<KeyValueStore<K, V>>;

  constructor(store: StoreDefinition<KeyValueStore<K, V>>) {
    this.store = store;
  }
}

export function globalTable<K, V>(
  plan: Plan,
  topic: string,
  options: SourceOptions<K, V> & StoreOption,
): GlobalTable<K, V> {
  const { key, value, timestampOf, offsetReset } = options;
  const storeName = plan.names.store(`${topic}-`, options.store);
  const source = plan.names.operator("KSTREAM-SOURCE-", options.name && `${options.name}-source`);
  const name = plan.names.operator("KTABLE-SOURCE-", options.name);
  // The source topic serves as the changelog.
  const store = keyValueStore(storeName, { key, value, hasChangelog: false });
  plan.add({
    name,
    parents: [],
    write: (topology) => {
      const from = { name: source, topics: [topic], key, value, timestampOf, offsetReset };
      topology.addGlobalStore(store, from, { name, create: () => filling(store) });
    },
  });
  return new GlobalTable(store);
}

function filling<K, V>(definition: StoreDefinition<KeyValueStore<K, V>>): Processor<K, V> {
  let store: KeyValueStore<K, V>;
  return {
    init(context: OperatorContext) {
      store = context.store(definition);
    },
    process({ key, value, timestamp }) {
      if (key !== null) store.put(key, value, timestamp);
    },
  };
}
