// One side of a join of two streams. A record meets those of the other side that are near enough in time, and each pair
// is joined when its second record comes. In left and outer joins those without a partner wait until none can come. A
// record that has gone on alone is removed from its store, so that a late partner can't give it a second result.

import type { OperatorContext, Processor, StreamRecord } from "../processor.ts";
import type { RecordBuffer } from "../state/buffer-stores.ts";
import type { JoinStore, Side, UnmatchedStore } from "../state/join-stores.ts";
import type { StoreDefinition } from "../state/store-definition.ts";
import type { TableReader, TableView } from "./table.ts";

/** A right record belongs to a left one from so long before it until so long after it. */
export type JoinWindow = {
  readonly beforeMs: number;
  readonly afterMs: number;
  readonly graceMs: number;
};

export type Joiner<K, L, R, V> = (left: L, right: R, key: K) => V;

/** Keeps the records of a side for the other one. */
export class JoinWindowing<K, V> implements Processor<K, V, K, V> {
  readonly #definition: StoreDefinition<JoinStore<K, V>>;
  readonly #isOuter: boolean;
  #context!: OperatorContext<K, V>;
  #store!: JoinStore<K, V>;

  /** `isOuter`: stores each record before it goes on, because the join may remove it at once. */
  constructor(definition: StoreDefinition<JoinStore<K, V>>, isOuter: boolean) {
    this.#definition = definition;
    this.#isOuter = isOuter;
  }

  init(context: OperatorContext<K, V>): void {
    this.#context = context;
    this.#store = context.store(this.#definition);
  }

