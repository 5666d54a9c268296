// Writes a coordinator's records to its partition. One batch is in flight at a time, and entries
// that arrive in the meantime form the next one. Callbacks run in order, once the batch is durable
// or has been rejected.
//
// An `alone` entry gets its own batch. Its records are built after all earlier entries have
// settled, so it sees their effects, and later entries wait for it.

import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import { BatchBuilder } from "../../../protocol/src/kafka/record-batch.ts";
import { DraftError } from "../../../protocol/src/kafka/wire.ts";
import { unpooled } from "../../base/lease.ts";
import type { ActorRef, Cast, Environment, Outbox } from "../../runtime/actor.ts";
import type { PartitionProtocol, ProduceReply } from "../partition/messages.ts";
import type { CoordinatorRecord } from "./records.ts";
import { tooLargeFor } from "./records.ts";

/** Below any reasonable `max.message.bytes`. A single entry may be larger. */
const BATCH_BYTES_MAX = 512 * 1024;
/** Limits the queue when the disk is stuck. Further entries get a retriable error. */
const ENTRIES_MAX = 10_000;
/** Rate limit for the log line, because clients keep retrying an oversized record. */
const LOG_TOO_LARGE_EVERY_MS = 60_000;
/** Base offset for entries that weren't written. */
const NO_OFFSET = -1;
/** The latest version. It doesn't matter which, since these batches are uncompressed. */
export const PRODUCE_VERSION = 13;

/**
 * Clients that were just answered usually send again right away. When syncs are slow, lingering
 * briefly lets one sync serve all of them. Otherwise every other sync would serve only the first to
 * arrive.
 */
const LINGER_SHARE = 0.25;
const LINGER_MS_MAX = 2;

/** Receives the result of a write, and the base offset of its batch. */
export type Settle = (errorCode: ErrorCode, baseOffset: number) => void;

type Entry = {
  readonly alone: boolean;
  readonly make: () => readonly CoordinatorRecord[];
  readonly settle: Settle;
};

/** Part of the owning actor's protocol. The actor passes these to its journal. */
export type JournalCasts = {
  appended: Cast<{ outcome: Outcome<ProduceReply>; context: null }>;
  /** The linger time is over. */
  journalDue: Cast<Record<string, never>>;
};

/** Identifies the writer in log messages. */
type Writer = { readonly topic: string; readonly groupId?: string };

export type JournalOutbox = Pick<Outbox<JournalCasts>, "log"> & {
  ask(
    to: ActorRef<PartitionProtocol>,
    kind: "produce",
    args: PartitionProtocol["produce"]["args"],
    options: { timeoutMs: number; context: null; into: "appended" },
  ): void;
  startTimer(name: "journal", delayMs: number, kind: "journalDue", args: object): void;
  stopTimer(name: "journal"): void;
};

export class Journal {
  readonly #out: JournalOutbox;
  readonly #environment: Environment;
  readonly #partition: ActorRef<PartitionProtocol>;
  readonly #writer: Writer;
  #waiting: Entry[] = [];
  #inFlight: readonly Entry[] = [];
  #sentAtMs = 0;
  #sentBytes = 0;
  #loggedAtMs = -Infinity;
  /** Number of entries that the next batch lingers for. If 0, it's sent with the first one. */
  #lingerForEntries = 0;
  /** Maximum entries per batch. */
  #entriesAtOnce = Infinity;

  constructor(
    out: JournalOutbox,
    environment: Environment,
    partition: ActorRef<PartitionProtocol>,
    writer: Writer,
  ) {
    this.#out = out;
    this.#writer = writer;
    this.#environment = environment;
    this.#partition = partition;
  }

  get isIdle(): boolean {
    return this.#inFlight.length === 0 && this.#waiting.length === 0;
  }

  /** Queues at least one record. */
  append(records: readonly CoordinatorRecord[], settle: Settle): void {
    this.#enter({ alone: false, make: () => records, settle });
  }

  /**
   * Calls `make` when the batch is built. If it returns no records, the entry still settles in
   * order.
   */
  appendLate(make: () => readonly CoordinatorRecord[], settle: Settle): void {
    this.#enter({ alone: false, make, settle });
  }

  /** Writes a separate batch. If `make` returns no records, the entry settles without an error. */
  appendAlone(make: () => readonly CoordinatorRecord[], settle: Settle): void {
    this.#enter({ alone: true, make, settle });
  }

