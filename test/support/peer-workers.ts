// Workers of several nodes on a simulated network, each with one actor that records events from its
// peers.

import assert from "node:assert/strict";
import type { PeerCommand } from "../../src/runtime/actor.ts";
import { Worker } from "../../src/runtime/worker.ts";
import type { WorkerPorts } from "../../src/runtime/ports.ts";
import { SimClock, SimWall } from "../../simulator/src/twins/clock.ts";
import { Life } from "../../simulator/src/core/life.ts";
import { calmNetwork, SimNetwork } from "../../simulator/src/twins/network.ts";
import { SimPeerNetwork, SimPeers } from "../../simulator/src/twins/peers.ts";
import { SimMachine, SimSockets } from "../../simulator/src/twins/sockets.ts";
import { SimRandom } from "../../simulator/src/twins/random.ts";
import { Scheduler } from "../../simulator/src/core/scheduler.ts";
import { memoryDisk } from "../../src/storage/memory-disk.ts";
import { talkerOn } from "./talker.ts";

export const PORT = 9093;
/** Number of workers per node, for tests that start them all. */
export const WORKERS = 3;

export function setUp(seed: number) {
  const scheduler = new Scheduler(seed);
  const network = new SimNetwork(scheduler, calmNetwork);
  const peers = new SimPeerNetwork(network);
  const machines = new Map<string, SimMachine>();
  let starts = 0;
  /** Registered incarnation of each node, shared by all nodes. */
  const runs = new Map<number, string>();
  const tellRuns = new Set<() => void>();

  /** Starts a node with one recording actor. */
  function start(
    nodeId: number,
    clusterId = "cluster",
    machine = `node-${nodeId}`,
    directoryId: string | null = null,
    workerIndex = 0,
  ) {
    const life = new Life(scheduler, `${machine}#${++starts}`);
    const logged: string[] = [];
    const place = machines.get(machine) ?? new SimMachine(network, machine);
    machines.set(machine, place);
    const talker = talkerOn(machine, workerIndex);
    const { heard } = talker;
    const prng = scheduler.stream(life.name);
    const ports = {
      clock: new SimClock(life, new SimWall(0), prng.stream("clock"), 1),
      random: new SimRandom(prng.stream("random")),
      links: {
        workerIndex,
        workerCount: WORKERS,
        metadataWorkerIndex: workerIndex,
        subscribe: () => {},
      },
      disk: memoryDisk(),
      peers: new SimPeers(peers, machine, life),
      sockets: new SimSockets(life, place, machines),
      log: { write: (_level: string, event: string) => logged.push(event) },
    } as unknown as WorkerPorts;
    const worker = new Worker(ports, [talker.kind], {
      ended: ({ kind: end, detail }) => assert.equal(end, "stopped", detail),
      stopNode: (reason) => assert.fail(reason),
    });
    worker.spawn({ kind: "talker" }, "0", {});
    const command = (what: PeerCommand): void => {
      worker.askFromOutside({ kind: "talker", key: "0" }, "do", what, 1, () => {});
    };
    command({ do: "subscribe", lane: "control", channel: "talk" });
    command({ do: "subscribe", lane: "bulk", channel: "talk" });
    command({
      do: "join",
      hello: { clusterId, nodeId, directoryId },
      listen: { host: machine, port: PORT + workerIndex },
    });
    if (workerIndex === 0) runs.set(nodeId, life.name);
    const run = runs.get(nodeId);
    const joinBulk = (): void => {
      // A replaced incarnation gets no more updates.
      if (runs.get(nodeId) !== run) return;
      const known = [...runs].map(([id, incarnationId]) => ({ nodeId: id, incarnationId }));
      const hello = { clusterId, nodeId, directoryId: null };
      command({ do: "joinBulk", hello, runs: known });
    };
    tellRuns.add(joinBulk);
    life.onEnd(() => tellRuns.delete(joinBulk));
    for (const tell of tellRuns) tell();
    return {
      talker,
      heard,
      logged,
      command,
      worker,
      machine,
      kill: () => life.end(),
      dial: (to: number) =>
        command({
          do: "dial",
          lane: "control",
          nodeId: to,
          address: { host: `node-${to}`, port: PORT },
        }),
      say: (to: number, message: unknown) =>
        command({ do: "send", lane: "control", nodeId: to, channel: "talk", message }),
      messages: (event = "message") =>
        heard.filter((each) => each.event === event).map(({ message }) => message),
      /** Returns the number of streams to a node, as the actor sees it. */
      streams: (to: number) =>
        heard.reduce((count, { event, nodeId: about }) => {
          if (about !== to) return count;
          return event === "opened" ? 1 : event === "closed" ? 0 : count;
        }, 0),
    };
  }
  const until = (what: string, condition: () => boolean): void =>
    assert.ok(scheduler.runUntil(condition, 60_000), what);
  /** Returns the open connection ends on all machines. */
  const connections = () => [...machines.values()].flatMap((machine) => machine.connections());
  return { scheduler, network, machines, peers, connections, runs, start, until };
}
