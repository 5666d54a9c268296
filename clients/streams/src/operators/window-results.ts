// What the aggregations of all kinds of windows have in common: their own stream time, when a window is closed, and where
// results go, at once or when their window closes.

import type { OperatorContext, Updates } from "../operator-context.ts";
import type { Change, StreamRecord } from "../record.ts";
import type { TimedValue } from "../state/key-value-store.ts";
import type { StoreDefinition } from "../state/store-definition.ts";
import type { WindowStore } from "../state/window-store.ts";
import type { Windowed } from "../windowed.ts";
import { keepClosedTime } from "./closed-time.ts";
import type { ClosesAt } from "./final-results.ts";
import { FinalResults } from "./final-results.ts";
import type { LateRecord } from "./late-records.ts";
import { tellOfLate } from "./late-records.ts";

/** The aggregate after this record; `before` is undefined for the first of a window. `null` deletes it. */
export type Next<K, V, A> = (before: A | undefined, record: StreamRecord<K, V>) => A | null;

/** `update`: each result. `close`: the last one of each window, once no record can change it any more. */
export type Emit = "update" | "close";

export type WindowTable<K, A> = {
  readonly store: StoreDefinition<WindowStore<K, A>>;
  /** The stream time from which on a window takes no more records. */
  readonly closesAt: ClosesAt;
  readonly emit: Emit;
  /** For how long after its end a window takes records. */
  readonly graceMs: number;
  /** For how long after its time the store has a window. */
  readonly retentionMs: number;
  /** A session's result has the time of its end, others that of the latest record. */
  readonly isSession: boolean;
  /** The record is one of the operator's. */
  onLate?(late: LateRecord): void;
};

export class WindowResults<K, A> {
  readonly store: WindowStore<K, A>;
  readonly #context: OperatorContext<Windowed<K>, Change<A>>;
  readonly #table: WindowTable<K, A>;
  readonly #updates: Updates<Windowed<K>, A>;
  readonly #final: FinalResults<K, A> | undefined;
  #streamTimeMs: number;
  /** The last time that no record has brought. */
  #passedMs: number | undefined;

  constructor(context: OperatorContext<Windowed<K>, Change<A>>, table: WindowTable<K, A>) {
    this.#context = context;
    this.store = context.store(table.store);
    this.#table = table;
    this.#updates = context.updates(table.emit === "update", table.store);
    if (table.emit === "close") this.#final = new FinalResults(context, this.store, table);
    const closedMs =
      this.#final?.lookedMs ?? keepClosedTime(context, table, () => this.#passedMs) ?? -1;
    if (closedMs >= 0) this.#passedMs = closedMs;
    this.#streamTimeMs = Math.max(this.store.recordTimeMs, closedMs);
    context.waitForTime({
      dueMs: () => this.#final?.dueMs ?? Infinity,
      pass: (streamTimeMs) => {
        this.#passedMs = streamTimeMs;
        this.#advance(streamTimeMs, [], true);
      },
    });
  }

  /** Before a record changes anything: what it closes is sent while the store still has it. */
  advance({ timestamp, headers }: StreamRecord): void {
    this.#advance(timestamp, headers);
  }

  #advance(timestamp: number, headers: StreamRecord["headers"], isNow?: boolean): void {
    if (timestamp > this.#streamTimeMs) this.#streamTimeMs = timestamp;
    if (this.#final?.look(this.#streamTimeMs, isNow) !== true) return;
    for (const { key, value, timestamp: own } of this.#final.closed()) {
      this.#send(key, { newValue: value, oldValue: null }, own, headers);
    }
  }

  /** If not, the record is late for it, and counted as dropped. */
  isOpen(window: LateRecord["window"], record: StreamRecord): boolean {
    const lateMs = this.#streamTimeMs - this.#table.closesAt(window);
    if (lateMs < 0) return true;
    this.#context.drop("it is late: its window is closed");
    if (this.#table.onLate !== undefined) {
      tellOfLate(this.#context, { record, window, lateMs }, (late) => this.#table.onLate?.(late));
    }
    return false;
  }

  set(
    key: Windowed<K>,
    before: TimedValue<A> | undefined,
    value: A | null,
    { timestamp, headers }: Pick<StreamRecord, "timestamp" | "headers">,
  ): void {
    this.store.put(key, value, timestamp);
    if (this.#final === undefined) {
      this.#send(key, { newValue: value, oldValue: before?.value ?? null }, timestamp, headers);
    } else if (before === undefined && value !== null) {
      this.#final.add(key);
    }
  }

  #send(
    key: Windowed<K>,
    value: Change<A>,
    latestMs: number,
    headers: StreamRecord["headers"],
  ): void {
    const timestamp = this.#table.isSession ? key.end : latestMs;
    this.#updates.forward({ key, value, timestamp, headers });
  }
}