  process(record: StreamRecord<K, V>): void {
    if (!this.#isOuter) this.#context.forward(record);
    const { key, value, timestamp } = record;
    if (key !== null) this.#store.add(key, value, timestamp);
    if (this.#isOuter) this.#context.forward(record);
  }
}

export type StreamJoinSide<K, V> = {
  readonly side: Side;
  readonly window: JoinWindow;
  readonly joiner: Joiner<K, unknown, unknown, V>;
  /** The other side's records. */
  readonly partners: StoreDefinition<JoinStore<K, unknown>>;
  /** Left out in inner joins. */
  readonly unmatched: StoreDefinition<UnmatchedStore<K, unknown, unknown>> | undefined;
  /** Records of this side go on without a partner if they find none. */
  readonly isOuter: boolean;
};

export class StreamJoin<K, V> implements Processor<K, unknown, K, V> {
  readonly #options: StreamJoinSide<K, V>;
  /** From a record of this side: how far its partners may lie before and after it. */
  readonly #beforeMs: number;
  readonly #afterMs: number;
  #context!: OperatorContext<K, V>;
  #partners!: JoinStore<K, unknown>;
  #unmatched: UnmatchedStore<K, unknown, unknown> | undefined;

  constructor(options: StreamJoinSide<K, V>) {
    const { side, window } = options;
    this.#options = options;
    this.#beforeMs = side === "left" ? window.beforeMs : window.afterMs;
    this.#afterMs = side === "left" ? window.afterMs : window.beforeMs;
  }

  init(context: OperatorContext<K, V>): void {
    const { partners, unmatched } = this.#options;
    this.#context = context;
    this.#partners = context.store(partners);
    this.#unmatched = unmatched && context.store(unmatched);
    if (this.#unmatched === undefined) return;
    this.#unmatched.setJoinStore(this.#otherSide, this.#partners);
    this.#unmatched.advance(this.#partners.recordTimeMs);
    this.#waitForTime(this.#unmatched);
  }

  get #otherSide(): Side {
    return this.#options.side === "left" ? "right" : "left";
  }

  #waitForTime(unmatched: UnmatchedStore<K, unknown, unknown>): void {
    const { beforeMs, afterMs, graceMs } = this.#options.window;
    this.#context.waitForTime({
      dueMs: () =>
        Math.min(unmatched.firstMs("left") + afterMs, unmatched.firstMs("right") + beforeMs) +
        graceMs +
        1,
      pass: (streamTimeMs) => {
        unmatched.advance(streamTimeMs);
        this.#sendClosed();
      },
    });
  }

  process(record: StreamRecord<K, unknown>): void {
    const { key, value, timestamp } = record;
    const { isOuter, window } = this.#options;
    this.#unmatched?.advance(timestamp);
    if (key === null && value !== null && isOuter) return this.#sendUnmatched(record);
    if (key === null || value === null) return this.#context.drop("it has no key or no value");
    if (timestamp === this.#unmatched?.streamTimeMs) this.#sendClosed();
    if (this.#sendPairs(record) || !isOuter) return;
    // Kafka Streams leaves out the grace here, and so reports "no partner" while one can still come.
    const isLate = timestamp + this.#afterMs + window.graceMs < this.#unmatched!.streamTimeMs;
    if (isLate) this.#sendUnmatched(record);
    else this.#unmatched!.add(this.#options.side, record);
  }

  #sendPairs(record: StreamRecord<K, unknown>): boolean {
    const { key, value, timestamp, headers } = record;
    const { side } = this.#options;
    const range = {
      fromMs: Math.max(0, timestamp - this.#beforeMs),
      toMs: timestamp + this.#afterMs,
    };
    let hasPartner = false;
    for (const partner of this.#partners.partnersOf(key, range)) {
      hasPartner = true;
      this.#unmatched?.remove(this.#otherSide, key, partner.timestamp);
      const joined = this.#join(side, value, partner.value, key);
      const later = Math.max(timestamp, partner.timestamp);
      this.#context.forward({ key, value: joined, timestamp: later, headers });
    }
    return hasPartner;
  }

  /** Those of both sides whose partners could not come any more without being late. */
  #sendClosed(): void {
    const { beforeMs, afterMs, graceMs } = this.#options.window;
    const openMs = this.#unmatched!.streamTimeMs - graceMs;
    const closed = this.#unmatched!.takeBefore(openMs - afterMs, openMs - beforeMs);
    for (const { side, ...record } of closed) this.#sendUnmatched(record, side);
  }

  #sendUnmatched(record: StreamRecord<K, unknown>, side = this.#options.side): void {
    if (record.key !== null)
      this.#unmatched!.joinStoreOf(side).remove(record.key, record.timestamp);
    const value = this.#join(side, record.value, null, record.key);
    this.#context.forward({ ...record, value });
  }

  #join(side: Side, value: unknown, partner: unknown, key: K): V {
    const { joiner } = this.#options;
    return side === "left" ? joiner(value, partner, key) : joiner(partner, value, key);
  }
}

// A stream joined with itself, with one store instead of two. What comes out, and in which order, is the same.

export class SelfJoin<K, V, R> implements Processor<K, V, K, R> {
  readonly #definition: StoreDefinition<JoinStore<K, V>>;
  readonly #window: JoinWindow;
  readonly #joiner: Joiner<K, V, V, R>;
  #context!: OperatorContext<K, R>;
  #store!: JoinStore<K, V>;

  constructor(
    definition: StoreDefinition<JoinStore<K, V>>,
    window: JoinWindow,
    joiner: Joiner<K, V, V, R>,
  ) {
    this.#definition = definition;
    this.#window = window;
    this.#joiner = joiner;
  }

  init(context: OperatorContext<K, R>): void {
    this.#context = context;
    this.#store = context.store(this.#definition);
  }

