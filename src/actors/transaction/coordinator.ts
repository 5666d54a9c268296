// The transaction coordinator for one partition of `__transaction_state`. It loads the partition
// and keeps the durable state of every transactional ID in it. IDs with an active transaction also
// have an actor (transaction.ts). The coordinator forwards requests to those actors and batches
// their writes.

import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import { TRANSACTIONS_TOPIC } from "../../metadata/topic-names.ts";
import type {
  ActorKind,
  Cast,
  Environment,
  Handlers,
  Outbox,
  ReplyTo,
} from "../../runtime/actor.ts";
import type { BrokerProtocol } from "../broker/messages.ts";
import { brokerRef } from "../broker/messages.ts";
import type { ActorOfId } from "../coordinator/actors-by-id.ts";
import { ActorsById } from "../coordinator/actors-by-id.ts";
import type { JournalCasts } from "../coordinator/journal.ts";
import { hideSizeError, Journal } from "../coordinator/journal.ts";
import type { LoadingCasts } from "../coordinator/loading.ts";
import { Serving } from "../coordinator/loading.ts";
import type { Replay } from "../coordinator/replay.ts";
import { partitionRef, placePartition } from "../partition/messages.ts";
import { stateOf, stateRecord, tombstone, transactionalIdOf } from "./records.ts";
import type {
  CoordinatorConfig,
  ListedTransaction,
  PartitionOfTransaction,
  PartitionsReply,
  ProducerIdentity,
  TransactionCoordinatorProtocol,
  TransactionCoordinatorSettings,
  TransactionProtocol,
  TransactionState,
} from "./messages.ts";
import { spawnableTransaction, transactionCoordinatorKind, transactionRef } from "./messages.ts";
import { hasPartition, isInProgress } from "./state.ts";

/** Longest delay that a timer supports. */
const TIMER_MS_MAX = 0x7fff_ffff;
/** Producers usually start their next transaction within this time. */
const IDLE_MS_MAX = 10_000;
/** Timeout for the broker actor's partition lookup. */
const LOCATED_WITHIN_MS = 10_000;

type Adding = {
  readonly args: TransactionCoordinatorProtocol["addPartitions"]["args"];
  readonly replyTo: ReplyTo<PartitionsReply>;
};
type Self = TransactionCoordinatorProtocol &
  LoadingCasts &
  JournalCasts & {
    expirationDue: Cast<Record<string, never>>;
    located: Cast<{ outcome: Outcome<BrokerProtocol["locate"]["reply"]>; context: Adding }>;
  };
type Args<K extends keyof Self> = Self[K]["args"];
type Reply<K extends keyof Self> = ReplyTo<Self[K]["reply"]>;

class TransactionCoordinator implements Handlers<Self> {
  readonly #out: Outbox<Self>;
  readonly #environment: Environment;
  readonly #settings: TransactionCoordinatorSettings;
  readonly #serving: Serving;
  readonly #journal: Journal;
  readonly #actors: ActorsById<TransactionProtocol, ActorOfId<TransactionProtocol>>;
  /** The durable state of every transactional ID. */
  readonly #states = new Map<string, TransactionState>();
  readonly #expiration: Expiration;
  #current: CoordinatorConfig;

  constructor(
    settings: TransactionCoordinatorSettings,
    out: Outbox<Self>,
    environment: Environment,
  ) {
    const { topicId, index, config } = settings;
    const partition = partitionRef(topicId, index);
    this.#out = out;
    this.#environment = environment;
    this.#settings = settings;
    this.#current = settings;
    this.#actors = new ActorsById(out);
    this.#journal = new Journal(out, environment, partition, { topic: TRANSACTIONS_TOPIC });
    this.#expiration = new Expiration(this.#states, this.#journal, (id) => this.#states.delete(id));
    const chunkBytes = config.loadBufferBytes;
    this.#serving = new Serving(out, { partition, chunkBytes, idOf: transactionalIdOf });
  }

  // ------------------------------------------------------------ loading

