// Messages, store and processors of a foreign-key join. A left row subscribes to a right row, which
// responds immediately and on every change. The formats are those of Kafka Streams.

import { murmur3 } from "../../../../protocol/src/base/murmur3.ts";
import type { Change, OperatorContext, Processor, StreamRecord } from "../processor.ts";
import type { Serde } from "../serdes.ts";
import { canonicalSerde } from "../serdes.ts";
import type { Rows, StoreDefinition } from "../state/store-definition.ts";
import type { TableReader, TableView } from "./table.ts";

/** Instructions for the right side's handling of a subscription. */
const Instruction = {
  end: 0,
  endAndRespond: 1,
  /** Respond even if there is no such row. */
  respond: 2,
  respondIfPresent: 3,
} as const;

type Subscription = {
  readonly instruction: number;
  /** Hash of the left row's value, or `null` if the row was deleted. */
  readonly hash: Uint8Array | null;
  readonly leftKey: Uint8Array;
  /** Partition of the left table, which receives the response. */
  readonly partition: number;
};

export type SubscriptionResponse<V> = {
  /** The subscription's hash. If the left row has changed since, the response is stale. */
  readonly hash: Uint8Array | null;
  readonly value: V | null;
  /** Used for routing and not serialized. */
  readonly partition: number;
};

const NO_HASH = 0x80;
const HASH_BYTES = 16;
const SUBSCRIPTION_VERSION = 1;
const RESPONSE_VERSION = 0;

export const subscriptionSerde: Serde<Subscription> = {
  serialize({ instruction, hash, leftKey, partition }) {
    const size = hash === null ? 0 : HASH_BYTES;
    const bytes = Buffer.allocUnsafe(2 + size + leftKey.byteLength + 4);
    bytes[0] = hash === null ? SUBSCRIPTION_VERSION | NO_HASH : SUBSCRIPTION_VERSION;
    bytes[1] = instruction;
    if (hash !== null) bytes.set(hash, 2);
    bytes.set(leftKey, 2 + size);
    bytes.writeInt32BE(partition, bytes.byteLength - 4);
    return bytes;
  },
  deserialize(read) {
    const bytes = Buffer.from(read.buffer, read.byteOffset, read.byteLength);
    const version = versionOf(bytes, SUBSCRIPTION_VERSION, "subscription");
    const at = version & NO_HASH ? 2 : 2 + HASH_BYTES;
    const end = bytes.byteLength - 4;
    if (end < at) throw new RangeError(`a subscription of ${bytes.byteLength} bytes is too short`);
    return {
      instruction: bytes[1]!,
      hash: version & NO_HASH ? null : bytes.subarray(2, at),
      leftKey: bytes.subarray(at, end),
      partition: bytes.readInt32BE(end),
    };
  },
};

export function responseSerde<V>(values: Serde<V>): Serde<SubscriptionResponse<V>> {
  return {
    serialize({ hash, value }) {
      const written = value === null ? undefined : values.serialize(value);
      const at = hash === null ? 1 : 1 + HASH_BYTES;
      const bytes = Buffer.allocUnsafe(at + (written?.byteLength ?? 0));
      bytes[0] = hash === null ? RESPONSE_VERSION | NO_HASH : RESPONSE_VERSION;
      if (hash !== null) bytes.set(hash, 1);
      if (written !== undefined) bytes.set(written, at);
      return bytes;
    },
    deserialize(bytes) {
      const version = versionOf(bytes, RESPONSE_VERSION, "response");
      const at = version & NO_HASH ? 1 : 1 + HASH_BYTES;
      if (bytes.byteLength < at)
        throw new RangeError("a subscription response is too short for its hash");
      const hasValue = bytes.byteLength > at;
      return {
        hash: version & NO_HASH ? null : bytes.subarray(1, at),
        value: hasValue ? values.deserialize(bytes.subarray(at)) : null,
        partition: -1,
      };
    },
  };
}

function versionOf(bytes: Uint8Array, known: number, what: string): number {
  const version = bytes[0] ?? -1;
  if ((version & ~NO_HASH) === known) return version;
  throw new RangeError(
    `a foreign-key join's ${what} has the unknown version byte ${version}; another release wrote it`,
  );
}

