// Starts all clients of a single-node world, replaces those that a fault kills, and winds them
// down.

import type { Prng } from "../../../src/base/prng.ts";
import type { WorldConfig } from "../worlds/single/config.ts";
import { TransactionWork } from "./transactions/workload.ts";
import { AdminClient } from "./admin.ts";
import { ConsumerClient } from "./consumer.ts";
import { GroupMember } from "./groups/member.ts";
import { OffsetWatcher } from "./groups/offset-watcher.ts";
import { PipeliningClient } from "./pipeliner.ts";
import { ProducerClient } from "./producer.ts";
import { ResendingClient } from "./resender.ts";
import type { SimClient } from "./sim-client.ts";
import { MalformedClient } from "./malformed-client.ts";

const RESEND_PAUSE_MS = 30;
const PIPELINING_PAUSE_MS = 500;
const ADMINISTERING_PAUSE_MS = 150;
const MALFORMED_PAUSE_MS = 200;
const WATCHING_PAUSE_MS = 400;

type Job = (client: SimClient) => { quiet: boolean; readonly underWay: number };
type RunningJob = { client: SimClient; work: ReturnType<Job>; readonly job: Job };

export class ClientPool {
  readonly transactions: TransactionWork | undefined;
  private readonly running: RunningJob[] = [];
  private readonly newClient: () => SimClient;

  constructor(config: WorldConfig, newClient: () => SimClient) {
    this.newClient = newClient;
    for (const options of config.producers) {
      this.add((client) => new ProducerClient(client, options));
    }
    for (const options of [...config.consumers, ...config.crowd]) {
      this.add((client) => {
        const consuming = new ConsumerClient(client, options);
        consuming.start((topic, index) => anOffset(client, topic, index));
        return resting();
      });
    }
    for (let count = config.resenders; count > 0; count--) {
      this.add((client) => new ResendingClient(client, RESEND_PAUSE_MS));
    }
    for (let count = config.pipeliners; count > 0; count--) {
      this.add((client) => new PipeliningClient(client, PIPELINING_PAUSE_MS));
    }
    for (let count = config.administrators; count > 0; count--) {
      this.add((client) => new AdminClient(client, ADMINISTERING_PAUSE_MS));
    }
    for (let count = config.malformedClients; count > 0; count--) {
      this.add((client) => {
        const machine = client.stage.machines.get(client.name);
        if (machine !== undefined) new MalformedClient(client, machine, MALFORMED_PAUSE_MS);
        return resting();
      });
    }
    for (const draw of config.groups) {
      for (let place = 0; place < draw.members; place++) {
        this.add((client) => new GroupMember(client, draw, place));
      }
    }
    if (config.transactions !== undefined) {
      this.transactions = new TransactionWork(config.transactions);
      for (const job of this.transactions.jobs()) {
        this.add((client) => job(client.transactional()));
      }
    }
    if (config.groups.length > 0) {
      const groupIds = config.groups.map(({ options }) => options.groupId);
      this.add((client) => new OffsetWatcher(client, groupIds, WATCHING_PAUSE_MS));
    }
  }

  groupMembers(): GroupMember[] {
    const works: unknown[] = this.running.map(({ work }) => work);
    return works.filter((work) => work instanceof GroupMember);
  }

  /** Creates a persistent producer for probing the node after the faults have stopped. */
  static probing(client: SimClient): ProducerClient {
    return new ProducerClient(client, {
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
    const running = prng.pick(this.running);
    running.client.end();
    running.client = this.newClient();
    running.work = running.job(running.client);
  }

  /** Stops all clients from starting new work. */
  quiet(): void {
    for (const { work } of this.running) work.quiet = true;
  }

  /** Returns the number of records whose outcome is still pending. */
  underWay(): number {
    return this.running.reduce((sum, { work }) => sum + work.underWay, 0);
  }

  end(): void {
    for (const { client } of this.running) client.end();
  }

  private add(job: Job): void {
    const client = this.newClient();
    this.running.push({ client, job, work: job(client) });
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
