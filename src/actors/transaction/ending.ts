// Tells the partitions of a transaction how it has ended, until all of them know. The decision is durable: what
// fails is tried again, here or by the next coordinator.

import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { Outbox } from "../../runtime/actor.ts";
import { transactionLinkRef } from "../transaction-link/messages.ts";
import type { Args, TransactionSelf } from "./events.ts";
import type { PartitionOfTransaction, TransactionState } from "./messages.ts";
import { partitionsOf } from "./state.ts";

const FIRST_PAUSE_MS = 10;
const LONGEST_PAUSE_MS = 1_000;
/** A topic that is not known may be so new that this node has not heard of it, or deleted. */
const UNKNOWN_TRIES_MAX = 10;

/** Nothing is to be told there any more: the partition has heard of a later epoch of this producer. */
const settled: ReadonlySet<ErrorCode> = new Set([ErrorCode.NONE, ErrorCode.INVALID_PRODUCER_EPOCH]);

export class Ending {
  readonly #out: Pick<Outbox<TransactionSelf>, "ask" | "startTimer" | "workerIndex">;
  readonly #coordinatorEpoch: number;
  #state: TransactionState | undefined;
  #left: readonly PartitionOfTransaction[] = [];
  #pauseMs = FIRST_PAUSE_MS;
  #tries = 0;

  constructor(
    out: Pick<Outbox<TransactionSelf>, "ask" | "startTimer" | "workerIndex">,
    coordinatorEpoch: number,
  ) {
    this.#out = out;
    this.#coordinatorEpoch = coordinatorEpoch;
  }

  begin(state: TransactionState): void {
    this.#state = state;
    this.#left = partitionsOf(state);
    this.#pauseMs = FIRST_PAUSE_MS;
    this.#tries = 0;
    if (this.#left.length > 0) this.#write();
    // In a turn of its own, as if there had been an answer.
    else this.#out.startTimer("end", 0, "endAgain", {});
  }

  #write(): void {
    const { producerId, producerEpoch, status, transactionVersion } = this.#state!;
    const marker = {
      producerId,
      producerEpoch,
      coordinatorEpoch: this.#coordinatorEpoch,
      isCommit: status === "PrepareCommit",
      transactionVersion,
    };
    const partitions = this.#left;
    const options = { timeoutMs: Infinity, context: { partitions }, into: "marked" as const };
    const link = transactionLinkRef(this.#out.workerIndex);
    this.#out.ask(link, "writeMarkers", { marker, partitions }, options);
  }

  /** True when all have been told. */
  marked({ outcome, context }: Args<"marked">): boolean {
    const { partitions } = context;
    this.#tries += 1;
    const codes = outcome.ok ? outcome.value.errorCodes : [];
    this.#left = partitions.filter((_, at) => !this.#isSettled(codes[at]));
    if (this.#left.length === 0) return true;
    this.tryAgain();
    return false;
  }

  #isSettled(errorCode: ErrorCode | undefined): boolean {
    if (errorCode === undefined) return false;
    const isGone = errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    return settled.has(errorCode) || (isGone && this.#tries >= UNKNOWN_TRIES_MAX);
  }

  tryAgain(): void {
    this.#out.startTimer("end", this.#pauseMs, "endAgain", {});
    this.#pauseMs = Math.min(this.#pauseMs * 2, LONGEST_PAUSE_MS);
  }

  /** True when all have been told, and only that is still to be written. */
  again(): boolean {
    if (this.#left.length === 0) return true;
    this.#write();
    return false;
  }
}
