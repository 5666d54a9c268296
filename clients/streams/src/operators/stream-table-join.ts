// Gives each record of a stream the row that a table has for it.

import type { OperatorContext, Processor, StreamRecord } from "../processor.ts";
import type { RecordBuffer } from "../state/buffer-stores.ts";
import type { StoreDefinition } from "../state/store-definition.ts";
import type { TableReader, TableView } from "./table-view.ts";

export type StreamTableJoining<K, V, KT, VT, VOut> = {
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