  /** The record gets into the store after this. */
  process(record: StreamRecord<K, V>): void {
    const { key, value, timestamp, headers } = record;
    if (key === null || value === null) return this.#context.drop("it has no key or no value");
    const { beforeMs, afterMs, graceMs } = this.#window;
    const send = (left: V, right: V, otherMs: number): void => {
      const later = Math.max(timestamp, otherMs);
      this.#context.forward({
        key,
        value: this.#joiner(left, right, key),
        timestamp: later,
        headers,
      });
    };
    const fromMs = Math.max(0, timestamp - beforeMs);
    for (const other of this.#store.partnersOf(key, { fromMs, toMs: timestamp + afterMs })) {
      send(value, other.value, other.timestamp);
    }
    // As if the record were in the store by now: it is the last of its time, if it is not too old to be kept.
    const streamTimeMs = Math.max(timestamp, this.#store.recordTimeMs);
    const keptMs = Math.max(0, streamTimeMs - (beforeMs + afterMs + graceMs) + 1);
    let hasMetItself = timestamp < keptMs;
    const range = { fromMs: Math.max(keptMs, timestamp - afterMs), toMs: timestamp + beforeMs };
    for (const other of this.#store.partnersOf(key, range)) {
      if (!hasMetItself && other.timestamp > timestamp) {
        hasMetItself = true;
        send(value, value, timestamp);
      }
      send(other.value, value, other.timestamp);
    }
    if (!hasMetItself) send(value, value, timestamp);
  }
}

// Gives each record of a stream the row that a table has for it.

type StreamTableJoining<K, V, KT, VT, VOut> = {
  readonly table: TableView<KT, VT>;
  /** By which key the row is looked up; `null`: by none. */
  readonly keyOf: (record: StreamRecord<K, V>) => KT | null;
  readonly join: (value: V, row: VT | null, key: K) => VOut;
  /** Records without a row go on alone. */
  readonly isLeft: boolean;
  /** Where records wait for late updates of the table, and for how long. */
  readonly waiting?: {
    readonly buffer: StoreDefinition<RecordBuffer<K, V>>;
    readonly graceMs: number;
  };
};

export class StreamTableJoin<K, V, KT, VT, VOut> implements Processor<K, V, K, VOut> {
  readonly #options: StreamTableJoining<K, V, KT, VT, VOut>;
  #context!: OperatorContext<K, VOut>;
  #table!: TableReader<KT, VT>;
  #buffer: RecordBuffer<K, V> | undefined;

  constructor(options: StreamTableJoining<K, V, KT, VT, VOut>) {
    this.#options = options;
  }

  init(context: OperatorContext<K, VOut>): void {
    this.#context = context;
    const { table, waiting } = this.#options;
    this.#table = table.open(context);
    if (waiting === undefined) return;
    const buffer = context.store(waiting.buffer);
    this.#buffer = buffer;
    context.waitForTime({
      dueMs: () => buffer.firstMs + waiting.graceMs,
      pass: (streamTimeMs) =>
        this.#joinAll(buffer.take(streamTimeMs - waiting.graceMs, streamTimeMs)),
    });
  }

  process(record: StreamRecord<K, V>): void {
    if (record.value === null) return this.#context.drop("it has no value");
    const { keyOf, isLeft } = this.#options;
    const key = keyOf(record);
    if (key === null) {
      if (isLeft) return this.#forward(record, null);
      return this.#context.drop("it has no key to look up");
    }
    if (this.#buffer === undefined) this.#join(record, key);
    else this.#wait(record, key, this.#buffer);
  }

  /** Then come those whose time is over. */
  #wait(record: StreamRecord<K, V>, key: KT, buffer: RecordBuffer<K, V>): void {
    const { graceMs } = this.#options.waiting!;
    const overMs = Math.max(buffer.latestMs, record.timestamp) - graceMs;
    if (record.timestamp < overMs) this.#join(record, key);
    else buffer.add(record, this.#context.place);
    this.#joinAll(buffer.take(overMs));
  }

  #joinAll(records: readonly StreamRecord<K, V>[]): void {
    for (const each of records) this.#join(each, this.#options.keyOf(each)!);
  }

  #join(record: StreamRecord<K, V>, key: KT): void {
    const table = this.#table;
    const row = table.getAsOf === undefined ? table.get(key) : table.getAsOf(key, record.timestamp);
    if (row !== undefined) this.#forward(record, row.value);
    else if (this.#options.isLeft) this.#forward(record, null);
  }

  #forward(record: StreamRecord<K, V>, row: VT | null): void {
    const { key, value, timestamp, headers } = record;
    const joined = this.#options.join(value, row, key);
    this.#context.forward({ key, value: joined, timestamp, headers });
  }
}
