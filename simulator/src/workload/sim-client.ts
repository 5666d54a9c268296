// A simulated client process, with its own clock, watched sockets and cluster metadata. All its
// activity stops when it ends.

import { Cluster } from "../../../clients/node/src/cluster.ts";
import type { ClientPorts } from "../../../clients/node/src/connection.ts";
import type { TopicPartition } from "../../../clients/node/src/group/topic-partition.ts";
import type { Prng } from "../../../src/base/prng.ts";
import type { Clock, SocketAddress } from "../../../src/runtime/ports.ts";
import type { WireWatch } from "../checkers/wire-watch.ts";
import type { SimWall } from "../twins/clock.ts";
import { SimClock } from "../twins/clock.ts";
import { Freezer } from "../core/freezer.ts";
import type { GroupHistories } from "./groups/history.ts";
import type { History } from "./history.ts";
import { Life } from "../core/life.ts";
import { SimRandom } from "../twins/random.ts";
import type { Scheduler } from "../core/scheduler.ts";
import type { SimMachine } from "../twins/sockets.ts";
import { SimSockets } from "../twins/sockets.ts";
import type { TransactionalClient } from "./transactions/client.ts";
import type { Verdict } from "../core/verdict.ts";

/** State shared by all clients of a world. */
export type Stage = {
  readonly scheduler: Scheduler;
  readonly machines: Map<string, SimMachine>;
  readonly wall: SimWall;
  readonly watch: WireWatch;
  readonly verdict: Verdict;
  readonly history: History;
  readonly groups: GroupHistories;
  readonly broker: SocketAddress;
  readonly requestTimeoutMs: number;
  readonly topics: readonly { readonly name: string; readonly partitions: number }[];
  /** Returns the number of worker and node crashes so far. */
  deaths(): number;
};

export class SimClient {
  readonly name: string;
  readonly stage: Stage;
  readonly life: Life;
  readonly prng: Prng;
  readonly ports: ClientPorts;
  readonly clock: Clock;
  readonly freezer = new Freezer();
  private made: Cluster | undefined;

  constructor(stage: Stage, machine: SimMachine, name: string) {
    const { scheduler, machines, wall, watch } = stage;
    this.name = name;
    this.stage = stage;
    this.life = new Life(scheduler, name);
    this.prng = scheduler.stream(`client ${name}`);
    const { freezer } = this;
    const clock = new SimClock(this.life, wall, this.prng.stream("clock"), 0.5);
    this.clock = freezer.clock(clock);
    const sockets = watch.watch(new SimSockets(this.life, machine, machines), this.life);
    const random = new SimRandom(this.prng.stream("random"));
    this.ports = { sockets: freezer.sockets(sockets), clock: this.clock, random };
  }

  get cluster(): Cluster {
    this.made ??= new Cluster(this.ports, {
      bootstrap: [this.stage.broker],
      clientId: this.name,
      requestTimeoutMs: this.stage.requestTimeoutMs,
      allowAutoTopicCreation: false,
    });
    return this.made;
  }

  nowMs(): number {
    return this.stage.scheduler.nowMs();
  }

  /** Calls `run` at random intervals with the given mean, until it returns false. */
  every(meanMs: number, run: () => boolean | void): void {
    this.clock.startTimer(meanMs * (0.1 + 1.8 * this.prng.float()), () => {
      if (run() !== false) this.every(meanMs, run);
    });
  }

  /** Refreshes metadata until all of the world's topics are known. */
  learn(done: () => void): void {
    const names = this.stage.topics.map(({ name }) => name);
    this.cluster.refresh(names, () => {
      if (names.every((name) => this.cluster.topic(name) !== undefined)) done();
      else this.clock.startTimer(100, () => this.learn(done));
    });
  }

  transactional(): TransactionalClient {
    const { name, cluster, prng, stage, clock } = this;
    return {
      name,
      cluster,
      prng,
      verdict: stage.verdict,
      nowMs: () => this.nowMs(),
      after: (delayMs, run) => void clock.startTimer(delayMs, run),
    };
  }

  end(): void {
    this.life.end();
  }
}

export function allPartitions(topics: Stage["topics"]): TopicPartition[] {
  return topics.flatMap(({ name: topic, partitions }) =>
    Array.from({ length: partitions }, (_, partition) => ({ topic, partition })),
  );
}
