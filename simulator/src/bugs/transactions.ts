// Planted bugs in transactions: in the coordinator, in a partition's record of open and aborted
// transactions, and in group offsets.

import { Journal } from "../../../src/actors/coordinator/journal.ts";
import type { CoordinatorRecord } from "../../../src/actors/coordinator/records.ts";
import { OffsetStore } from "../../../src/actors/group/offsets/offset-store.ts";
import { stateOf } from "../../../src/actors/transaction/records.ts";
import { MarkerWriter } from "../../../src/actors/transaction/marker-writer.ts";
import type {
  TransactionSettings,
  TransactionState,
} from "../../../src/actors/transaction/messages.ts";
import { transactionActor } from "../../../src/actors/transaction/transaction.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import { Log } from "../../../src/storage/log.ts";
import { ProducerStates } from "../../../src/storage/producers/producer-states.ts";
import type { PlantedBug } from "./planted-bug.ts";
import { replaceMethod } from "../core/replace-method.ts";
import type { TransactionDraw } from "../workload/transactions/config.ts";

type Create = typeof transactionActor.create;
type Actor = ReturnType<Create>;
type Outbox = Parameters<Create>[1];
type AppendLate = Journal["appendLate"];
type Check = ProducerStates["check"];

/** Short transactions with a mix of commits and aborts. */
const busy: Partial<TransactionDraw> = {
  protocol: "new",
  versionMs: 0,
  movers: 2,
  copiers: 0,
  timeoutMs: 1_000,
  attemptsMax: 10,
  pauseMs: 30,
  abortPerMille: 300,
  abandonPerMille: 0,
  latePerMille: 0,
  zombieMs: 0,
  isCompacted: false,
};

export const transactionBugs: readonly PlantedBug[] = [
  {
    name: "half-of-the-markers",
    what: "a transaction completes with markers in only half of its partitions",
    provoke: { faults: {}, transactions: busy },
    plant: () =>
      replaceMethod(
        MarkerWriter.prototype,
        "begin",
        (kept: MarkerWriter["begin"]) =>
          function begin(this: MarkerWriter, state: TransactionState): void {
            const topics = state.topics.map(({ topic, partitionIds }) => {
              return { topic, partitionIds: partitionIds.filter((_, at) => at % 2 === 0) };
            });
            kept.call(this, { ...state, topics });
          },
      ),
  },
  {
    name: "decision-forgotten-at-failover",
    what: "a new coordinator aborts a transaction that was in PrepareCommit",
    provoke: {
      faults: { kill: 250 },
      transactions: {
        ...busy,
        movers: 3,
        partitions: 4,
        attemptsMax: 3,
        pauseMs: 10,
        abortPerMille: 0,
      },
    },
    plant: () =>
      spoilTransactions({
        settings: (settings) => {
          const { state } = settings;
          if (state?.status !== "PrepareCommit") return settings;
          return { ...settings, state: { ...state, status: "PrepareAbort" } };
        },
      }),
  },
  {
    name: "decision-before-it-is-kept",
    what: "a transaction's outcome is acknowledged immediately but only written with the next change",
    provoke: { faults: { kill: 200 }, transactions: busy },
    plant: () => {
      const late = new WeakMap<Journal, readonly CoordinatorRecord[]>();
      return replaceMethod(
        Journal.prototype,
        "appendLate",
        (kept: AppendLate) =>
          function appendLate(this: Journal, ...[make, settle]: Parameters<AppendLate>): void {
            const records = make();
            if (!records.every(isOfTransaction)) return kept.call(this, () => records, settle);
            const before = late.get(this);
            if (before !== undefined)
              kept.call(
                this,
                () => before,
                () => {},
              );
            late.set(this, records);
            settle(ErrorCode.NONE, 0);
          },
      );
    },
  },
  {
    name: "new-epoch-not-kept",
    what: "a producer's new epoch is returned but never written",
    provoke: { faults: {}, transactions: { ...busy, abandonPerMille: 200 } },
    plant: () =>
      replaceMethod(
        Journal.prototype,
        "appendLate",
        (kept: AppendLate) =>
          function appendLate(this: Journal, ...[make, settle]: Parameters<AppendLate>): void {
            kept.call(this, () => make().filter((record) => !isNewEpoch(record)), settle);
          },
      ),
  },
  {
    name: "earlier-end-ends-later-one",
    what: "EndTxn ends the open transaction regardless of the epoch in the request",
    provoke: { faults: {}, transactions: { ...busy, latePerMille: 200 } },
    plant: () =>
      spoilTransactions({
        handlers: (actor, latest) => ({
          onEndTransaction: (args, replyTo) => {
            const { producerId, producerEpoch } = latest() ?? args;
            actor.onEndTransaction({ ...args, producerId, producerEpoch }, replyTo);
          },
        }),
      }),
  },
  {
    name: "marker-of-old-coordinator",
    what: "a partition accepts markers from a coordinator that has been replaced",
    provoke: {
      faults: { kill: 500 },
      transactions: { ...busy, protocol: "old", latePerMille: 200 },
    },
    plant: () =>
      replaceMethod(
        ProducerStates.prototype,
        "checkMarker",
        (kept: ProducerStates["checkMarker"]) =>
          function anyCoordinator(
            this: ProducerStates,
            ...[marker, version]: Parameters<ProducerStates["checkMarker"]>
          ) {
            return kept.call(this, { ...marker, coordinatorEpoch: Infinity }, version);
          },
      ),
  },
  {
    name: "epoch-not-bumped-at-time-out",
    what: "a producer keeps its epoch after the coordinator aborts its transaction",
    provoke: { faults: {}, transactions: { ...busy, abandonPerMille: 200 } },
    plant: () =>
      spoilTransactions({
        store: (state, isAsked) => {
          const isFenced = state.status === "PrepareAbort" && !isAsked;
          return isFenced ? { producerEpoch: state.producerEpoch - 1 } : {};
        },
      }),
  },
  {
    name: "never-timed-out",
    what: "an abandoned transaction never times out",
    provoke: { faults: { clientDeath: 300 }, transactions: { ...busy, abandonPerMille: 100 } },
    plant: () => spoilTransactions({ handlers: () => ({ onTimeOut: () => {} }) }),
  },
  {
    name: "late-batch-joins-next-transaction",
    what: "a batch from an earlier epoch joins the open transaction",
    provoke: { faults: {}, transactions: { ...busy, latePerMille: 300, abortPerMille: 0 } },
    plant: () => {
      const mends = [
        replaceMethod(
          ProducerStates.prototype,
          "hasTransaction",
          () =>
            function hasAny(this: ProducerStates, producerId: number): boolean {
              return this.transactions.open().some((each) => each.producerId === producerId);
            },
        ),
        replaceMethod(
          ProducerStates.prototype,
          "check",
          (kept: Check) =>
            function check(this: ProducerStates, info: Parameters<Check>[0], nowMs: number) {
              const { producerEpoch = -1 } = this.epochsOf(info.producerId) ?? {};
              const isLate = info.isTransactional && info.producerEpoch < producerEpoch;
              const taken = isLate ? { ...info, producerEpoch, baseSequence: -1 } : info;
              return kept.call(this, taken, nowMs);
            },
        ),
      ];
      return () => mends.forEach((mend) => mend());
    },
  },
  {
    name: "open-transactions-not-in-snapshot",
    what: "a reopened log forgets the transactions that were open at its snapshot",
    provoke: {
      faults: { restart: 300 },
      transactions: { ...busy, pauseMs: 5, abandonPerMille: 100 },
    },
    plant: () => replaceMethod(ProducerStates.prototype, "loadTransactions", () => () => {}),
  },
  {
    name: "stable-up-to-the-high-watermark",
    what: "read_committed fetches don't stop at open transactions",
    provoke: { faults: {}, transactions: busy },
    plant: () =>
      replaceMethod(
        Log.prototype,
        "lastStableOffset",
        () =>
          function upToThere(highWatermark: number): number {
            return highWatermark;
          },
      ),
  },
  {
    name: "aborted-list-incomplete",
    what: "a fetch response omits the first of several aborted transactions",
    provoke: { faults: {}, transactions: busy },
    plant: () =>
      replaceMethod(
        Log.prototype,
        "abortedAmong",
        (kept: Log["abortedAmong"]) =>
          function* abortedAmong(
            this: Log,
            ...args: Parameters<Log["abortedAmong"]>
          ): ReturnType<Log["abortedAmong"]> {
            const found = yield* kept.apply(this, args);
            return found.length > 1 ? found.slice(1) : found;
          },
      ),
  },
  {
    name: "aborted-offsets-count",
    what: "a group's offsets take effect even though their transaction aborted",
    provoke: { faults: {}, transactions: { ...busy, copiers: 1, zombieMs: 500 } },
    plant: () =>
      replaceMethod(
        OffsetStore.prototype,
        "endTransaction",
        (kept: OffsetStore["endTransaction"]) =>
          function endTransaction(this: OffsetStore, producerId: number): void {
            kept.call(this, producerId, true);
          },
      ),
  },
];

