// Starts all clients of a single-node world, replaces those that a fault kills, and winds them
// down.

import type { Prng } from "../../../src/base/prng.ts";
import type { WorldConfig } from "../worlds/single/config.ts";
import { TransactionWork } from "./transactions/workload.ts";
import { Administering } from "./admin.ts";
import { Consuming } from "./consumer.ts";
import { GroupMember } from "./groups/member.ts";
import { GroupWatching } from "./groups/offset-watcher.ts";
import { Pipelining } from "./pipeliner.ts";
import { Producing } from "./producer.ts";
import { Retelling } from "./resender.ts";
import type { SimClient } from "./sim-client.ts";
import { Vandal } from "./vandal.ts";

const RETELLING_PAUSE_MS = 30;
const PIPELINING_PAUSE_MS = 500;
const ADMINISTERING_PAUSE_MS = 150;
const VANDAL_PAUSE_MS = 200;
const WATCHING_PAUSE_MS = 400;

type Job = (client: SimClient) => { quiet: boolean; readonly underWay: number };
type Employed = { client: SimClient; work: ReturnType<Job>; readonly job: Job };

export class Workforce {
  readonly transactions: TransactionWork | undefined;
  private readonly employed: Employed[] = [];
  private readonly newClient: () => SimClient;

  constructor(config: WorldConfig, newClient: () => SimClient) {
    this.newClient = newClient;
    for (const options of config.producers) {
      this.employ((client) => new Producing(client, options));
    }
    for (const options of [...config.consumers, ...config.crowd]) {
      this.employ((client) => {
        const consuming = new Consuming(client, options);
        consuming.start((topic, index) => anOffset(client, topic, index));
        return resting();
      });
    }
    for (let count = config.retellers; count > 0; count--) {
      this.employ((client) => new Retelling(client, RETELLING_PAUSE_MS));
    }
    for (let count = config.pipeliners; count > 0; count--) {
      this.employ((client) => new Pipelining(client, PIPELINING_PAUSE_MS));
    }
    for (let count = config.administrators; count > 0; count--) {
      this.employ((client) => new Administering(client, ADMINISTERING_PAUSE_MS));
    }
    for (let count = config.vandals; count > 0; count--) {
      this.employ((client) => {
        const machine = client.stage.machines.get(client.name);
        if (machine !== undefined) new Vandal(client, machine, VANDAL_PAUSE_MS);
        return resting();
      });
    }
    for (const draw of config.groups) {
      for (let place = 0; place < draw.members; place++) {
        this.employ((client) => new GroupMember(client, draw, place));
      }
    }
    if (config.transactions !== undefined) {
      this.transactions = new TransactionWork(config.transactions);
      for (const job of this.transactions.jobs()) {
        this.employ((client) => job(client.transactional()));
      }
    }
    if (config.groups.length > 0) {
      const groupIds = config.groups.map(({ options }) => options.groupId);
      this.employ((client) => new GroupWatching(client, groupIds, WATCHING_PAUSE_MS));
    }
  }

  groupMembers(): GroupMember[] {
    const works: unknown[] = this.employed.map(({ work }) => work);
    return works.filter((work) => work instanceof GroupMember);
  }

  /** Creates a persistent producer for probing the node after the faults have stopped. */
  static probing(client: SimClient): Producing {
    return new Producing(client, {
      acks: -1,
      idempotent: true,
      lingerMs: 0,
      batchBytesMax: 10_000,
      inFlightMax: 5,
      attemptsMax: 1_000,
      compression: "none",
      meanPauseMs: 1_000_000_000,
      burstMax: 1,
      underWayMax: 0,
    });
  }

  /** Fault: kills a random client and starts a replacement. */
  replaceOne(prng: Prng): void {
    const employed = prng.pick(this.employed);
    employed.client.end();
    employed.client = this.newClient();
    employed.work = employed.job(employed.client);
  }

  /** Stops all clients from starting new work. */
  quiet(): void {
    for (const { work } of this.employed) work.quiet = true;
  }

  /** Returns the number of records whose outcome is still pending. */
  underWay(): number {
    return this.employed.reduce((sum, { work }) => sum + work.underWay, 0);
  }

  end(): void {
    for (const { client } of this.employed) client.end();
  }

  private employ(job: Job): void {
    const client = this.newClient();
    this.employed.push({ client, job, work: job(client) });
  }
}

function resting(): { quiet: boolean; underWay: number } {
  return { quiet: false, underWay: 0 };
}

/** Picks a start offset: usually the earliest, sometimes a random known one. */
function anOffset(client: SimClient, topic: string, index: number): number | "earliest" {
  const { history } = client.stage;
  const known = [...history.partition(topic, index).idAt.keys()];
  return known.length === 0 || client.prng.chance(0.6) ? "earliest" : client.prng.pick(known);
}
