// A table that every instance has whole, so that streams can look up any row of it without being written to a topic by
// another key before.

import type { OperatorContext, Processor } from "../processor.ts";
import type { KeyValueStore } from "../state/key-value-store.ts";
import { keyValueStore } from "../state/key-value-store.ts";
import type { StoreDefinition } from "../state/store-definition.ts";
import type { Plan } from "./plan.ts";
import type { SourceOptions } from "./streams-builder.ts";
import type { StoreOption } from "./table-rows.ts";

export class GlobalTable<K, V> {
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
  // The topic itself has all that is needed to restore it.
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
