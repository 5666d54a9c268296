// Planted bugs in the streams library, most of them in exactly-once processing.

import { Fetcher } from "../../../clients/node/src/fetcher.ts";
import { GroupConsumer } from "../../../clients/node/src/group/group-consumer.ts";
import type { Commit, Done } from "../../../clients/streams/src/app/streams-producer.ts";
import {
  GroupSession,
  ExactlyOnceProducer,
} from "../../../clients/streams/src/app/streams-producer.ts";
import { ActiveTask } from "../../../clients/streams/src/app/active-task.ts";
import { StateUpdater } from "../../../clients/streams/src/app/state-updater.ts";
import { TaskState } from "../../../clients/streams/src/state/task-state.ts";
import { Task } from "../../../clients/streams/src/task/task.ts";
import type { ClusterOverrides } from "../worlds/cluster/plan.ts";
import { streamsWorld } from "../worlds/cluster/plan.ts";
import type { ClusterBug } from "./planted-bug.ts";
import { replaceMethod } from "../core/replace-method.ts";
import type { StreamsDraw } from "../workload/streams/config.ts";

const restless: StreamsDraw = {
  processes: 2,
  partitions: 2,
  words: 4,
  wordMs: 10,
  isExactlyOnce: true,
  isCached: false,
  standbys: 0,
  recoveryLagMax: 10_000,
  commitMs: 100,
  transactionMs: 1_000,
  killMs: 1_500,
  freezeMs: 0,
  moveMs: 2_000,
  powerCutPerMille: 0,
};

const world = (
  draw: Partial<StreamsDraw> = {},
  means: ClusterOverrides["means"] = {},
): ClusterOverrides => ({
  ...streamsWorld,
  nodes: 1,
  means,
  streams: { ...restless, ...draw },
});

/**
 * Processes freeze for longer than the transaction timeout, but not long enough to leave the group.
 */
const sleepy: Partial<StreamsDraw> = { transactionMs: 300, freezeMs: 700, killMs: 0, moveMs: 0 };

type Commits = ExactlyOnceProducer["commit"];
type Request = { readonly isolationLevel: number };

export const streamsBugs: readonly ClusterBug[] = [
  {
    name: "aborted-state-kept",
    seed: 6,
    what: "a task keeps its store changes after its transaction aborts",
    provoke: world(sleepy),
    plant: () => replaceMethod(TaskState.prototype, "discard", () => () => {}),
  },
  {
    name: "state-before-its-transaction",
    seed: 1,
    what: "local state is committed before the transaction is",
    provoke: world(sleepy),
    plant: () =>
      replaceMethod(
        ExactlyOnceProducer.prototype,
        "commit",
        (kept: Commits) =>
          function early(this: ExactlyOnceProducer, commit: Commit, done: Done): void {
            commit.committed();
            kept.call(this, { ...commit, committed: () => {} }, done);
          },
      ),
  },
  {
    name: "stores-not-restored",
    seed: 1,
    what: "a task starts from its local state without restoring it",
    provoke: world(),
    plant: () =>
      replaceMethod(
        StateUpdater.prototype,
        "restore",
        () =>
          function asItIs(...[, done]: Parameters<StateUpdater["restore"]>): void {
            done();
          },
      ),
  },
  {
    name: "offsets-of-nobody",
    seed: 1,
    what: "offsets are committed without a generation, so a member that lost its tasks can commit",
    provoke: world({ freezeMs: 1_500, killMs: 0, transactionMs: 10_000 }),
    plant: () =>
      replaceMethod(
        GroupConsumer.prototype,
        "forTransaction",
        (kept: GroupConsumer["forTransaction"]) =>
          function withoutMember(this: GroupConsumer, ...words: Parameters<typeof kept>) {
            const identity = () => ({ memberId: "", generationId: -1, groupInstanceId: null });
            return { ...kept.apply(this, words), identity };
          },
      ),
  },
  {
    name: "writes-for-others",
    seed: 4,
    what: "under at-least-once, a process resumes writing after a pause, though its tasks have moved",
    provoke: world({ ...sleepy, isExactlyOnce: false, isCached: true }),
    plant: () => replaceMethod(GroupSession.prototype, "isValid", () => () => true),
  },
  {
    name: "reads-on-after-an-abort",
    seed: 4,
    what: "the input of an aborted transaction isn't read again",
    provoke: world(sleepy),
    plant: () => replaceMethod(ActiveTask.prototype, "startOffsetOf", () => () => undefined),
  },
  {
    name: "cache-not-emptied",
    seed: 1,
    what: "cached results aren't flushed on commit",
    provoke: world({ isCached: true }),
    plant: () => replaceMethod(Task.prototype, "flush", () => () => {}),
  },
  {
    name: "one-offset-too-many",
    seed: 1,
    what: "the committed offset skips one unprocessed record",
    provoke: world(),
    plant: () =>
      replaceMethod(
        ActiveTask.prototype,
        "offsets",
        (kept: ActiveTask["offsets"]) =>
          function ahead(this: ActiveTask): ReturnType<typeof kept> {
            return kept.call(this).map((each) => ({ ...each, offset: each.offset + 1 }));
          },
      ),
  },
  {
    name: "offsets-beside-the-transaction",
    seed: 2,
    what: "a task commits its offsets outside the transaction, before its results",
    provoke: world(sleepy),
    plant: () =>
      replaceMethod(
        ExactlyOnceProducer.prototype,
        "commit",
        (kept: Commits) =>
          function beside(this: ExactlyOnceProducer, commit: Commit, done: Done): void {
            const { consumer, offsets } = commit;
            consumer.commit(offsets, { persistent: true }, () => {
              kept.call(this, { ...commit, offsets: [] }, done);
            });
          },
      ),
  },
  {
    name: "aborted-records-read",
    seed: 1,
    what: "records of open and aborted transactions are read like committed ones",
    provoke: world(sleepy),
    plant: () =>
      replaceMethod(
        Fetcher.prototype,
        "requestOf",
        (kept: (...words: readonly unknown[]) => Request) =>
          function anything(this: Fetcher, ...words: readonly unknown[]): Request {
            return { ...kept.apply(this, [...words]), isolationLevel: 0 };
          },
      ),
  },
];
