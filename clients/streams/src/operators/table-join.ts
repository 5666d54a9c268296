// One side of a join of two tables: each of its updates looks up the other side's row of the same key. The other side has
// such an operator, too.

import type { OperatorContext } from "../operator-context.ts";
import type { Processor } from "../processor.ts";
import type { Change, StreamRecord } from "../record.ts";
import type { TableReader, TableView } from "./table-view.ts";

export type TableJoinOptions<K, V, V2, VOut> = {
  readonly other: TableView<K, V2>;
  /** `null`: there is no joined row. */
  readonly join: (own: V | null, other: V2 | null, key: K) => VOut | null;
  /** Without a row on the other side there is nothing to say. */
  readonly needsOther: boolean;
  readonly tellsOldValues: () => boolean;
};

export class TableJoin<K, V, V2, VOut> implements Processor<K, Change<V>, K, Change<VOut>> {
  readonly #options: TableJoinOptions<K, V, V2, VOut>;
  readonly #tellsOldValues: boolean;
  #context!: OperatorContext<K, Change<VOut>>;
  #other!: TableReader<K, V2>;

  constructor(options: TableJoinOptions<K, V, V2, VOut>) {
    this.#options = options;
    this.#tellsOldValues = options.tellsOldValues();
  }

  init(context: OperatorContext<K, Change<VOut>>): void {
    this.#context = context;
    this.#other = this.#options.other.open(context);
  }

  process({ key, value: change, timestamp, headers }: StreamRecord<K, Change<V>>): void {
    if (change.isOutOfOrder) return this.#context.drop("the table has a later value of its key");
    const { join, needsOther } = this.#options;
    // Not what the other side has by now: updates that wait in its cache come later, and need to know what they change.
    const row = this.#other.told(key);
    const other = row === undefined ? null : row.value;
    if (other === null && (needsOther || (change.newValue === null && change.oldValue === null))) {
      return;
    }
    const newValue = join(change.newValue, other, key);
    const oldValue = this.#tellsOldValues ? join(change.oldValue, other, key) : null;
    const latestMs = row === undefined ? timestamp : Math.max(timestamp, row.timestamp);
    this.#context.forward({ key, value: { newValue, oldValue }, timestamp: latestMs, headers });
  }
}
