// Planted bugs in disk handling: a node or the controller trusts a disk that lost writes, or never
// trusts a repaired disk again.

import { assignDirectories } from "../../../src/actors/controller/operations/assign-directories.ts";
import { registerBroker } from "../../../src/actors/controller/operations/register-broker.ts";
import { OwnDirectories } from "../../../src/actors/controller/directory-health.ts";
import { Preparation } from "../../../src/actors/log-directory/preparation.ts";
import { ORIGIN_FILE } from "../../../src/actors/raft-node/metadata-store.ts";
import type { FaultCode } from "../../../protocol/src/base/outcome.ts";
import { success } from "../../../protocol/src/base/outcome.ts";
import type { ClusterOverrides } from "../worlds/cluster/plan.ts";
import type { ClusterBug } from "./planted-bug.ts";
import { replaceMethod } from "../core/replace-method.ts";
import { fakeSuccess, pathOf, faultyDisk } from "../faults/faulty-disk.ts";
import { RECORDS_TOPIC } from "../workload/cluster-clients.ts";

const three: ClusterOverrides = {
  nodes: 3,
  directories: 2,
  snapshotBytes: 20_000_000,
  administrators: 0,
  producers: 2,
  replication: {
    replicas: 3,
    minInSync: 2,
    flushPolicy: "group",
    offsetsReplicas: 1,
    lagTimeMaxMs: 1_000,
  },
};
const restoring = { backup: 2_000, restore: 3_000, restart: 2_500 };

type Registration = Parameters<typeof registerBroker.plan>;

function registeringAs(spoil: (...given: Registration) => Registration[1]): () => void {
  return replaceMethod(
    registerBroker,
    "plan",
    (plan: typeof registerBroker.plan) =>
      (...[context, args, brokers]: Registration) =>
        plan(context, spoil(context, args, brokers), brokers),
  );
}

function ignoringFailedWrites(fault: FaultCode): NonNullable<ClusterBug["spoil"]> {
  return ({ disk }) => ({
    disk: faultyDisk(disk, (request, done, pass) => {
      if (request.operation !== "write" || !pathOf(request).includes(RECORDS_TOPIC)) return false;
      const bytesWritten = request.args.chunks.reduce((sum, { length }) => sum + length, 0);
      pass(request, (outcome) => {
        done(!outcome.ok && outcome.fault === fault ? success({ bytesWritten }) : outcome);
      });
      return true;
    }),
  });
}

export const diskBugs: readonly ClusterBug[] = [
  {
    name: "old-copy-trusted",
    seed: 2,
    what: "a clean shutdown is trusted without checking which run of the broker it ended",
    provoke: { ...three, directories: 1, means: restoring },
    plant: () => registeringAs((_, args) => ({ ...args, directories: undefined })),
  },
  {
    name: "restored-voter-votes",
    seed: 4,
    what: "a voter restored from a backup votes as if it had lost nothing",
    provoke: { ...three, directories: 1, administrators: 2, means: { ...restoring, kill: 2_500 } },
    spoil: ({ disk }, { life }) => ({
      disk: faultyDisk(disk, (request, done) => {
        const isOrigin = request.operation === "bootId" && pathOf(request).endsWith(ORIGIN_FILE);
        return isOrigin && fakeSuccess(life, done);
      }),
    }),
  },
  {
    name: "empty-disk-taken-for-the-old",
    seed: 3,
    what: "replicas on a replaced disk are treated as complete",
    provoke: { ...three, means: { replaceDirectory: 3_000, restart: 1_500 } },
    plant: () =>
      registeringAs(({ image }, { broker }) => {
        const before = image.brokers().get(broker.brokerId)?.logDirs ?? [];
        const logDirs = [...new Set([...broker.logDirs, ...before])];
        const start = { cleanStart: true, hasAllWritten: true, directories: undefined };
        return { broker: { ...broker, logDirs }, ...start };
      }),
  },
  {
    name: "replaced-disk-stays-out",
    seed: 1,
    what: "the controller never learns the new directory of a replaced disk's replicas",
    provoke: { ...three, means: { replaceDirectory: 5_000 } },
    plant: () =>
      replaceMethod(
        assignDirectories,
        "plan",
        (plan: typeof assignDirectories.plan) =>
          (...[context, args, brokers]: Parameters<typeof plan>) =>
            plan(context, { ...args, replicas: [] }, brokers),
      ),
  },
  {
    name: "returning-disk-refused",
    seed: 1,
    what: "a node won't start when a disk returns whose replicas it has already copied again",
    provoke: { ...three, means: { dropDirectory: 5_000 } },
    plant: () =>
      replaceMethod(
        Preparation.prototype,
        "run",
        (run: Preparation["run"]) =>
          function alone(this: Preparation, asked: Parameters<typeof run>[0]) {
            return run.call(this, { ...asked, hasOthers: false });
          },
      ),
  },
  {
    name: "hung-disk-stays-blocked",
    seed: 1,
    what: "a directory whose disk hung once is never used again",
    provoke: { ...three, means: { hangDisk: 4_000 } },
    plant: () =>
      replaceMethod(
        OwnDirectories.prototype,
        "noteReport",
        (noteReport: OwnDirectories["noteReport"]) =>
          function unforgiving(this: OwnDirectories, ...args: Parameters<typeof noteReport>) {
            const [workerIndex, report, nowMs] = args;
            const blocked = [...report.blocked, ...this.blocked];
            noteReport.call(this, workerIndex, { ...report, blocked }, nowMs);
          },
      ),
  },
  {
    name: "full-disk-acknowledges",
    seed: 1,
    what: "a write that didn't fit on the disk is reported as successful",
    provoke: { ...three, means: { fullDisk: 2_500 } },
    spoil: ignoringFailedWrites("ENOSPC"),
  },
  {
    name: "read-only-disk-acknowledges",
    seed: 1,
    what: "a write to a disk that turned read-only is reported as successful",
    provoke: { ...three, means: { readOnlyDirectory: 2_500 } },
    spoil: ignoringFailedWrites("EROFS"),
  },
];
