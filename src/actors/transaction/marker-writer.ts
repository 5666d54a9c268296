// Tells the partitions of a transaction how it has ended, until all of them know. The decision is durable: what
// fails is tried again, here or by the next coordinator.

import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { Cast, Outbox } from "../../runtime/actor.ts";
import { transactionLinkRef } from "../transaction-link/messages.ts";
import type { PartitionOfTransaction, PartitionsReply, TransactionState } from "./messages.ts";
import { partitionsOf } from "./state.ts";

const FIRST_PAUSE_MS = 10;
const LONGEST_PAUSE_MS = 1_000;
/** A topic that is not known may be so new that this node has not heard of it, or deleted. */
const UNKNOWN_TRIES_MAX = 10;

/** Nothing is to be told there any more: the partition has heard of a later epoch of this producer. */
const settled: ReadonlySet<ErrorCode> = new Set([ErrorCode.NONE, ErrorCode.INVALID_PRODUCER_EPOCH]);

/** Messages that the owning actor receives and passes on to its `MarkerWriter`. */
export type MarkerCasts = {
  marked: Cast<{
    outcome: Outcome<PartitionsReply>;
    context: { readonly partitions: readonly PartitionOfTransaction[] };
  }>;
  /** Time to retry the markers, or the record that completes the transaction. */
  endAgain: Cast<Record<string, never>>;
};

type MarkerOutbox = Pick<Outbox<MarkerCasts>, "ask" | "startTimer" | "workerIndex">;

export class MarkerWriter {
  readonly #out: MarkerOutbox;
  readonly #coordinatorEpoch: number;
  #state: TransactionState | undefined;
  #left: readonly PartitionOfTransaction[] = [];
  #pauseMs = FIRST_PAUSE_MS;
  #tries = 0;

  constructor(out: MarkerOutbox, coordinatorEpoch: number) {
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
  marked({ outcome, context }: MarkerCasts["marked"]["args"]): boolean {
    const { partitions } = context;
    this.#tries += 1;
    const codes = outcome.ok ? outcome.value.errorCodes : [];
    this.#left = partitions.filter((_, at) => !this.#isSettled(codes[at]));
    if (this.#left.length === 0) return true;
    this.scheduleRetry();
    return false;
  }

  #isSettled(errorCode: ErrorCode | undefined): boolean {
    if (errorCode === undefined) return false;
    const isGone = errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    return settled.has(errorCode) || (isGone && this.#tries >= UNKNOWN_TRIES_MAX);
  }

  scheduleRetry(): void {
    this.#out.startTimer("end", this.#pauseMs, "endAgain", {});
    this.#pauseMs = Math.min(this.#pauseMs * 2, LONGEST_PAUSE_MS);
  }

  /** True when all have been told, and only that is still to be written. */
  retry(): boolean {
    if (this.#left.length === 0) return true;
    this.#write();
    return false;
  }
}
