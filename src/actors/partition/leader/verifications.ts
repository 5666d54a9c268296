// What a leader knows of producers whose transactions it is not part of yet (`VerificationStateEntry` of Kafka,
// KIP-890). Before the first batch of a transaction is appended, the transaction's coordinator has said that the
// partition is part of it. From then on the log itself tells: the transaction is open.
//
// The word of the coordinator is void when a marker has come since, for that may have ended the very transaction. It
// is kept as an object of its own, which batches carry with them through the write queue: a later yes does not
// make an earlier batch right.

import type { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { TransactionMarker } from "../../transaction-link/messages.ts";

/** Producers that nobody has heard of the end of: the oldest are forgotten, and ask again. */
const PRODUCERS_MAX = 10_000;

export class Verification {
  readonly producerId: number;
  readonly producerEpoch: number;
  /** The client knows that each transaction has an epoch of its own. */
  readonly hasOwnEpoch: boolean;
  /** The least that was to be appended: what comes after it in vain must not be taken for the first. */
  lowestSequence = Infinity;
  /** The coordinator has said yes, and nothing has happened since. */
  isGood = false;
  /** A marker has come while the coordinator was asked. */
  isVoid = false;
  /** Who waits for its word, in the order of arrival; undefined: it has not been asked. */
  waiting: Waiting[] | undefined;

  constructor(producerId: number, producerEpoch: number, hasOwnEpoch: boolean) {
    this.producerId = producerId;
    this.producerEpoch = producerEpoch;
    this.hasOwnEpoch = hasOwnEpoch;
  }
}

/** A batch that is let in, or hears why it is not. */
export type Waiting = {
  /** `verification`: by whose word; without one the transaction is open already. */
  readonly enter: (verification?: Verification) => void;
  readonly refuse: (errorCode: ErrorCode, message: string | null) => void;
};

export class Verifications {
  /** Nearly always one each: of its latest epoch. */
  readonly #byProducer = new Map<number, readonly Verification[]>();
  #waiting = 0;

  /** Batches that wait for a coordinator. */
  get waiting(): number {
    return this.#waiting;
  }

  of(producerId: number, producerEpoch: number, hasOwnEpoch: boolean): Verification {
    const all = this.#byProducer.get(producerId) ?? [];
    const known = all.find((verification) => verification.producerEpoch === producerEpoch);
    if (known !== undefined) return known;
    const verification = new Verification(producerId, producerEpoch, hasOwnEpoch);
    // Who has not asked and will not, for its producer has gone on, is forgotten.
    const asking = all.filter(({ waiting }) => waiting !== undefined);
    this.#byProducer.set(producerId, [...asking, verification]);
    if (this.#byProducer.size > PRODUCERS_MAX) this.#forgetOldest();
    return verification;
  }

  wait(verification: Verification, waiting: Waiting): void {
    (verification.waiting ??= []).push(waiting);
    this.#waiting += 1;
  }

  /** Whoever waits for the coordinator's word, which has come. */
  take(verification: Verification): readonly Waiting[] {
    const { waiting = [] } = verification;
    verification.waiting = undefined;
    this.#waiting -= waiting.length;
    return waiting;
  }

  /** Its word does not count any more: the transaction is in the log and speaks for itself, or is over. */
  end(verification: Verification): void {
    verification.isGood = false;
    const { producerId } = verification;
    const others = (this.#byProducer.get(producerId) ?? []).filter((one) => one !== verification);
    if (others.length === 0) this.#byProducer.delete(producerId);
    else this.#byProducer.set(producerId, others);
  }

  /**
   * A marker is about to be written. Where each transaction has an epoch of its own, one of the epoch that is asked
   * about has ended the transaction before.
   */
  ended({ producerId, producerEpoch, transactionVersion }: TransactionMarker): void {
    for (const verification of this.#byProducer.get(producerId) ?? []) {
      if (transactionVersion >= 2 && producerEpoch <= verification.producerEpoch) continue;
      verification.isGood = false;
      if (verification.waiting === undefined) this.end(verification);
      else verification.isVoid = true;
    }
  }

  /** The partition does not lead any more. */
  refuseAll(errorCode: ErrorCode): void {
    const all = [...this.#byProducer.values()].flat();
    this.#byProducer.clear();
    for (const verification of all) {
      verification.isGood = false;
      for (const { refuse } of this.take(verification)) refuse(errorCode, null);
    }
  }

  #forgetOldest(): void {
    for (const [producerId, all] of this.#byProducer) {
      if (all.some(({ waiting }) => waiting !== undefined)) continue;
      this.#byProducer.delete(producerId);
      return;
    }
  }
}
