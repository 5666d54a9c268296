// Transfers money between partitions, one transfer per transaction. Some transactions abort, and
// some are left open for the coordinator. A process is sometimes replaced and keeps running as a
// zombie.

import type { Ledger, Transaction } from "./ledger.ts";
import { LateRequests } from "./late-requests.ts";
import type { TransactionDraw } from "./config.ts";
import { MONEY_TOPIC } from "./topics.ts";
import type { TransactionalClient } from "./client.ts";
import type { RequestResult } from "./producer.ts";
import { TransactionalProducer } from "./producer.ts";

const RESTART_MS = 100;
const AMOUNT_MAX = 100;

export class TransferClient {
  /** Stops new transactions from starting. */
  quiet = false;
  readonly late: LateRequests;
  readonly client: TransactionalClient;
  readonly draw: TransactionDraw;
  readonly ledger: Ledger;
  readonly transactionalId: string;
  private readonly processes: TransferProcess[] = [];
  private readonly working = new Set<TransferProcess>();

  constructor(
    client: TransactionalClient,
    ledger: Ledger,
    draw: TransactionDraw,
    transactionalId: string,
  ) {
    this.client = client;
    this.ledger = ledger;
    this.draw = draw;
    this.transactionalId = transactionalId;
    this.late = new LateRequests(client.prng.stream("late"), draw.latePerMille);
    client.cluster.refresh([MONEY_TOPIC], () => this.replace());
    if (draw.zombieMs > 0) this.sometimes(draw.zombieMs, () => this.replace());
  }

  /** Number of processes that are waiting for a response. */
  get underWay(): number {
    return this.working.size;
  }

  private sometimes(meanMs: number, run: () => void): void {
    this.client.after(meanMs * (0.1 + 1.8 * this.client.prng.float()), () => {
      if (this.quiet) return;
      run();
      this.sometimes(meanMs, run);
    });
  }

  /** Starts a new process without stopping the previous one. */
  private replace(): void {
    const process = new TransferProcess(this);
    this.processes.push(process);
    process.begin("fresh");
  }

  isNewest(process: TransferProcess): boolean {
    return this.processes.at(-1) === process;
  }

  /**
   * Called when `taker` gets a new epoch. Every process that had an epoch before the request is now
   * fenced.
   */
  took(taker: TransferProcess, askedAtMs: number): void {
    for (const each of this.processes) if (each !== taker) each.outAfter(askedAtMs);
  }

  works(process: TransferProcess, isWorking: boolean): void {
    if (isWorking) this.working.add(process);
    else this.working.delete(process);
  }
}

class TransferProcess {
  private readonly owner: TransferClient;
  private readonly producer: TransactionalProducer;
  /** Time when the process got its epoch. */
  private sinceMs = Infinity;
  /** Time from which the process is known to be fenced. */
  private outAtMs = Infinity;

  constructor(owner: TransferClient) {
    this.owner = owner;
    const { draw, transactionalId, client, late } = owner;
    const { timeoutMs, protocol, attemptsMax } = draw;
    const settings = { transactionalId, timeoutMs, protocol, attemptsMax };
    this.producer = new TransactionalProducer(client, settings, late);
  }

  begin(how: "fresh" | "renewed"): void {
    const { owner } = this;
    if (owner.quiet) return;
    const askedAtMs = owner.client.nowMs();
    this.sinceMs = Infinity;
    this.outAtMs = Infinity;
    owner.works(this, true);
    this.producer.begin(how, (isDone) => {
      owner.works(this, false);
      if (isDone) {
        this.sinceMs = owner.client.nowMs();
        owner.took(this, askedAtMs);
        this.pause();
      } else if (owner.isNewest(this)) owner.client.after(RESTART_MS, () => this.begin("fresh"));
    });
  }

  private pause(): void {
    const { client, draw } = this.owner;
    client.after(draw.pauseMs * 2 * client.prng.float(), () => this.transfer());
  }

  private transfer(): void {
    const { owner, producer } = this;
    const { client, draw, ledger, transactionalId } = owner;
    if (owner.quiet) return;
    const { prng } = client;
    const transaction = ledger.begin(transactionalId);
    const places = prng
      .shuffle(Array.from({ length: draw.partitions }, (_, index) => index))
      .slice(0, prng.between(1, draw.partitions));
    let missing = places.length;
    let areWritten = true;
    owner.works(this, true);
    const written = (result: RequestResult): void => {
      areWritten &&= result === "done";
      missing -= 1;
      if (missing === 0) this.decide(transaction, areWritten);
    };
    let left = 0;
    places.forEach((index, at) => {
      const amount = at === places.length - 1 ? -left : prng.between(-AMOUNT_MAX, AMOUNT_MAX);
      left += amount;
      const half = Math.trunc(amount / 2);
      const texts = [half, amount - half].map((part) => {
        return transaction.write(MONEY_TOPIC, index, part);
      });
      producer.write(MONEY_TOPIC, index, texts, written);
    });
  }

  private decide(transaction: Transaction, areWritten: boolean): void {
    const { client, draw } = this.owner;
    const { prng } = client;
    if (prng.below(1_000) < draw.abandonPerMille) return this.next(false);
    const isCommit = areWritten && prng.below(1_000) >= draw.abortPerMille;
    if (isCommit) transaction.commitRequested(client.nowMs());
    this.producer.end(isCommit, (result) => {
      if (result === "done") transaction.settle(isCommit ? "committed" : "aborted");
      else if (result === "refused" && isCommit) transaction.settle("aborted");
      this.checkFenced(transaction, isCommit && result === "done");
      this.next(result === "done");
    });
  }

  private next(isEnded: boolean): void {
    const { owner, producer } = this;
    owner.works(this, false);
    // After an unfinished transaction, the next one needs a new epoch.
    if (isEnded && !producer.mustRenew) this.pause();
    else if (owner.isNewest(this)) this.begin(isEnded ? "renewed" : "fresh");
  }

  private checkFenced({ commitAskedAtMs, id }: Transaction, isCommitted: boolean): void {
    const { client, transactionalId } = this.owner;
    const isZombie = isCommitted && commitAskedAtMs > this.outAtMs;
    client.verdict.hold(!isZombie, "a fenced producer commits nothing", () => {
      return `transaction ${id} of ${transactionalId}`;
    });
  }

  outAfter(askedAtMs: number): void {
    if (this.sinceMs >= askedAtMs) return;
    this.outAtMs = Math.min(this.outAtMs, this.owner.client.nowMs());
  }
}