/** The left rows that subscribe to each right row, ordered by the left keys' bytes. */
class SubscriptionStore {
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

/** Starts with the length, so that no other foreign key shares the prefix. */
function rowKey(foreignKey: Uint8Array, leftKey: Uint8Array): Uint8Array {
  const key = Buffer.allocUnsafe(4 + foreignKey.byteLength + leftKey.byteLength);
  key.writeInt32BE(foreignKey.byteLength);
  key.set(foreignKey, 4);
  key.set(leftKey, 4 + foreignKey.byteLength);
  return key;
}

/** Returns the smallest key after all keys with this prefix. */
function afterAllWith(prefix: Uint8Array): Uint8Array {
  const next = Uint8Array.from(prefix);
  // The leading length is never all ones, so the loop ends.
  let last = next.byteLength - 1;
  while (next[last] === 0xff) last -= 1;
  next[last]! += 1;
  return next.subarray(0, last + 1);
}

// ------------------------------------------------------------ left side: subscribes, and joins the responses

type LeftSide<K, V, KF> = {
  readonly key: Serde<K>;
  readonly value: Serde<V>;
  readonly foreignKeySerde: Serde<KF>;
  /** Returns `null` if the row refers to no right row. */
  readonly foreignKey: (row: { readonly key: K; readonly value: V }) => KF | null;
  /** Whether rows without a match are in the result. */
  readonly isLeft: boolean;
};

/** Hash seed that Kafka Streams uses. */
const SEED = 104_729;

export class SubscriptionSender<K, V, KF> implements Processor<
  K,
  Change<V>,
  KF | null,
  Subscription
> {
  readonly #side: LeftSide<K, V, KF>;
  #context!: OperatorContext<KF | null, Subscription>;
  #partition = 0;

  constructor(side: LeftSide<K, V, KF>) {
    this.#side = side;
  }

  init(context: OperatorContext<KF | null, Subscription>): void {
    this.#context = context;
    this.#partition = Number(context.taskId.split("_").at(-1));
  }

  process(record: StreamRecord<K, Change<V>>): void {
    const { oldValue, newValue, isOutOfOrder } = record.value;
    if (isOutOfOrder) return this.#context.drop("the table has a later value of its key");
    if (oldValue === null && newValue === null) return;
    const before = this.#foreignKey(record.key, oldValue);
    const after = this.#foreignKey(record.key, newValue);
    const isSame = before !== null && after !== null && this.#isSameKey(before, after);
    if (this.#side.isLeft) {
      if (before !== null && !isSame) this.#send(record, before, Instruction.end);
      return this.#send(record, after, Instruction.respond);
    }
    if (after === null) {
      if (before !== null) this.#send(record, before, Instruction.endAndRespond);
      if (newValue !== null) this.#context.drop("it has no foreign key");
      return;
    }
    if (before === null || isSame) return this.#send(record, after, Instruction.respondIfPresent);
    this.#send(record, before, Instruction.end);
    // Respond even without a row, so that the result of the old match is deleted.
    this.#send(record, after, Instruction.respond);
  }

  #foreignKey(key: K, value: V | null): KF | null {
    return value === null ? null : (this.#side.foreignKey({ key, value }) ?? null);
  }

  #isSameKey(a: KF, b: KF): boolean {
    if (a === b) return true;
    const { foreignKeySerde } = this.#side;
    return Buffer.compare(foreignKeySerde.serialize(a), foreignKeySerde.serialize(b)) === 0;
  }

