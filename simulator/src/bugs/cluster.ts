// Planted bugs for cluster worlds: the controller's bugs, and the list of all others except
// streams.

import { Requests } from "../../../src/actors/controller/requests.ts";
import { BrokerSessions } from "../../../src/actors/controller/broker-sessions.ts";
import { Forwarding } from "../../../src/actors/controller/forwarding.ts";
import type { Forwarded } from "../../../src/actors/controller/forwarding.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import { BrokerLifecycle } from "../../../src/actors/controller/broker-lifecycle.ts";
import { Proposer } from "../../../src/actors/controller/proposer.ts";
import { RaftLog } from "../../../src/actors/raft-node/core/log.ts";
import type { ClusterBug } from "./planted-bug.ts";
import { diskBugs } from "./disks.ts";
import { raftBugs } from "./raft.ts";
import { replicaBugs } from "./replication.ts";
import { replaceGetter, replaceMethod } from "../core/replace-method.ts";
import { fakeSuccess, pathOf, faultyDisk } from "../faults/faulty-disk.ts";

function brokerIdIn(args: unknown): number {
  return (args as { readonly broker: { readonly brokerId: number } }).broker.brokerId;
}

function isDone(answer: unknown): boolean {
  return (answer as { readonly errorCode: ErrorCode }).errorCode === ErrorCode.NONE;
}

/** A long election timeout makes one node slow to notice that it no longer leads. */
const slow = { electionMs: [10_000, 300, 300] };
const restless = { nodes: 3, administrators: 3, topics: 2, snapshotBytes: 20_000_000 };

export const clusterBugs: readonly ClusterBug[] = [
  {
    name: "metadata-not-synced",
    seed: 1,
    what: "syncs of the metadata log report success without syncing",
    provoke: { ...restless, means: { powerCut: 500 } },
    spoil: ({ disk }, { life }) => ({
      disk: faultyDisk(disk, (request, done) => {
        const path = pathOf(request);
        const isLog = path.includes("gofka-metadata") && path.endsWith(".log");
        return request.operation === "datasync" && isLog && fakeSuccess(life, done);
      }),
    }),
  },
  {
    name: "given-up-counts-as-done",
    seed: 2,
    what: "an abandoned proposal is treated as committed",
    provoke: { ...restless, electionMs: [2_000, 300, 300], means: { cutBoth: 1_500 } },
    plant: () =>
      replaceMethod(
        Requests.prototype,
        "proposed",
        (proposed: Requests["proposed"]) =>
          function believeAnything(this: Requests, lastOffset: number | null) {
            proposed.call(this, lastOffset ?? 0);
          },
      ),
  },
  {
    name: "appends-not-matched",
    seed: 1,
    what: "a follower accepts an append without checking that it matches its log",
    provoke: { ...restless, means: { powerCut: 1500, kill: 1500, cutBoth: 800 } },
    plant: () => replaceMethod(RaftLog.prototype, "has", () => () => true),
  },
  {
    name: "answered-before-commit",
    seed: 5,
    what: "a change is acknowledged when it's proposed, not when it's committed",
    provoke: { ...restless, ...slow, means: { cutBoth: 2_000, cutFrom: 2_000 } },
    plant: () => replaceGetter(Proposer.prototype, "answered", (proposer) => proposer.proposed),
  },
  {
    name: "gone-brokers-stay",
    seed: 1,
    what: "a dead broker is never fenced and is still advertised as leader",
    provoke: { ...restless, means: { kill: 5_000 } },
    plant: () => {
      const mends = [
        replaceMethod(BrokerSessions.prototype, "overdue", () => () => []),
        replaceMethod(BrokerLifecycle.prototype, "streamMissed", () => () => {}),
      ];
      return () => mends.forEach((mend) => mend());
    },
  },
  {
    name: "old-registration-taken",
    seed: 1,
    what: "a restarted broker keeps its previous registration",
    provoke: { ...restless, means: { kill: 5_000 } },
    plant: () => {
      const known = new Set<number>();
      return replaceMethod(
        Forwarding.prototype,
        "forward",
        (forward: Forwarding["forward"]) =>
          function lazy(this: Forwarding, request: Forwarded) {
            const { name, args } = request;
            if (name !== "registerBroker") return forward.call(this, request);
            const brokerId = brokerIdIn(args);
            if (known.has(brokerId)) return request.answered({ errorCode: ErrorCode.NONE }, 0);
            const answered: Forwarded["answered"] = (value, offset) => {
              if (isDone(value)) known.add(brokerId);
              request.answered(value, offset);
            };
            forward.call(this, { ...request, answered });
          },
      );
    },
  },
  ...raftBugs,
  ...replicaBugs,
  ...diskBugs,
];
