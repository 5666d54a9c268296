// The right side of a foreign-key join: it keeps the subscriptions of left rows, and answers them now and whenever a row
// changes.

import type { OperatorContext } from "../../operator-context.ts";
import type { Processor } from "../../processor.ts";
import type { Change, StreamRecord } from "../../record.ts";
import type { Serde } from "../../serdes.ts";
import type { StoreDefinition } from "../../state/store-definition.ts";
import type { TableReader, TableView } from "../table-view.ts";
import type { Answer, Subscription } from "./messages.ts";
import { Instruction } from "./messages.ts";
import type { SubscriptionStore } from "./subscription-store.ts";

type Subscribed<KF> = StreamRecord<KF | null, Subscription>;

export class SubscriptionKeeper<KF> implements Processor<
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
      const isOver = instruction === Instruction.end || instruction === Instruction.endAndAnswer;
      const written = this.#key.serialize(key);
      if (isOver) this.#store.delete(written, subscription, timestamp);
      else this.#store.put(written, subscription, timestamp);
    }
    this.#context.forward(record);
  }
}

/** Answers a subscription with what its row is now. */
export class FirstAnswer<KF, VF> implements Processor<
  KF | null,
  Subscription,
  Uint8Array,
  Answer<VF>
> {
  readonly #view: TableView<KF, VF>;
  #context!: OperatorContext<Uint8Array, Answer<VF>>;
  #right!: TableReader<KF, VF>;

  constructor(view: TableView<KF, VF>) {
    this.#view = view;
  }

  init(context: OperatorContext<Uint8Array, Answer<VF>>): void {
    this.#context = context;
    this.#right = this.#view.open(context);
  }

  process({ key, value: subscription, timestamp, headers }: Subscribed<KF>): void {
    const { instruction, hash, leftKey, partition } = subscription;
    if (instruction === Instruction.end) return;
    const row = key === null ? undefined : this.#right.get(key);
    if (row === undefined && instruction === Instruction.answerIfThere) return;
    const isOver = row === undefined || instruction === Instruction.endAndAnswer;
    this.#context.forward({
      key: leftKey,
      value: { hash, value: isOver ? null : row.value, partition },
      timestamp: row === undefined ? timestamp : Math.max(timestamp, row.timestamp),
      headers,
    });
  }
}

/** Tells all subscribers of a row that it has changed. */
export class LaterAnswers<KF, VF> implements Processor<KF, Change<VF>, Uint8Array, Answer<VF>> {
  readonly #definition: StoreDefinition<SubscriptionStore>;
  readonly #key: Serde<KF>;
  #context!: OperatorContext<Uint8Array, Answer<VF>>;
  #store!: SubscriptionStore;

  constructor(definition: StoreDefinition<SubscriptionStore>, key: Serde<KF>) {
    this.#definition = definition;
    this.#key = key;
  }

  init(context: OperatorContext<Uint8Array, Answer<VF>>): void {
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