  #enter(entry: Entry): void {
    if (this.#waiting.length >= ENTRIES_MAX) {
      return entry.settle(ErrorCode.COORDINATOR_NOT_AVAILABLE, NO_OFFSET);
    }
    this.#waiting.push(entry);
    this.#sendNext();
  }

  /** Handles the partition's reply. */
  appended(outcome: Outcome<ProduceReply>): void {
    const settled = this.#inFlight;
    const errorCode = errorOfAppend(outcome);
    if (errorCode === ErrorCode.MESSAGE_TOO_LARGE && settled.length > 1) {
      // A single entry may be the oversized one. Halve the batch to find it, so that the others
      // succeed.
      this.#entriesAtOnce = Math.ceil(settled.length / 2);
      this.#waiting.unshift(...settled);
      this.#inFlight = [];
      return this.#sendNext();
    }
    if (errorCode === ErrorCode.MESSAGE_TOO_LARGE) this.#logTooLarge();
    this.#entriesAtOnce = Infinity;
    // The batch stays in flight during the callbacks, so their appends queue behind earlier
    // entries.
    const baseOffset = outcome.ok ? outcome.value.baseOffset : NO_OFFSET;
    for (const { settle } of settled) settle(errorCode, baseOffset);
    this.#inFlight = [];
    this.#sendAfterLinger(settled.length);
  }

  #logTooLarge(): void {
    const nowMs = this.#environment.monotonicMs();
    if (nowMs - this.#loggedAtMs < LOG_TOO_LARGE_EVERY_MS) return;
    this.#loggedAtMs = nowMs;
    const { topic, ...fields } = this.#writer;
    const event = `cannot write to ${topic}: ${tooLargeFor(topic)}`;
    this.#out.log("error", event, { ...fields, sizeBytes: this.#sentBytes });
  }

  #sendAfterLinger(justSettled: number): void {
    const tookMs = this.#environment.monotonicMs() - this.#sentAtMs;
    const lingerMs = Math.min(Math.floor(tookMs * LINGER_SHARE), LINGER_MS_MAX);
    if (justSettled > 1 && lingerMs >= 1) {
      this.#lingerForEntries = justSettled + this.#waiting.length;
      this.#out.startTimer("journal", lingerMs, "journalDue", {});
    }
    this.#sendNext();
  }

  /** Stops lingering. */
  due(): void {
    this.#lingerForEntries = 0;
    this.#sendNext();
  }

  #sendNext(): void {
    if (this.#waiting.length < this.#lingerForEntries) return;
    if (this.#lingerForEntries > 0) this.#out.stopTimer("journal");
    this.#lingerForEntries = 0;
    while (this.#inFlight.length === 0 && this.#waiting.length > 0) {
      const [first] = this.#waiting;
      const records = buildRecords(first!);
      if (records !== undefined && records.length > 0) return this.#send(records);
      this.#waiting.shift();
      const errorCode = records === undefined ? ErrorCode.UNKNOWN_SERVER_ERROR : ErrorCode.NONE;
      first!.settle(errorCode, NO_OFFSET);
    }
  }

  #send(firstRecords: readonly CoordinatorRecord[]): void {
    const builder = new BatchBuilder();
    const timestampMs = this.#environment.wallMs();
    const add = (records: readonly CoordinatorRecord[]): void => {
      for (const { key, value } of records) builder.append({ key, value, timestampMs });
    };
    add(firstRecords);
    let count = 1;
    if (!this.#waiting[0]!.alone) {
      const countMax = Math.min(this.#waiting.length, this.#entriesAtOnce);
      for (; count < countMax && builder.sizeBytes < BATCH_BYTES_MAX; count++) {
        const next = this.#waiting[count]!;
        const records = next.alone ? undefined : buildRecords(next);
        // An entry that can't be encoded fails when it reaches the front. Later ones may depend on
        // it.
        if (records === undefined) break;
        add(records);
      }
    }
    this.#inFlight = this.#waiting.slice(0, count);
    this.#waiting = this.#waiting.slice(count);
    this.#sentAtMs = this.#environment.monotonicMs();
    this.#sentBytes = builder.sizeBytes;
    const args = { batch: unpooled(builder.build()), acks: -1, produceVersion: PRODUCE_VERSION };
    const options = { timeoutMs: Infinity, context: null, into: "appended" as const };
    this.#out.ask(this.#partition, "produce", args, options);
  }
}

/**
 * Maps MESSAGE_TOO_LARGE, which these clients don't expect (`CoordinatorOperationExceptionHelper`).
 */
export function hideSizeError(errorCode: ErrorCode): ErrorCode {
  return errorCode === ErrorCode.MESSAGE_TOO_LARGE ? ErrorCode.UNKNOWN_SERVER_ERROR : errorCode;
}

/**
 * Returns undefined if the entry doesn't fit Kafka's format, for example because an ID is too long.
 */
function buildRecords({ make }: Entry): readonly CoordinatorRecord[] | undefined {
  try {
    return make();
  } catch (error) {
    if (error instanceof DraftError) return undefined;
    throw error;
  }
}

/**
 * Maps a produce result to the error that clients get (`CoordinatorRuntime`,
 * `appendGroupMetadataErrorToResponseError`).
 */
export function errorOfAppend(outcome: Outcome<ProduceReply>): ErrorCode {
  if (!outcome.ok) return ErrorCode.NOT_COORDINATOR;
  switch (outcome.value.errorCode) {
    case ErrorCode.NONE:
    case ErrorCode.MESSAGE_TOO_LARGE:
      return outcome.value.errorCode;
    case ErrorCode.UNKNOWN_TOPIC_OR_PARTITION:
    case ErrorCode.NOT_ENOUGH_REPLICAS:
    case ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND:
    case ErrorCode.REQUEST_TIMED_OUT:
      return ErrorCode.COORDINATOR_NOT_AVAILABLE;
    case ErrorCode.NOT_LEADER_OR_FOLLOWER:
    case ErrorCode.KAFKA_STORAGE_ERROR:
      return ErrorCode.NOT_COORDINATOR;
    default:
      return ErrorCode.UNKNOWN_SERVER_ERROR;
  }
}
