// The left side of a foreign-key join: its updates subscribe to rows of the right table, and answers become joined rows.

import { murmur3 } from "../../../../../protocol/src/base/murmur3.ts";
import type { OperatorContext } from "../../operator-context.ts";
import type { Processor } from "../../processor.ts";
import type { Change, StreamRecord } from "../../record.ts";
import type { Serde } from "../../serdes.ts";
import { canonicalSerde } from "../../serdes.ts";
import type { TableReader, TableView } from "../table-view.ts";
import type { Answer, Subscription } from "./messages.ts";
import { Instruction } from "./messages.ts";

export type LeftSide<K, V, KF> = {
  readonly key: Serde<K>;
  readonly value: Serde<V>;
  readonly foreignKeySerde: Serde<KF>;
  /** `null`: the row refers to none. */
  readonly foreignKey: (row: { readonly key: K; readonly value: V }) => KF | null;
  /** Rows without a partner are in the joined table, too. */
  readonly isLeft: boolean;
};

/** Kafka Streams' own. */
const SEED = 104_729;

export class Subscriber<K, V, KF> implements Processor<K, Change<V>, KF | null, Subscription> {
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
      return this.#send(record, after, Instruction.answer);
    }
    if (after === null) {
      if (before !== null) this.#send(record, before, Instruction.endAndAnswer);
      if (newValue !== null) this.#context.drop("it has no foreign key");
      return;
    }
    if (before === null || isSame) return this.#send(record, after, Instruction.answerIfThere);
    this.#send(record, before, Instruction.end);
    // If the new partner is not there, what was joined with the old one has to go.
    this.#send(record, after, Instruction.answer);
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

export type ResolverOptions<K, V, VF, VOut> = {
  readonly left: TableView<K, V>;
  readonly value: Serde<V>;
  readonly join: (left: V | null, right: VF | null, key: K) => VOut | null;
};

/** An answer for a value that the row does not have any more is left alone: another one is on its way. */
export class Resolver<K, V, VF, VOut> implements Processor<K, Answer<VF>, K, VOut | null> {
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

  process({ key, value: answer, timestamp, headers }: StreamRecord<K, Answer<VF>>): void {
    const { value: serde, join } = this.#options;
    const value = this.#left.get(key)?.value ?? null;
    const isHashedBy = (each: Serde<V>): boolean => {
      const hash = hashOf(value, each);
      if (hash === null || answer.hash === null) return hash === answer.hash;
      return Buffer.compare(hash, answer.hash) === 0;
    };
    // A subscription that Kafka Streams has written has the hash of the text in the store.
    const canonical = canonicalSerde(serde);
    if (!isHashedBy(canonical) && (canonical === serde || !isHashedBy(serde))) return;
    this.#context.forward({ key, value: join(value, answer.value, key), timestamp, headers });
  }
}
