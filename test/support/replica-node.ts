// A machine in a replica set (replica-set.ts): its disk, which outlives the process, and the
// state that its partition has reported to the replicator.

import { strict as assert } from "node:assert";
import { Prng } from "../../src/base/prng.ts";
import type { Role } from "../../src/actors/partition/messages.ts";
import type { LogPosition } from "../../src/actors/replication/messages.ts";
import type { Disk } from "../../src/runtime/ports.ts";
import { calmDisk, SimDisk } from "../../simulator/src/twins/disk.ts";
import type { ActorHarness } from "./actor-harness.ts";

export type Position = LogPosition & { readonly logStartOffset: number };

export class ReplicaNode {
  readonly id: number;
  readonly disk: SimDisk;
  harness: ActorHarness | undefined;
  brokerEpoch = 0;
  /** Last role that the node was given. */
  role: Role = { leads: false, leaderEpoch: -1, leaderId: -1, isInSync: false };
  /** Number of `follow` messages sent to its replicator. */
  follows = 0;
  /** Last position that the partition reported to its replicator. */
  position: Position = { endOffset: 0, lastEpoch: -1, logStartOffset: 0 };

  constructor(id: number, seed: number) {
    this.id = id;
    this.disk = new SimDisk(new Prng(seed, `disk ${id}`), { ...calmDisk, stallsPerMille: 0 });
  }

  get up(): ActorHarness {
    assert.ok(this.harness !== undefined, `node ${this.id} is down`);
    return this.harness;
  }
}

/** Returns a port whose operations complete immediately. */
export function promptly(disk: SimDisk): Disk {
  const port = disk.port((_, run) => run());
  return {
    submit(request, done) {
      let isLate = false;
      let atOnce: ReturnType<Disk["submit"]>;
      port.submit(request, (outcome) => {
        if (isLate) done(outcome);
        else atOnce = outcome;
      });
      isLate = true;
      return atOnce;
    },
  };
}
