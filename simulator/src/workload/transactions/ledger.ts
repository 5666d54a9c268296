// What clients did in transactions and what they were told: who wrote what, and whether it was committed. The
// checkers (checkers/transactions.ts) hold it against what readers are shown.

/** `unknown`: it was asked to commit, and nobody was told what came of it. */
export type Fate = "open" | "committed" | "aborted" | "unknown";

/** One record; its text says which transaction it is of, the how-manieth there, and what it moves. */
export type Written = {
  readonly topic: string;
  readonly index: number;
  readonly text: string;
};

export class Transaction {
  readonly id: number;
  readonly transactionalId: string;
  readonly written: Written[] = [];
  /** Infinity: nobody has. */
  commitAskedAtMs = Infinity;
  private told: "committed" | "aborted" | undefined;

  constructor(id: number, transactionalId: string) {
    this.id = id;
    this.transactionalId = transactionalId;
  }

  /** A record that moves this much money; `of`: the one that it is a copy of. */
  write(topic: string, index: number, amount: number, of?: string): string {
    const number = this.written.length;
    const text = `${this.id}.${number} ${amount}${of === undefined ? "" : ` of ${of}`}`;
    this.written.push({ topic, index, text });
    return text;
  }

  settle(fate: "committed" | "aborted"): void {
    this.told = fate;
  }

  /** What nobody has asked to commit is never committed, whatever becomes of its client. */
  get fate(): Fate {
    if (this.told !== undefined) return this.told;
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

export type Text = {
  readonly transaction: number;
  readonly amount: number;
  /** What it is a copy of. */
  readonly of: string | undefined;
};

const form = /^(\d+)\.\d+ (-?\d+)(?: of (.*))?$/;

export function readText(text: string): Text | undefined {
  const match = form.exec(text);
  if (match === null) return undefined;
  return { transaction: Number(match[1]), amount: Number(match[2]), of: match[3] };
}
