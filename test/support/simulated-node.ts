// A single simulated node, plus a machine for its clients.

import assert from "node:assert/strict";
import type { BrokerSettings } from "../../src/config/broker-config.ts";
import type { Cluster } from "../../clients/node/src/cluster.ts";
import { SimClock, SimWall } from "../../simulator/src/twins/clock.ts";
import { SimDisk } from "../../simulator/src/twins/disk.ts";
import { Life } from "../../simulator/src/core/life.ts";
import { SimNetwork } from "../../simulator/src/twins/network.ts";
import { SimPeerNetwork } from "../../simulator/src/twins/peers.ts";
import { SimRandom } from "../../simulator/src/twins/random.ts";
import { Scheduler } from "../../simulator/src/core/scheduler.ts";
import { SimNode } from "../../simulator/src/worlds/sim-node.ts";
import { SimMachine, SimSockets } from "../../simulator/src/twins/sockets.ts";

/** The node's settings must advertise this address. */
export const simulatedAddress = { host: "node", port: 9092 };

export class SimulatedNode {
  readonly scheduler: Scheduler;
  readonly disk: SimDisk;
  readonly node: SimNode;
  /** Reason for each exit of the process. */
  readonly failures: string[] = [];
  /** Events logged at level `error`. */
  readonly errors: string[] = [];
  /** Ports for clients. */
  readonly ports: ConstructorParameters<typeof Cluster>[0];

  /** Starts the node and waits until it's up. */
  constructor(seed: number, config: BrokerSettings, workers: number) {
    const scheduler = new Scheduler(seed);
    this.scheduler = scheduler;
    this.disk = new SimDisk(scheduler.stream("disk"));
    const options = { latencyMs: 0.1, windowBytes: 65_536, segmentBytesMax: 1_500 };
    const network = new SimNetwork(scheduler, { ...options, stragglersPerMille: 0 });
    const machine = new SimMachine(network, simulatedAddress.host);
    const desk = new SimMachine(network, "desk");
    const machines = new Map([machine, desk].map((each) => [each.name, each]));
    const peers = new SimPeerNetwork(network);
    const wall = new SimWall(1_700_000_000_000);
    this.node = new SimNode(
      { scheduler, machine, machines, peers, disk: this.disk, wall },
      { config, workers, timerLatenessMs: 0.1, bug: undefined },
      {
        failed: (reason) => this.failures.push(reason),
        logged: (level, event) => {
          if (level === "error") this.errors.push(event);
        },
        workerStarts: () => {},
      },
    );
    this.node.start();
    this.until("the node is up", () => this.node.state === "up");
    const life = new Life(scheduler, "desk");
    const prng = scheduler.stream("desk");
    const clock = new SimClock(life, wall, prng.stream("clock"), 0.1);
    const sockets = new SimSockets(life, desk, machines);
    this.ports = { sockets, clock, random: new SimRandom(prng.stream("random")) };
  }

  until(what: string, holds: () => boolean, withinMs = 60_000): void {
    const isDue = this.scheduler.runUntil(holds, withinMs);
    assert.ok(isDue, `${what}: not within ${withinMs} ms ${this.failures.join("; ")}`);
  }

  killAndStart(): void {
    this.node.kill();
    this.node.start();
    this.until("the node is up again", () => this.node.state === "up");
  }
}
