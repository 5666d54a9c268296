// A client and fake brokers on one simulated network, in virtual time.

import { Prng } from "../../../src/base/prng.ts";
import type { ClientOptions } from "../src/cluster.ts";
import { Cluster } from "../src/cluster.ts";
import type { ClientPorts } from "../src/connection.ts";
import { SimClock, SimWall } from "../../../simulator/src/twins/clock.ts";
import { Life } from "../../../simulator/src/core/life.ts";
import { calmNetwork, SimNetwork } from "../../../simulator/src/twins/network.ts";
import { Scheduler } from "../../../simulator/src/core/scheduler.ts";
import { SimMachine, SimSockets } from "../../../simulator/src/twins/sockets.ts";
import { FakeBroker } from "./fake-broker.ts";

export class Stage {
  readonly scheduler: Scheduler;
  readonly prng: Prng;
  readonly ports: ClientPorts & { readonly sockets: SimSockets };
  readonly machines = new Map<string, SimMachine>();
  private readonly network: SimNetwork;

  constructor(seed = 1) {
    this.scheduler = new Scheduler(seed);
    this.prng = new Prng(seed, "test");
    this.network = new SimNetwork(this.scheduler, calmNetwork);
    const life = new Life(this.scheduler, "client");
    const sockets = new SimSockets(life, this.machine("client"), this.machines);
    const clock = new SimClock(life, new SimWall(1_700_000_000_000), this.prng.stream("clock"), 0);
    this.ports = { sockets, clock };
  }

  private machine(name: string): SimMachine {
    const machine = new SimMachine(this.network, name);
    this.machines.set(name, machine);
    return machine;
  }

  broker(nodeId = 1): FakeBroker {
    const host = `broker${nodeId}`;
    const life = new Life(this.scheduler, host);
    const sockets = new SimSockets(life, this.machine(host), this.machines);
    const after = (delayMs: number, run: () => void) => void life.after(delayMs, host, run);
    return new FakeBroker(sockets, { host, port: 9092 }, nodeId, after);
  }

  cluster(broker: FakeBroker, options: Partial<ClientOptions> = {}): Cluster {
    return new Cluster(this.ports, { bootstrap: [broker.address], ...options });
  }

  /** Runs until the condition holds. Throws if that takes more than `withinMs` of virtual time. */
  until(condition: () => boolean, withinMs = 60_000): void {
    if (!this.scheduler.runUntil(condition, withinMs)) {
      throw new Error(`never: ${condition.toString()}`);
    }
  }

  pass(ms: number): void {
    this.scheduler.runFor(ms);
  }

  /** Advances virtual time until the promise settles. */
  async settled<T>(promise: Promise<T>, withinMs = 60_000): Promise<T> {
    let isSettled = false;
    const mark = () => void (isSettled = true);
    promise.then(mark, mark);
    for (let passed = 0; !isSettled && passed < withinMs; passed += 1) {
      // Let promise continuations run between simulation steps.
      await new Promise<void>((resolve) => setImmediate(resolve));
      if (!isSettled) this.pass(1);
    }
    if (!isSettled) throw new Error("the promise is still pending");
    return promise;
  }
}
