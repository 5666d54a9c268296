// Planted bugs in partition replication: in leaders, followers and the controller.

import { LeadershipCheck } from "../../../src/actors/front-door/leadership-check.ts";
import { alterPartition } from "../../../src/actors/controller/operations/alter-partition.ts";
import { PartitionPlanner } from "../../../src/actors/controller/partition-planner.ts";
import type { PlanContext } from "../../../src/actors/controller/plan.ts";
import { Preparation } from "../../../src/actors/log-directory/preparation.ts";
import type { Flusher } from "../../../src/actors/partition/flusher.ts";
import { Follower } from "../../../src/actors/partition/follower.ts";
import { Leadership } from "../../../src/actors/partition/leadership.ts";
import { Lifecycle } from "../../../src/actors/partition/lifecycle.ts";
import { partitionActor } from "../../../src/actors/partition/partition.ts";
import { Replica } from "../../../src/actors/partition/replica.ts";
import type { Routine } from "../../../src/runtime/routine.ts";
import { sleep } from "../../../src/runtime/routine.ts";
import { LeaderEpochCache } from "../../../src/storage/log/leader-epochs.ts";
import type { Log } from "../../../src/storage/log.ts";
import type { Replication } from "../worlds/cluster/plan.ts";
import type { ClusterBug } from "./planted-bug.ts";
import { replaceGetter, replaceMethod } from "../core/replace-method.ts";

const replication: Replication = {
  replicas: 3,
  minInSync: 2,
  flushPolicy: "group",
  offsetsReplicas: 1,
  lagTimeMaxMs: 1_000,
};
const three = { nodes: 3, snapshotBytes: 20_000_000, administrators: 0, producers: 2, replication };
const deadly = { kill: 1_500, powerCut: 2_500 };
const parted = { cutBoth: 1_500, cutTo: 2_000, cutFrom: 2_000 };

/** Removes everything from offset `end` onward, like a regular truncation. */
function* truncate({ replica, flusher }: PartitionParts, end: number): Routine<void> {
  const { log } = replica;
  if (!replica.isHealthy || end >= log.logEndOffset) return;
  yield* log.truncateTo(Math.max(end, log.logStartOffset), replica.environment.wallMs());
  flusher.reset();
  replica.resetHighWatermark(Math.min(replica.highWatermark.offset, log.logEndOffset));
}

type PartitionParts = { readonly replica: Replica; readonly flusher: Flusher };

type Alterations = Parameters<typeof alterPartition.plan>[1];

