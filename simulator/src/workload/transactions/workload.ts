// A world's transactional workload: its clients, their ledger, and the final checks on their
// results.

import {
  UpdateFeaturesRequest,
  UpdateFeaturesResponse,
} from "../../../../protocol/src/kafka/messages/57-update-features.ts";
import { TRANSACTION_VERSION } from "../../../../src/metadata/features.ts";
import {
  checkAgreement,
  checkCopies,
  checkMoney,
  checkTransactions,
} from "../../checkers/transactions.ts";
import type { Verdict } from "../../core/verdict.ts";
import { Copier } from "./copier.ts";
import { Ledger } from "./ledger.ts";
import type { TransactionDraw } from "./config.ts";
import { COPIES_TOPIC, MONEY_TOPIC, transactionPartitions } from "./topics.ts";
import type { TransactionalClient } from "./client.ts";
import { TransferClient } from "./transfers.ts";
import { TransactionWatcher } from "./watcher.ts";

const MAX_WAIT_MS = 300;

type TransactionJob = (client: TransactionalClient) => {
  quiet: boolean;
  readonly underWay: number;
};

export class TransactionWork {
  readonly ledger = new Ledger();
  readonly draw: TransactionDraw;
  readonly transactionalIds: string[] = [];
  private readonly copiers = new Map<string, Copier>();
  private readonly readers: TransactionWatcher[] = [];

  constructor(draw: TransactionDraw) {
    this.draw = draw;
  }

  /** Returns one job per client. If the client dies, a new one runs the same job. */
  jobs(): TransactionJob[] {
    const { draw, ledger } = this;
    const moving = Array.from({ length: draw.movers }, (_, at): TransactionJob => {
      const transactionalId = this.newId(`mover-${at}`);
      return (client) => new TransferClient(client, ledger, draw, transactionalId);
    });
    const copying = Array.from({ length: draw.copiers }, (_, at): TransactionJob => {
      const transactionalId = this.newId(`copier-${at}`);
      const all = Array.from({ length: draw.partitions }, (_unused, index) => index);
      const partitions = all.filter((index) => index % draw.copiers === at);
      return (client) => {
        const copier = new Copier(client, ledger, draw, { transactionalId, partitions });
        this.copiers.set(transactionalId, copier);
        return copier;
      };
    });
    const reading: TransactionJob = (client) => {
      this.newReader(client);
      return { quiet: false, underWay: 0 };
    };
    const changing: TransactionJob = (client) => new VersionChanger(client, draw.versionMs);
    return [...moving, ...copying, reading, ...(draw.versionMs > 0 ? [changing] : [])];
  }

  newReader(client: TransactionalClient): TransactionWatcher {
    const reader = new TransactionWatcher(
      client,
      this.ledger,
      transactionPartitions(this.draw),
      MAX_WAIT_MS,
    );
    this.readers.push(reader);
    return reader;
  }

  private newId(transactionalId: string): string {
    this.transactionalIds.push(transactionalId);
    return transactionalId;
  }

  /** Describes each copier's progress. */
  get copied(): string {
    return [...this.copiers.values()]
      .map(({ positions, settings }) => `${settings.transactionalId} ${[...positions].join(" ")}`)
      .join(", ");
  }

  /** True if every record that this reader saw has been copied. */
  isCopied({ shown }: TransactionWatcher): boolean {
    const ends = shown.filter(({ topic }) => topic === MONEY_TOPIC);
    const copied = new Map([...this.copiers.values()].flatMap(({ positions }) => [...positions]));
    return this.copiers.size === 0 || ends.every(({ to, index }) => copied.get(index) === to);
  }

  /** Stops the copiers from starting new transactions. */
  end(): void {
    for (const copier of this.copiers.values()) copier.isOver = true;
  }

  /** True if no copier is waiting for a coordinator. */
  get isAtRest(): boolean {
    return [...this.copiers.values()].every(({ underWay }) => underWay === 0);
  }

  /** The reader must have read every partition to its end. */
  check(verdict: Verdict, { shown }: TransactionWatcher): void {
    checkTransactions(verdict, this.ledger.transactions, shown);
    checkMoney(verdict, MONEY_TOPIC, shown);
    if (this.copiers.size > 0) {
      checkMoney(verdict, COPIES_TOPIC, shown);
      checkCopies(verdict, { from: MONEY_TOPIC, to: COPIES_TOPIC }, shown);
    }
    for (const reader of this.readers) {
      for (const each of reader.shown) checkAgreement(verdict, each, shown);
    }
  }

  /** Counts of transactions by outcome, for the report. */
  get summary(): string {
    const fates = (["committed", "aborted", "open", "unknown"] as const).map((fate) => {
      return `${this.ledger.count(fate)} ${fate}`;
    });
    return fates.join(", ");
  }
}

// Raises and lowers `transaction.version` while other clients run transactions.

const api = { request: UpdateFeaturesRequest, response: UpdateFeaturesResponse };
const UPGRADE = 1;
const SAFE_DOWNGRADE = 2;

class VersionChanger {
  quiet = false;
  /** The world doesn't wait for its requests. */
  readonly underWay = 0;
  private readonly client: TransactionalClient;
  private readonly meanMs: number;

  constructor(client: TransactionalClient, meanMs: number) {
    this.client = client;
    this.meanMs = meanMs;
    this.later();
  }

  private later(): void {
    const { prng } = this.client;
    this.client.after(this.meanMs * (0.1 + 1.8 * prng.float()), () => {
      if (!this.quiet) this.change(prng.pick([0, 1, 2]));
    });
  }

  /**
   * Only the controller knows the current level, so try both an upgrade and a downgrade. One of
   * them is rejected.
   */
  private change(maxVersionLevel: number): void {
    const ask = (upgradeType: number, done: () => void): void => {
      const featureUpdates = [{ feature: TRANSACTION_VERSION, maxVersionLevel, upgradeType }];
      this.client.cluster.callAny(api, { featureUpdates }, done);
    };
    ask(UPGRADE, () => ask(SAFE_DOWNGRADE, () => this.later()));
  }
}
