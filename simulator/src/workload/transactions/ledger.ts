// Records each transaction's writes and outcome. checkers/transactions.ts compares them with the
// records that readers see.

/** `unknown`: a commit was requested, but no result arrived. */
export type Fate = "open" | "committed" | "aborted" | "unknown";

/** A written record. Its text holds the transaction id, the record's index and the amount. */
export type WrittenRecord = {
  readonly topic: string;
  readonly index: number;
  readonly text: string;
};

export class Transaction {
  readonly id: number;
  readonly transactionalId: string;
  readonly written: WrittenRecord[] = [];
  /** Infinity if no commit was requested. */
  commitAskedAtMs = Infinity;
  private outcome: "committed" | "aborted" | undefined;

  constructor(id: number, transactionalId: string) {
    this.id = id;
    this.transactionalId = transactionalId;
  }

  /**
   * Adds a record that transfers `amount`, and returns its text. `of` is the original's text if
   * this is a copy.
   */
  write(topic: string, index: number, amount: number, of?: string): string {
    const number = this.written.length;
    const text = `${this.id}.${number} ${amount}${of === undefined ? "" : ` of ${of}`}`;
    this.written.push({ topic, index, text });
    return text;
  }

  commitRequested(atMs: number): void {
    this.commitAskedAtMs = atMs;
  }

  settle(fate: "committed" | "aborted"): void {
    this.outcome = fate;
  }

  /**
   * A transaction stays `open` until a commit is requested. Without that request it can never
   * commit.
   */
  get fate(): Fate {
    if (this.outcome !== undefined) return this.outcome;
    return this.commitAskedAtMs === Infinity ? "open" : "unknown";
  }
}

export class Ledger {
  readonly transactions: Transaction[] = [];

  begin(transactionalId: string): Transaction {
    const transaction = new Transaction(this.transactions.length, transactionalId);
    this.transactions.push(transaction);
    return transaction;
  }

  count(fate: Fate): number {
    return this.transactions.filter((each) => each.fate === fate).length;
  }
}

export type ParsedRecord = {
  readonly transaction: number;
  readonly amount: number;
  /** Text of the original, if this record is a copy. */
  readonly of: string | undefined;
};

const form = /^(\d+)\.\d+ (-?\d+)(?: of (.*))?$/;

export function readText(text: string): ParsedRecord | undefined {
  const match = form.exec(text);
  if (match === null) return undefined;
  return { transaction: Number(match[1]), amount: Number(match[2]), of: match[3] };
}
