// Processors for stream-stream and stream-table joins.
//
// In a stream-stream join, each side matches its records against the other side's store, so a pair
// is emitted when its second record arrives. In left and outer joins, unmatched records wait until
// their window closes. A record emitted as unmatched is removed from its store, so a late match
// can't give it a second result.

import type { OperatorContext, Processor, StreamRecord } from "../processor.ts";
import type { RecordBuffer } from "../state/buffer-stores.ts";
import type { JoinStore, Side, UnmatchedStore } from "../state/join-stores.ts";
import type { StoreDefinition } from "../state/store-definition.ts";
import type { TableReader, TableView } from "./table.ts";

/** A right record matches from `beforeMs` before the left record until `afterMs` after it. */
export type JoinWindow = {
  readonly beforeMs: number;
  readonly afterMs: number;
  readonly graceMs: number;
};

export type Joiner<K, L, R, V> = (left: L, right: R, key: K) => V;

/** Stores one side's records for the other side to look up. */
export class JoinWindowing<K, V> implements Processor<K, V, K, V> {
  readonly #definition: StoreDefinition<JoinStore<K, V>>;
  readonly #isOuter: boolean;
  #context!: OperatorContext<K, V>;
  #store!: JoinStore<K, V>;

  /**
   * With `isOuter`, stores each record before forwarding it, because the join may remove it
   * immediately.
   */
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
  /** Undefined for inner joins. */
  readonly unmatched: StoreDefinition<UnmatchedStore<K, unknown, unknown>> | undefined;
  /** Whether this side's unmatched records are emitted. */
  readonly isOuter: boolean;
};

export class StreamJoin<K, V> implements Processor<K, unknown, K, V> {
  readonly #options: StreamJoinSide<K, V>;
  /** The window as seen from a record of this side. */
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
    // Kafka Streams ignores the grace period here, and so emits a record as unmatched while a match
    // can still arrive.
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

  /** Emits the unmatched records of both sides whose windows have closed. */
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

/**
 * Joins a stream with itself using one store instead of two. The output and its order are the same.
 */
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

  /** The record is added to the store after this call. */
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
    // Act as if the record were already stored, as the last one at its timestamp, unless it has
    // expired.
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

// ------------------------------------------------------------ stream-table joins

type StreamTableJoining<K, V, KT, VT, VOut> = {
  readonly table: TableView<KT, VT>;
  /** Returns the key to look up, or `null` for none. */
  readonly keyOf: (record: StreamRecord<K, V>) => KT | null;
  readonly join: (value: V, row: VT | null, key: K) => VOut;
  /** Whether records without a row are emitted. */
  readonly isLeft: boolean;
  /** Buffer in which records wait `graceMs` for late table updates. */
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

  /** Buffers the record, then joins all records whose grace period is over. */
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
