// Writes a transaction's commit or abort marker to all of its partitions. The decision is already
// durable, so failures are retried, here or by the next coordinator.

import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { Cast, Outbox } from "../../runtime/actor.ts";
import { transactionLinkRef } from "../transaction-link/messages.ts";
import type { PartitionOfTransaction, PartitionsReply, TransactionState } from "./messages.ts";
import { partitionsOf } from "./state.ts";

const FIRST_PAUSE_MS = 10;
const LONGEST_PAUSE_MS = 1_000;
/** An unknown topic is either deleted or too new for this node's metadata, so retry a few times. */
const UNKNOWN_TRIES_MAX = 10;

/** Final results. With INVALID_PRODUCER_EPOCH, the partition has already seen a later epoch. */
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
    // No markers are needed. Complete in a separate turn, as if a reply had arrived.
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

  /** Returns true once all partitions have their marker. */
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

  /**
   * Resends the missing markers. Returns true if only the final record is left to write.
   */
  retry(): boolean {
    if (this.#left.length === 0) return true;
    this.#write();
    return false;
  }
}