export const replicaBugs: readonly ClusterBug[] = [
  {
    name: "truncated-to-high-watermark",
    seed: 1,
    what: "a follower truncates its log to its own high watermark (KIP-101)",
    provoke: { ...three, means: deadly },
    plant: () => {
      const truncatedIn = new WeakMap<Replica, number>();
      return replaceMethod(
        Lifecycle.prototype,
        "releaseHeld",
        (releaseHeld: Lifecycle["releaseHeld"]) =>
          function truncating(this: Lifecycle) {
            releaseHeld.call(this);
            const { replica } = this["parts"];
            if (replica.role.leads || truncatedIn.get(replica) === replica.leaderEpoch) return;
            truncatedIn.set(replica, replica.leaderEpoch);
            replica.queue.enter(() => truncate(this["parts"], replica.highWatermark.offset));
          },
      );
    },
  },
  {
    name: "acknowledged-by-the-leader-alone",
    seed: 1,
    what: "acks=all is acknowledged before the in-sync replicas have the record",
    provoke: { ...three, means: deadly },
    plant: () =>
      replaceMethod(Leadership.prototype, "highWatermark", () => (ownEnd: number) => ownEnd),
  },
  {
    name: "stale-change-taken",
    seed: 1,
    what: "the controller applies stale in-sync set changes, which add a replica back",
    provoke: { ...three, means: deadly },
    plant: () =>
      replaceMethod(
        alterPartition,
        "plan",
        (plan: typeof alterPartition.plan) =>
          (context: PlanContext, args: Alterations, brokers: never) => {
            const { image } = context;
            const memberOf = (brokerId: number) => {
              return { brokerId, brokerEpoch: image.brokers().get(brokerId)?.brokerEpoch ?? -1 };
            };
            const made = plan(context, args, brokers);
            const { topicId, newIsr } = args.partitions[0]!;
            const isAltered = new Set(args.partitions.map(({ index }) => index));
            // When a replica rejoins one partition, stale changes add it to the other partitions
            // too.
            const others = (image.topicById(topicId)?.partitions ?? []).filter(
              ({ leader, partitionId }) => leader >= 0 && !isAltered.has(partitionId),
            );
            const stale = others.flatMap((now) => {
              const { partitionId: index, leader, leaderEpoch, partitionEpoch, replicas } = now;
              const again = newIsr.map(({ brokerId }) => brokerId);
              const isr = new Set([...now.isr, ...again.filter((id) => replicas.includes(id))]);
              const alteration = { topicId, index, leaderEpoch, partitionEpoch };
              const partitions = [{ ...alteration, newIsr: [...isr].map(memberOf) }];
              return plan(context, { ...memberOf(leader), partitions }, brokers).records;
            });
            return { ...made, records: [...made.records, ...stale] };
          },
      ),
  },
  {
    name: "unclean-taken-for-clean",
    seed: 1,
    what: "a replica stays in sync after an unclean shutdown, though its log may be incomplete",
    provoke: {
      ...three,
      replication: { ...replication, flushPolicy: "auto" },
      means: { powerCut: 2_500 },
    },
    plant: () =>
      replaceMethod(
        PartitionPlanner.prototype,
        "change",
        (change: PartitionPlanner["change"]) =>
          function trusting(this: PartitionPlanner, ...args: Parameters<typeof change>) {
            const [topic, partition, { unclean: _, ...wish }, ...rest] = args;
            return change.call(this, topic, partition, wish, ...rest);
          },
      ),
  },
  {
    name: "kill-taken-for-power-cut",
    seed: 59,
    what: "a killed node is treated as having lost data, so one that lost power may lead instead",
    provoke: {
      ...three,
      producers: 6,
      replication: { ...replication, flushPolicy: "auto" },
      means: deadly,
    },
    plant: () =>
      replaceMethod(
        Preparation.prototype,
        "run",
        (run: Preparation["run"]) =>
          function* doubting(this: Preparation, ...args: Parameters<typeof run>) {
            const facts = yield* run.apply(this, args);
            const doubt = <T extends { readonly cleanStart: boolean }>(found: T): T => ({
              ...found,
              hasAllWritten: found.cleanStart,
            });
            return { ...doubt(facts), directories: facts.directories.map(doubt) };
          },
      ),
  },
  {
    name: "follower-counts-unsynced",
    seed: 1,
    what: "a follower acknowledges unsynced records under flush policy group",
    provoke: { ...three, syncMs: 10, means: deadly },
    plant: () =>
      replaceMethod(
        Follower.prototype,
        "replyUpTo",
        (replyUpTo: Follower["replyUpTo"]) =>
          function hasty(this: Follower) {
            replyUpTo.call(this, Infinity);
          },
      ),
  },
  {
    name: "late-append-cuts",
    seed: 4,
    what: "a duplicate append truncates the records after it",
    provoke: { ...three, means: deadly },
    plant: () =>
      replaceMethod(
        partitionActor,
        "create",
        (create: typeof partitionActor.create) =>
          (...args: Parameters<typeof create>) => {
            const partition = create(...args);
            const parts = partition as unknown as PartitionParts;
            const replicate = partition.onReplicate.bind(partition);
            let appends = 0;
            partition.onReplicate = (message, replyTo) => {
              replicate(message, replyTo);
              appends += 1;
              const { from, batches, leaderEpoch } = message;
              if (batches.length === 0 || appends % 10 !== 0) return;
              // Simulates a broken stream whose in-flight append arrives after the next few.
              parts.replica.out.run(again(parts, leaderEpoch, from + 1));
            };
            return partition;
          },
      ),
  },
  {
    name: "eligible-forgotten",
    seed: 1,
    what: "a replica that leaves the in-sync set below min.insync.replicas isn't kept eligible (KIP-966)",
    provoke: { ...three, means: parted },
    plant: () =>
      replaceMethod(
        PartitionPlanner.prototype,
        "change",
        (change: PartitionPlanner["change"]) =>
          function forgetful(this: PartitionPlanner, ...args: Parameters<typeof change>) {
            const record = change.apply(this, args);
            if (record === undefined) return undefined;
            return { ...record, value: { ...record.value, eligibleLeaderReplicas: [] } };
          },
      ),
  },
  {
    name: "epoch-begins-too-early",
    seed: 3,
    what: "a new leader's epoch starts at the high watermark instead of the log end (KIP-279)",
    provoke: { ...three, means: deadly },
    plant: () => {
      const states = new WeakMap<LeaderEpochCache, Replica>();
      const mends = [
        replaceMethod(
          Replica.prototype,
          "markOpen",
          (markOpen: Replica["markOpen"]) =>
            function noting(this: Replica, log: Log) {
              markOpen.call(this, log);
              states.set(log.epochs, this);
            },
        ),
        replaceMethod(
          LeaderEpochCache.prototype,
          "assign",
          (assign: LeaderEpochCache["assign"]) =>
            function early(this: LeaderEpochCache, epoch: number, startOffset: number) {
              const p = states.get(this);
              const isElection = p?.role.leads === true && p.leadership?.leaderEpoch !== epoch;
              const start = isElection
                ? Math.min(p.highWatermark.offset, startOffset)
                : startOffset;
              assign.call(this, epoch, start);
            },
        ),
      ];
      return () => mends.forEach((mend) => mend());
    },
  },
  {
    name: "writes-below-min-in-sync",
    seed: 1,
    what: "records are acknowledged while fewer than min.insync.replicas are in sync (KIP-966)",
    provoke: { ...three, means: { ...deadly, ...parted } },
    plant: () =>
      replaceMethod(
        Leadership.prototype,
        "applyRole",
        (applyRole: Leadership["applyRole"]) =>
          function lenient(this: Leadership, role: Parameters<typeof applyRole>[0]) {
            applyRole.call(this, { ...role, minInSync: 1 });
          },
      ),
  },
  {
    name: "proposed-member-not-counted",
    seed: 14,
    what: "the leader uses the old in-sync set while a larger one is proposed",
    provoke: { ...three, latencyMs: 10, producers: 12, means: { slowDisk: 1_000, kill: 2_000 } },
    plant: () =>
      replaceMethod(
        Leadership.prototype,
        "propose",
        (propose: Leadership["propose"]) =>
          function narrow(this: Leadership, isr: readonly number[]) {
            propose.call(this, isr);
            for (const follower of this.followers) {
              const isMember = this.isr.includes(follower.brokerId);
              Object.assign(follower, { isMember, joiningUntilMs: 0 });
            }
          },
      ),
  },
  {
    name: "log-kept-after-unclean-stop",
    seed: 2,
    what: "a leader never reports where a follower's log diverges, so the follower keeps it",
    provoke: { ...three, means: { ...deadly, ...parted } },
    plant: () =>
      replaceMethod(LeaderEpochCache.prototype, "endOffsetFor", () => (epoch: number) => ({
        epoch,
        endOffset: Number.MAX_SAFE_INTEGER,
      })),
  },
  {
    name: "producers-lost-at-failover",
    seed: 1,
    what: "a follower becomes leader without the producers' sequence numbers",
    provoke: { ...three, latencyMs: 10, means: { ...deadly, ...parted } },
    plant: () =>
      replaceMethod(
        Lifecycle.prototype,
        "releaseHeld",
        (releaseHeld: Lifecycle["releaseHeld"]) =>
          function forgetful(this: Lifecycle) {
            const { replica } = this["parts"];
            if (replica.phase === "open" && replica.role.leads) {
              replica.log.producers.clear(replica.log.logEndOffset);
            }
            releaseHeld.call(this);
          },
      ),
  },
  {
    name: "serves-after-a-standstill",
    seed: 8,
    what: "a leader resumes serving after a pause without confirming that it still leads",
    provoke: { ...three, hasWitness: true, means: { pause: 2_000 } },
    plant: () => replaceGetter(LeadershipCheck.prototype, "isConfirmed", () => true),
  },
  {
    name: "high-watermark-goes-back",
    seed: 1,
    what: "a fetch sometimes returns an old high watermark",
    provoke: { ...three, hasWitness: true, means: deadly },
    plant: () => {
      let replies = 0;
      return replaceMethod(
        partitionActor,
        "create",
        (create: typeof partitionActor.create) =>
          (...args: Parameters<typeof create>) => {
            const [settings, out, environment] = args;
            const reply: typeof out.reply = (to, answer) => {
              const fetched = answer as { readonly highWatermark?: number };
              const isStale = (fetched.highWatermark ?? 0) > 1 && ++replies % 10 === 0;
              out.reply(to, isStale ? ({ ...fetched, highWatermark: 1 } as never) : answer);
            };
            const spoilt = Object.create(out, { reply: { value: reply } }) as typeof out;
            return create(settings, spoilt, environment);
          },
      );
    },
  },
  {
    name: "joins-before-it-has-all",
    seed: 1,
    what: "a follower joins the in-sync set before it has all acknowledged records",
    provoke: { ...three, latencyMs: 10, means: { ...deadly, ...parted } },
    plant: () => replaceMethod(Leadership.prototype, "mayJoin", () => () => true),
  },
];

function* again(parts: PartitionParts, leaderEpoch: number, end: number): Routine<void> {
  yield* sleep(20);
  const { replica } = parts;
  if (replica.role.leads || replica.leaderEpoch !== leaderEpoch) return;
  replica.queue.enter(() => truncate(parts, end));
}