  onLoaded({ outcome }: Args<"loaded">): void {
    const { index } = this.#settings;
    if (!this.#serving.loaded(outcome)) return;
    if (!outcome.ok) {
      const { fault, detail } = outcome;
      const event = "cannot load transactions from a partition of __transaction_state";
      return this.#out.log("error", event, { index, fault, detail });
    }
    const unreadable = outcome.value.unreadable + this.#loadStates(outcome.value);
    if (unreadable > 0) {
      const event = "skipped unreadable records in a partition of __transaction_state";
      this.#out.log("warn", event, { index, unreadable });
    }
    const { records } = outcome.value;
    const ids = this.#states.size;
    if (records > 0) {
      const event = "loaded transactions from a partition of __transaction_state";
      this.#out.log("info", event, { index, ids, underWay: this.#actors.size, records });
    }
    this.#startExpiration();
  }

  /** Resumes the transactions in progress. Returns the number of unreadable records. */
  #loadStates(replay: Replay): number {
    let unreadable = 0;
    for (const [transactionalId, [record]] of replay.byId()) {
      const state = stateOf(record!);
      if (state === undefined) unreadable += 1;
      else {
        this.#states.set(transactionalId, state);
        if (isInProgress(state)) this.#spawnTransaction(transactionalId);
      }
    }
    return unreadable;
  }

  // ------------------------------------------------------------ requests

  onInitProducerId(args: Args<"initProducerId">, replyTo: Reply<"initProducerId">): void {
    const { transactionalId, freshProducerId } = args;
    const errorCode = this.#refusalOf(transactionalId);
    if (errorCode !== undefined) {
      return this.#out.reply(replyTo, { errorCode, producerId: -1, producerEpoch: -1 });
    }
    const isKnownId = this.#states.has(transactionalId) || freshProducerId !== -1;
    if (isKnownId) this.#pass("initProducerId", args, replyTo);
    else this.#out.reply(replyTo, { needsProducerId: true });
  }

  onAddPartitions(args: Args<"addPartitions">, replyTo: Reply<"addPartitions">): void {
    const adding = { args, replyTo };
    if (args.verifyOnly || this.#refusalOfKnown(args.transactionalId) !== undefined) {
      return this.#add(adding, undefined);
    }
    const { partitions } = args;
    const options = { timeoutMs: LOCATED_WITHIN_MS, context: adding, into: "located" } as const;
    this.#out.ask(brokerRef(this.#out.workerIndex), "locate", { partitions }, options);
  }

  /**
   * Rejects partitions that this node doesn't know yet. When the transaction ends, they would look
   * deleted and never get a marker. A later coordinator's metadata is at least as new as this
   * one's.
   */
  onLocated({ outcome, context }: Args<"located">): void {
    const isKnown = outcome.ok && !outcome.value.places.includes(null);
    this.#add(context, isKnown ? undefined : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  }

  #add({ args, replyTo }: Adding, refusal: ErrorCode | undefined): void {
    const errorCode = this.#refusalOfKnown(args.transactionalId) ?? refusal;
    if (errorCode === undefined) return this.#pass("addPartitions", args, replyTo);
    this.#out.reply(replyTo, { errorCodes: args.partitions.map(() => errorCode) });
  }

  onEndTransaction(args: Args<"endTransaction">, replyTo: Reply<"endTransaction">): void {
    const errorCode = this.#refusalOfKnown(args.transactionalId);
    if (errorCode === undefined) return this.#pass("endTransaction", args, replyTo);
    this.#out.reply(replyTo, { errorCode, producerId: -1, producerEpoch: -1 });
  }

  #refusalOf(transactionalId: string): ErrorCode | undefined {
    if (this.#serving.refusal !== undefined) return this.#serving.refusal;
    return this.#expiration.isDead(transactionalId) ? ErrorCode.CONCURRENT_TRANSACTIONS : undefined;
  }