  #send(record: StreamRecord<K, Change<V>>, to: KF | null, instruction: number): void {
    const { key, value, timestamp, headers } = record;
    const subscription = {
      instruction,
      hash: hashOf(value.newValue, canonicalSerde(this.#side.value)),
      leftKey: this.#side.key.serialize(key),
      partition: this.#partition,
    };
    this.#context.forward({ key: to, value: subscription, timestamp, headers });
  }
}

function hashOf<V>(value: V | null, serde: Serde<V>): Uint8Array | null {
  return value === null ? null : murmur3(serde.serialize(value), SEED);
}

type ResolverOptions<K, V, VF, VOut> = {
  readonly left: TableView<K, V>;
  readonly value: Serde<V>;
  readonly join: (left: V | null, right: VF | null, key: K) => VOut | null;
};

/** Joins responses with their left rows. Ignores stale responses, since a newer one will follow. */
export class ResponseJoin<K, V, VF, VOut> implements Processor<
  K,
  SubscriptionResponse<VF>,
  K,
  VOut | null
> {
  readonly #options: ResolverOptions<K, V, VF, VOut>;
  #context!: OperatorContext<K, VOut | null>;
  #left!: TableReader<K, V>;

  constructor(options: ResolverOptions<K, V, VF, VOut>) {
    this.#options = options;
  }

  init(context: OperatorContext<K, VOut | null>): void {
    this.#context = context;
    this.#left = this.#options.left.open(context);
  }

  process({
    key,
    value: response,
    timestamp,
    headers,
  }: StreamRecord<K, SubscriptionResponse<VF>>): void {
    const { value: serde, join } = this.#options;
    const value = this.#left.get(key)?.value ?? null;
    const isHashedBy = (each: Serde<V>): boolean => {
      const hash = hashOf(value, each);
      if (hash === null || response.hash === null) return hash === response.hash;
      return Buffer.compare(hash, response.hash) === 0;
    };
    // A subscription written by Kafka Streams has the hash of the stored text.
    const canonical = canonicalSerde(serde);
    if (!isHashedBy(canonical) && (canonical === serde || !isHashedBy(serde))) return;
    this.#context.forward({ key, value: join(value, response.value, key), timestamp, headers });
  }
}

// ------------------------------------------------------------ right side: stores subscriptions, and responds

type Subscribed<KF> = StreamRecord<KF | null, Subscription>;

export class SubscriptionReceiver<KF> implements Processor<
  KF | null,
  Subscription,
  KF | null,
  Subscription
> {
  readonly #definition: StoreDefinition<SubscriptionStore>;
  readonly #key: Serde<KF>;
  #context!: OperatorContext<KF | null, Subscription>;
  #store!: SubscriptionStore;

  constructor(definition: StoreDefinition<SubscriptionStore>, key: Serde<KF>) {
    this.#definition = definition;
    this.#key = key;
  }

  init(context: OperatorContext<KF | null, Subscription>): void {
    this.#context = context;
    this.#store = context.store(this.#definition);
  }

  process(record: Subscribed<KF>): void {
    const { key, value: subscription, timestamp } = record;
    const { instruction } = subscription;
    if (key !== null) {
      const isOver = instruction === Instruction.end || instruction === Instruction.endAndRespond;
      const written = this.#key.serialize(key);
      if (isOver) this.#store.delete(written, subscription, timestamp);
      else this.#store.put(written, subscription, timestamp);
    }
    this.#context.forward(record);
  }
}

/** Responds to a new subscription with the current right row. */
export class SubscriptionJoin<KF, VF> implements Processor<
  KF | null,
  Subscription,
  Uint8Array,
  SubscriptionResponse<VF>
> {
  readonly #view: TableView<KF, VF>;
  #context!: OperatorContext<Uint8Array, SubscriptionResponse<VF>>;
  #right!: TableReader<KF, VF>;

  constructor(view: TableView<KF, VF>) {
    this.#view = view;
  }

  init(context: OperatorContext<Uint8Array, SubscriptionResponse<VF>>): void {
    this.#context = context;
    this.#right = this.#view.open(context);
  }

  process({ key, value: subscription, timestamp, headers }: Subscribed<KF>): void {
    const { instruction, hash, leftKey, partition } = subscription;
    if (instruction === Instruction.end) return;
    const row = key === null ? undefined : this.#right.get(key);
    if (row === undefined && instruction === Instruction.respondIfPresent) return;
    const isOver = row === undefined || instruction === Instruction.endAndRespond;
    this.#context.forward({
      key: leftKey,
      value: { hash, value: isOver ? null : row.value, partition },
      timestamp: row === undefined ? timestamp : Math.max(timestamp, row.timestamp),
      headers,
    });
  }
}

/** Sends a changed right row to all its subscribers. */
export class ForeignTableJoin<KF, VF> implements Processor<
  KF,
  Change<VF>,
  Uint8Array,
  SubscriptionResponse<VF>
> {
  readonly #definition: StoreDefinition<SubscriptionStore>;
  readonly #key: Serde<KF>;
  #context!: OperatorContext<Uint8Array, SubscriptionResponse<VF>>;
  #store!: SubscriptionStore;

  constructor(definition: StoreDefinition<SubscriptionStore>, key: Serde<KF>) {
    this.#definition = definition;
    this.#key = key;
  }

  init(context: OperatorContext<Uint8Array, SubscriptionResponse<VF>>): void {
    this.#context = context;
    this.#store = context.store(this.#definition);
  }

  process({ key, value: change, timestamp, headers }: StreamRecord<KF, Change<VF>>): void {
    if (change.isOutOfOrder) return this.#context.drop("the table has a later value of its key");
    const { newValue } = change;
    for (const { hash, leftKey, partition } of this.#store.of(this.#key.serialize(key))) {
      const value = { hash, value: newValue, partition };
      this.#context.forward({ key: leftKey, value, timestamp, headers });
    }
  }
}
