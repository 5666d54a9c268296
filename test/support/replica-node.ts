// One machine of a replica set (replica-set.ts): its disk, which outlives the process, and what the partition has told
// its replicator.

import { strict as assert } from "node:assert";
import { Prng } from "../../src/base/prng.ts";
import type { Role } from "../../src/actors/partition/messages.ts";
import type { LogPosition } from "../../src/actors/replication/messages.ts";
import type { Disk } from "../../src/runtime/ports.ts";
import { calmDisk, SimDisk } from "../../simulator/src/twins/disk.ts";
import type { ActorHarness } from "./actor-harness.ts";

export type Position = LogPosition & { readonly logStartOffset: number };

/** One machine; the process on it may end and begin again. */
export class ReplicaNode {
  readonly id: number;
  readonly disk: SimDisk;
  harness: ActorHarness | undefined;
  brokerEpoch = 0;
  /** What it has been told last. */
  role: Role = { leads: false, leaderEpoch: -1, leaderId: -1, isInSync: false };
  /** How often its replicator was told to follow. */
  follows = 0;
  /** As its partition has told its replicator. */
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

/** Operations happen as soon as they are asked for. */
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