  #refusalOfKnown(transactionalId: string): ErrorCode | undefined {
    const refusal = this.#refusalOf(transactionalId);
    const isKnownId = this.#states.has(transactionalId);
    return refusal ?? (isKnownId ? undefined : ErrorCode.INVALID_PRODUCER_ID_MAPPING);
  }

  #pass<K extends "initProducerId" | "addPartitions" | "endTransaction">(
    kind: K,
    args: Args<K>,
    replyTo: Reply<K>,
  ): void {
    const { transactionalId } = args;
    const actor = this.#actors.get(transactionalId) ?? this.#spawnTransaction(transactionalId);
    this.#actors.pass<K>(actor, kind, args, replyTo as ReplyTo<TransactionProtocol[K]["reply"]>);
  }

  #spawnTransaction(transactionalId: string): ActorOfId<TransactionProtocol> {
    const { topicId, index, leaderEpoch } = this.#settings;
    const ref = transactionRef(this.#out.self.key, transactionalId);
    this.#out.spawn(spawnableTransaction, ref.key, {
      transactionalId,
      topicId,
      index,
      coordinatorEpoch: leaderEpoch,
      state: this.#states.get(transactionalId) ?? null,
      clusterVersion: this.#current.clusterVersion,
      // An id with an actor doesn't expire.
      idleMs: Math.min(IDLE_MS_MAX, this.#current.config.idExpirationMs / 2),
    });
    const actor = { ref, passed: 0 };
    this.#actors.add(transactionalId, actor);
    return actor;
  }

  // ------------------------------------------------------------ queries

  onDescribeTransaction(
    { transactionalId }: Args<"describeTransaction">,
    replyTo: Reply<"describeTransaction">,
  ): void {
    const { refusal } = this.#serving;
    const state = this.#states.get(transactionalId);
    const isThere = state !== undefined && !this.#expiration.isDead(transactionalId);
    const errorCode = refusal ?? (isThere ? ErrorCode.NONE : ErrorCode.TRANSACTIONAL_ID_NOT_FOUND);
    this.#out.reply(replyTo, {
      errorCode,
      state: errorCode === ErrorCode.NONE ? state! : null,
    });
  }

  onListTransactions(filters: Args<"listTransactions">, replyTo: Reply<"listTransactions">): void {
    const { refusal: errorCode = ErrorCode.NONE } = this.#serving;
    const isServing = errorCode === ErrorCode.NONE;
    const nowMs = this.#environment.wallMs();
    const transactions = isServing
      ? listed(this.#states, filters, nowMs).filter(
          ({ transactionalId }) => !this.#expiration.isDead(transactionalId),
        )
      : [];
    this.#out.reply(replyTo, { errorCode, transactions });
  }

  onKnowsTransaction(args: Args<"knowsTransaction">, replyTo: Reply<"knowsTransaction">): void {
    const { refusal: errorCode = ErrorCode.NONE } = this.#serving;
    this.#out.reply(replyTo, { errorCode, isKnown: isKnown(this.#states, args) });
  }

  // ------------------------------------------------------------ messages from transactions

  onStore({ transactionalId, state }: Args<"store">, replyTo: Reply<"store">): void {
    const make = () => [stateRecord(transactionalId, state, this.#current.clusterVersion)];
    this.#journal.appendLate(make, (errorCode) => {
      if (errorCode === ErrorCode.NONE) this.#states.set(transactionalId, state);
      this.#out.reply(replyTo, { errorCode: hideSizeError(errorCode) });
    });
  }

  onTransactionIdle({ transactionalId, requestCount }: Args<"transactionIdle">): void {
    this.#actors.endIdle(transactionalId, requestCount);
  }

  onAppended({ outcome }: Args<"appended">): void {
    this.#journal.appended(outcome);
  }

  onJournalDue(): void {
    this.#journal.due();
  }

  // ------------------------------------------------------------ messages from the broker

  onConfigure(config: Args<"configure">): void {
    const { clusterVersion } = config;
    const { clusterVersion: versionBefore, config: before } = this.#current;
    const isVersionNew = clusterVersion !== versionBefore;
    this.#current = config;
    const { idExpirationCheckIntervalMs } = config.config;
    // If every settings change restarted the timer, frequent changes would keep postponing the
    // check.
    const isRescheduled = idExpirationCheckIntervalMs !== before.idExpirationCheckIntervalMs;
    if (isRescheduled && this.#serving.refusal === undefined) this.#startExpiration();
    if (!isVersionNew) return;
    for (const { ref } of this.#actors.values()) {
      this.#out.tell(ref, "configure", { clusterVersion });
    }
  }

  #startExpiration(): void {
    const { idExpirationCheckIntervalMs } = this.#current.config;
    const delayMs = Math.min(idExpirationCheckIntervalMs, TIMER_MS_MAX);
    this.#out.startTimer("expiration", delayMs, "expirationDue", {});
  }

  onExpirationDue(): void {
    const untilMs = this.#environment.wallMs() - this.#current.config.idExpirationMs;
    this.#expiration.begin(untilMs, (id) => this.#actors.get(id) !== undefined);
    this.#startExpiration();
  }

  onDrain(): void {
    this.#serving.giveUp();
    this.#out.stopTimer("expiration");
  }

  onResign(_: Args<"resign">, replyTo: Reply<"resign">): void {
    this.onDrain();
    this.#actors.endAll();
    this.#out.reply(replyTo, {});
  }
}

