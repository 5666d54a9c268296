// Final checks on transactions after the faults have stopped. Every transaction must end within a
// time limit and be atomic. Coordinators must describe the same states after a restart.

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  DescribeTransactionsRequest,
  DescribeTransactionsResponse,
} from "../../../../protocol/src/kafka/messages/65-describe-transactions.ts";
import type { Infer } from "../../../../protocol/src/kafka/schema.ts";
import type { Verdict } from "../../core/verdict.ts";
import { findCoordinator } from "./apis.ts";
import type { TransactionWork } from "./workload.ts";
import type { TransactionalClient } from "./client.ts";
import type { TransactionWatcher } from "./watcher.ts";

/** Time for writing a transaction's markers, on top of its timeout. */
const ENDED_WITHIN_MS = 10_000;
const READ_WITHIN_MS = 20_000;
const COPIED_WITHIN_MS = 60_000;
const DESCRIBED_WITHIN_MS = 30_000;
const AT_REST_WITHIN_MS = 30_000;

/** The parts of the world that these checks need. */
export type TransactionStage = {
  readonly verdict: Verdict;
  newClient(): TransactionalClient;
  /** `instead` describes the actual state for the failure message. */
  mustHappen(
    what: string,
    condition: () => boolean,
    withinMs: number,
    instead?: () => string,
  ): void;
  /** Restarts all nodes at once. */
  restart(): void;
};

export function transactionEpilogue(work: TransactionWork, stage: TransactionStage): void {
  const { verdict } = stage;
  const reader = readToTheEnd(stage, work);
  const isCopied = (): boolean => reader.isWhole && work.isCopied(reader);
  stage.mustHappen("every committed record is copied", isCopied, COPIED_WITHIN_MS, () => {
    return `${work.copied}; ${reader.delay}`;
  });
  // Wait for pending requests. A change that is durable but not yet acknowledged would be visible
  // only after the restart.
  work.end();
  const isAtRest = (): boolean => work.isAtRest;
  stage.mustHappen("every copier stops", isAtRest, AT_REST_WITHIN_MS);
  // More copies may have been committed since the first read.
  const last = readToTheEnd(stage, work);
  if (verdict.violation !== undefined) return;
  work.check(verdict, last);
  const before = snapshotsOf(stage, work);
  stage.restart();
  const after = snapshotsOf(stage, work);
  for (const [transactionalId, snapshot] of before) {
    const [was, is] = [JSON.stringify(snapshot), JSON.stringify(after.get(transactionalId))];
    verdict.hold(was === is, "a transaction's state is unchanged after a restart", () => {
      return `${was}\n  is now ${is}`;
    });
  }
}

function readToTheEnd(stage: TransactionStage, work: TransactionWork): TransactionWatcher {
  const reader = work.newReader(stage.newClient());
  const withinMs = work.draw.timeoutMs + ENDED_WITHIN_MS + READ_WITHIN_MS;
  const isWhole = (): boolean => reader.isWhole;
  stage.mustHappen("no transaction stays open", isWhole, withinMs, () => reader.delay);
  return reader;
}

function snapshotsOf(
  stage: TransactionStage,
  { transactionalIds, draw }: TransactionWork,
): ReadonlyMap<string, TransactionSnapshot> {
  const snapshots = new TransactionSnapshots(stage.newClient(), transactionalIds);
  const areTaken = (): boolean => snapshots.taken === transactionalIds.length;
  const withinMs = draw.timeoutMs + DESCRIBED_WITHIN_MS;
  stage.mustHappen("coordinators have ended all transactions", areTaken, withinMs, () => {
    return JSON.stringify([...snapshots.latest.values()]);
  });
  return snapshots.latest;
}

// Snapshots of each transaction's state, for comparison across a restart.

const describeApi = {
  request: DescribeTransactionsRequest,
  response: DescribeTransactionsResponse,
};
const AGAIN_MS = 100;
const underWay = /^(Ongoing|Prepare)/;

type TransactionSnapshot = Infer<typeof DescribeTransactionsResponse>["transactionStates"][number];

/** Describes each transactional id, retrying until it has no transaction in progress. */
class TransactionSnapshots {
  readonly latest = new Map<string, TransactionSnapshot>();
  taken = 0;
  private readonly client: TransactionalClient;

  constructor(client: TransactionalClient, transactionalIds: readonly string[]) {
    this.client = client;
    for (const transactionalId of transactionalIds) this.take(transactionalId);
  }

  private take(transactionalId: string): void {
    const { cluster } = this.client;
    const again = (): void => this.client.after(AGAIN_MS, () => this.take(transactionalId));
    findCoordinator(cluster, transactionalId, (found) => {
      if (!found.ok) return again();
      const body = { transactionalIds: [transactionalId] };
      cluster.callBroker(found.value, describeApi, body, (outcome) => {
        const state = outcome.ok ? outcome.value.transactionStates[0] : undefined;
        if (state !== undefined) this.latest.set(transactionalId, state);
        const isDescribed =
          state?.errorCode === ErrorCode.NONE ||
          state?.errorCode === ErrorCode.TRANSACTIONAL_ID_NOT_FOUND;
        if (isDescribed && !underWay.test(state.transactionState)) this.taken += 1;
        else again();
      });
    });
  }
}
