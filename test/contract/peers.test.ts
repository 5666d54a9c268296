// Runs the Peers contract against gRPC and the simulator.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { nodeUri } from "../../protocol/src/base/node-certificate.ts";
import { keyPem, makeIdentity } from "../../src/cli/secure/certificates.ts";
import { grpcPeers } from "../../src/net/peers.ts";
import { tcpSockets } from "../../src/net/sockets.ts";
import { realClock } from "../../protocol/src/adapters/clock.ts";
import { SimClock, SimWall } from "../../simulator/src/twins/clock.ts";
import { Life } from "../../simulator/src/core/life.ts";
import { calmNetwork, SimNetwork } from "../../simulator/src/twins/network.ts";
import { SimPeerNetwork, SimPeers } from "../../simulator/src/twins/peers.ts";
import { Scheduler } from "../../simulator/src/core/scheduler.ts";
import { SimMachine, SimSockets } from "../../simulator/src/twins/sockets.ts";
import { memoryDisk } from "../../src/storage/memory-disk.ts";
import { bulkPeers } from "../support/bulk-peers.ts";
import { nodeTls, testTls } from "../support/certificates.ts";
import { peersContract } from "./peers.contract.ts";
import { realProgress, simProgress } from "./support.ts";

for (const tls of [null, testTls("authority")]) {
  peersContract(tls === null ? "gRPC" : "gRPC with TLS", () => ({
    server: grpcPeers(tls),
    client: grpcPeers(tls),
    host: "127.0.0.1",
    progress: realProgress,
  }));
}

const bulk = ["bulk", "bulk"] as const;
const realPorts = { clock: realClock, disk: memoryDisk(), sockets: tcpSockets };
peersContract(
  "TCP",
  () => {
    const peers = bulkPeers(realPorts, 1);
    return { server: peers, client: peers, host: "127.0.0.1", progress: realProgress };
  },
  bulk,
);

const nodes = await makeIdentity({ name: [["CN", "nodes"]], days: 1, isAuthority: true });
const stored = (text: string) => ({ text, password: null });
/** Returns bulk peers that use mutual TLS. */
async function certified(nodeId: number) {
  const own = await makeIdentity({ name: [["CN", "node"]], days: 1, uri: nodeUri(nodeId) }, nodes);
  const both = stored(keyPem(own) + own.certificate);
  const { dials: bulkTls, listens } = nodeTls(both, stored(nodes.certificate), true);
  const sockets = { ...tcpSockets, bulkTls, nodeTls: listens };
  return () => bulkPeers({ ...realPorts, sockets }, 1);
}
const [certifiedServer, certifiedClient] = [await certified(1), await certified(2)];
peersContract(
  "TLS among nodes",
  () => ({
    server: certifiedServer(),
    client: certifiedClient(),
    host: "127.0.0.1",
    progress: realProgress,
  }),
  bulk,
);

function simulated(seed: number) {
  const scheduler = new Scheduler(seed);
  const network = new SimNetwork(scheduler, { ...calmNetwork, stragglersPerMille: 50 });
  const peers = new SimPeerNetwork(network);
  const serverLife = new Life(scheduler, "server");
  return {
    scheduler,
    network,
    peers,
    serverLife,
    server: new SimPeers(peers, "server", serverLife),
    client: new SimPeers(peers, "client", new Life(scheduler, "client")),
    host: "server",
    progress: simProgress(scheduler),
  };
}

function simulatedBulk(seed: number, isCertified = false) {
  const scheduler = new Scheduler(seed);
  const network = new SimNetwork(scheduler, { ...calmNetwork, stragglersPerMille: 50 });
  const machines = new Map(
    ["server", "client"].map((name) => [name, new SimMachine(network, name)]),
  );
  const peersOn = (name: string) => {
    const life = new Life(scheduler, name);
    const clock = new SimClock(life, new SimWall(0), scheduler.stream(name), 1);
    const plain = new SimSockets(life, machines.get(name)!, machines);
    const own = stored(`nodes/${name === "server" ? 1 : 2}`);
    const { dials: bulkTls, listens } = nodeTls(own, stored("nodes"), true);
    const sockets = isCertified ? Object.assign(plain, { bulkTls, nodeTls: listens }) : plain;
    return bulkPeers({ clock, sockets, disk: memoryDisk() }, 1);
  };
  const progress = simProgress(scheduler);
  return { server: peersOn("server"), client: peersOn("client"), host: "server", progress };
}

for (const seed of [1, 2, 3, 4]) {
  peersContract(`simulated, seed ${seed}`, () => simulated(seed));
  peersContract(`simulated TCP, seed ${seed}`, () => simulatedBulk(seed), bulk);
  peersContract(`simulated TLS, seed ${seed}`, () => simulatedBulk(seed, true), bulk);
}

describe("simulated peers", () => {
  it("lose messages in flight when a stream breaks or a process dies", () => {
    for (let seed = 1; seed <= 10; seed++) {
      const { scheduler, server, client, serverLife } = simulated(seed);
      const options = {
        hello: { clusterId: "c", nodeId: 1, directoryId: null, workerIndex: 0 },
        messageBytesMax: 100,
      };
      let port = 0;
      let received = 0;
      const closings: boolean[] = [];
      server.listen({ host: "server", port: 0 }, options, {
        listening: (address) => (port = address.port),
        failed: () => assert.fail(),
        accepted: () => ({ message: () => (received += 1), drained: () => {}, closed: () => {} }),
      });
      scheduler.runFor(10);
      client.connect({ host: "server", port }, "snapshot", options, {
        opened: (_, stream) => {
          for (let number = 0; number < 50; number++) stream.send(new Uint8Array(10));
        },
        message: () => {},
        drained: () => {},
        closed: ({ ok }) => closings.push(ok),
      });
      scheduler.runUntil(() => received >= 10, 1_000);
      serverLife.end();
      scheduler.runFor(1_000);
      assert.deepEqual(closings, [false]);
      assert.ok(received < 50);
    }
  });

  it("notify the accepting side if the dialer is already gone", () => {
    const { scheduler, network, server, client } = simulated(1);
    const options = {
      hello: { clusterId: "c", nodeId: 1, directoryId: null, workerIndex: 0 },
      messageBytesMax: 100,
    };
    const received: string[] = [];
    const deaf = { message: () => {}, drained: () => {} };
    server.listen({ host: "server", port: 1 }, options, {
      listening: () => {},
      failed: () => assert.fail(),
      accepted: () => {
        received.push("let in");
        return { ...deaf, closed: ({ ok }) => received.push(ok ? "closed" : "broken") };
      },
    });
    network.cut("client", "server");
    client.connect({ host: "server", port: 1 }, "control", options, {
      ...deaf,
      opened: () => assert.fail(),
      closed: () => received.push("given up"),
    });
    scheduler.runFor(20_000);
    network.mendAll();
    scheduler.runFor(1_000);
    assert.deepEqual(received, ["given up", "let in", "broken"]);
  });
});
