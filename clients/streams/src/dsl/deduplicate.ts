// The `deduplicate` operator, which drops repeats such as those from producer retries.

import type { Duration } from "../check-options.ts";
import { checkOptions, millisecondsOf } from "../check-options.ts";
import { Deduplication } from "../operators/deduplication.ts";
import type { StreamRecord } from "../processor.ts";
import { bytes } from "../serdes.ts";
import { LengthPrefixedWriter } from "../state/encoding.ts";
import { windowStore } from "../state/window-store.ts";
import { repartitioned } from "./repartition.ts";
import type { Flow, Named } from "./plan.ts";
import { knownSerde } from "./plan.ts";
import type { StoreOption } from "./table-rows.ts";

export type DeduplicateOptions<K, V> = Named &
  StoreOption & {
    /** How far apart two records' timestamps can be for one to be a duplicate of the other. */
    readonly within: Duration;
    /**
     * Returns an id that duplicates share in addition to their key, or `null` to always keep the
     * record. Default: only keys are compared.
     */
    readonly by?: (record: StreamRecord<K, V>) => string | null;
  };

export function deduplicated<K, V>(
  given: Flow<K, V>,
  options: DeduplicateOptions<K, V>,
): Flow<K, V> {
  checkOptions("deduplicate", options, ["store", "within", "by"]);
  const { name: givenName, store: givenStore, within, by } = options;
  const { names } = given.plan;
  const name = names.operator("KSTREAM-DEDUPLICATE-", givenName);
  const storeName = names.store("KSTREAM-DEDUPLICATE-", givenStore);
  const withinMs = millisecondsOf(within, `the time within which ${name} looks for repeats`);
  const flow = given.needsRepartition ? repartitioned(given, { name }) : given;
  const { plan, step: before } = flow;
  const keys = knownSerde(flow.key, "key", name);
  const idOf = (record: StreamRecord<K, V>): Uint8Array | null => {
    const key = record.key === null ? null : keys.serialize(record.key);
    if (by === undefined) return key;
    const id = by(record);
    return id === null ? null : new LengthPrefixedWriter().counted(key).raw(Buffer.from(id)).done();
  };
  // Twice the window, because a late record may duplicate another late one.
  const retention = 2 * withinMs + 1;
  const store = windowStore(storeName, { key: bytes, value: bytes, size: 0, retention });
  const step = plan.add({
    name,
    parents: [before],
    usesNullKeys: true,
    write(topology) {
      topology.addStore(store);
      const create = () => new Deduplication({ store, idOf, withinMs });
      topology.addProcessor(name, { parents: [before.name], create, stores: [storeName] });
    },
  });
  return { ...flow, step };
}