/** Transaction state has key type 0. Offset commits have type 1. */
function isOfTransaction({ key }: CoordinatorRecord): boolean {
  return key[0] === 0 && key[1] === 0;
}

/** Matches the record that InitProducerId writes. */
function isNewEpoch(record: CoordinatorRecord): boolean {
  const { value } = record;
  return isOfTransaction(record) && value !== null && stateOf({ value })?.status === "Empty";
}

type Latest = () => TransactionState | undefined;

type Spoil = {
  readonly settings?: (settings: TransactionSettings) => TransactionSettings;
  /** Returns overrides for a state that is about to be stored. */
  readonly store?: (state: TransactionState, isAsked: boolean) => Partial<TransactionState>;
  readonly handlers?: (actor: Actor, latest: Latest) => Partial<Actor>;
};

function spoilTransactions({ settings, store, handlers }: Spoil): () => void {
  return replaceMethod(
    transactionActor,
    "create",
    (kept: Create): Create =>
      (given, out, environment) => {
        let latest = given.state ?? undefined;
        /** True if the producer itself asked to end the transaction. */
        let isAsked = false;
        const spoilt = Object.create(out, {
          ask: {
            value: (to: never, kind: string, args: { state: TransactionState }, how: never) => {
              if (kind === "store") {
                Object.assign(args.state, store?.(args.state, isAsked));
                latest = args.state;
                isAsked = false;
              }
              out.ask(to, kind as never, args as never, how);
            },
          },
        }) as Outbox;
        const actor = kept(settings?.(given) ?? given, spoilt, environment);
        const own = handlers?.(actor, () => latest) ?? {};
        return new Proxy(actor, {
          get: (target, name) => {
            isAsked ||= name === "onEndTransaction";
            const found = (own as Record<string | symbol, unknown>)[name];
            if (found !== undefined) return found;
            const method = Reflect.get(target, name) as unknown;
            return typeof method === "function" ? method.bind(target) : method;
          },
        });
      },
  );
}
