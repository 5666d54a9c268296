// Which rows of the left table wait for which row of the right one, in the order of the left keys' bytes.

import type { Rows } from "../../state/rows.ts";
import type { StoreDefinition } from "../../state/store-definition.ts";
import type { Subscription } from "./messages.ts";
import { subscriptionSerde } from "./messages.ts";

export class SubscriptionStore {
  readonly #rows: Rows;

  constructor(rows: Rows) {
    this.#rows = rows;
  }

  put(foreignKey: Uint8Array, subscription: Subscription, timestamp: number): void {
    const key = rowKey(foreignKey, subscription.leftKey);
    this.#rows.put(key, subscriptionSerde.serialize(subscription), timestamp);
  }

  delete(foreignKey: Uint8Array, { leftKey }: Subscription, timestamp: number): void {
    this.#rows.put(rowKey(foreignKey, leftKey), null, timestamp);
  }

  *of(foreignKey: Uint8Array): Iterable<Subscription> {
    const from = rowKey(foreignKey, new Uint8Array());
    for (const { value } of this.#rows.range({ from, to: afterAllWith(from) })) {
      yield subscriptionSerde.deserialize(value);
    }
  }
}

export function subscriptionStore(name: string): StoreDefinition<SubscriptionStore> {
  return {
    name,
    changelog: { cleanupPolicy: "compact" },
    open: ({ rows }) => new SubscriptionStore(rows),
  };
}

/** The length first, so that no other key begins with the same bytes. */
function rowKey(foreignKey: Uint8Array, leftKey: Uint8Array): Uint8Array {
  const key = Buffer.allocUnsafe(4 + foreignKey.byteLength + leftKey.byteLength);
  key.writeInt32BE(foreignKey.byteLength);
  key.set(foreignKey, 4);
  key.set(leftKey, 4 + foreignKey.byteLength);
  return key;
}

/** The least key that does not begin with these bytes. */
function afterAllWith(prefix: Uint8Array): Uint8Array {
  const next = Uint8Array.from(prefix);
  // The length at the beginning is never all ones.
  let last = next.byteLength - 1;
  while (next[last] === 0xff) last -= 1;
  next[last]! += 1;
  return next.subarray(0, last + 1);
}