// ------------------------------------------------------------ searching the states

type States = ReadonlyMap<string, TransactionState>;
type Filters = TransactionCoordinatorProtocol["listTransactions"]["args"];

function listed(states: States, filters: Filters, nowMs: number): ListedTransaction[] {
  const statuses = new Set(filters.statuses);
  const producerIds = new Set(filters.producerIds);
  const { runsForMs } = filters;
  const transactions: ListedTransaction[] = [];
  for (const [transactionalId, { status, producerId, startedMs }] of states) {
    if (statuses.size > 0 && !statuses.has(status)) continue;
    if (producerIds.size > 0 && !producerIds.has(producerId)) continue;
    if (runsForMs >= 0 && nowMs - startedMs <= runsForMs) continue;
    transactions.push({ transactionalId, producerId, status });
  }
  return transactions;
}

function isKnown(states: States, transaction: ProducerIdentity & PartitionOfTransaction): boolean {
  for (const state of states.values()) {
    const isSameProducer = state.producerId === transaction.producerId && isInProgress(state);
    if (isSameProducer && hasPartition(state, transaction)) return true;
  }
  return false;
}

// ------------------------------------------------------------ expiring unused IDs
//
// Tombstones are written in batches. An ID is dead while its tombstone is in flight.

const BATCH_CHARACTERS_MAX = 128 * 1024;
/** Record size without the ID. */
const RECORD_BYTES = 16;

class Expiration {
  readonly #states: ReadonlyMap<string, TransactionState>;
  readonly #onRemoved: (transactionalId: string) => void;
  readonly #journal: Journal;
  readonly #dead = new Set<string>();

  constructor(
    states: ReadonlyMap<string, TransactionState>,
    journal: Journal,
    onRemoved: (transactionalId: string) => void,
  ) {
    this.#onRemoved = onRemoved;
    this.#states = states;
    this.#journal = journal;
  }

  isDead(transactionalId: string): boolean {
    return this.#dead.size > 0 && this.#dead.has(transactionalId);
  }

  /**
   * Expires the IDs last used at or before `untilMs`, except those that have an actor (`isLive`).
   */
  begin(untilMs: number, isLive: (transactionalId: string) => boolean): void {
    let ids: string[] = [];
    let characters = 0;
    for (const [transactionalId, state] of this.#states) {
      const isUsed = state.updatedMs > untilMs || isInProgress(state) || isLive(transactionalId);
      if (isUsed || this.#dead.has(transactionalId)) continue;
      ids.push(transactionalId);
      characters += transactionalId.length + RECORD_BYTES;
      if (characters < BATCH_CHARACTERS_MAX) continue;
      this.#remove(ids);
      ids = [];
      characters = 0;
    }
    if (ids.length > 0) this.#remove(ids);
  }

  #remove(ids: readonly string[]): void {
    for (const id of ids) this.#dead.add(id);
    this.#journal.append(ids.map(tombstone), (errorCode) => {
      for (const id of ids) {
        this.#dead.delete(id);
        if (errorCode === ErrorCode.NONE) this.#onRemoved(id);
      }
    });
  }
}

export const transactionCoordinatorActor: ActorKind<Self, TransactionCoordinatorSettings> = {
  kind: transactionCoordinatorKind,
  create: (settings, out, environment) => new TransactionCoordinator(settings, out, environment),
  placeOn: placePartition,
  mailbox: { messagesMax: 100_000, bytesMax: 256 * 1024 * 1024 },
};
