// Runs the Sockets contract against TCP and the simulator.

import assert from "node:assert/strict";
import { connect } from "node:net";
import { describe, it } from "node:test";
import { tcpSockets } from "../../src/net/sockets.ts";
import { Life } from "../../simulator/src/core/life.ts";
import { calmNetwork, SimNetwork } from "../../simulator/src/twins/network.ts";
import type { NetworkOptions } from "../../simulator/src/twins/network.ts";
import { Scheduler } from "../../simulator/src/core/scheduler.ts";
import { SimMachine, SimSockets } from "../../simulator/src/twins/sockets.ts";
import { socketsContract } from "./sockets.contract.ts";
import type { SocketsUnderTest } from "./sockets.contract.ts";
import { realProgress, simProgress } from "./support.ts";
import { tlsContract, tlsSettings } from "./tls.contract.ts";
import { certificateFile } from "../support/certificates.ts";

const tcp: SocketsUnderTest = {
  server: tcpSockets,
  neighbour: tcpSockets,
  client: tcpSockets,
  host: "127.0.0.1",
  progress: realProgress,
  shares: process.platform === "linux",
  holds: process.platform === "linux",
};
const file = (name: Parameters<typeof certificateFile>[0]) => ({
  file: certificateFile(name),
  password: null,
});
const certificates = {
  node: file("authority-node"),
  authority: file("authority"),
  client: file("authority-node"),
  stranger: file("stranger-node"),
  clientName: "CN=gofka-test-node",
};

socketsContract("TCP", () => tcp);
socketsContract("TLS", () => ({
  ...tcp,
  tls: {
    listens: tlsSettings(certificates.node),
    dials: { authorities: certificates.authority, checksHost: true },
  },
}));
tlsContract("TLS", () => ({ ...tcp, certificates }));

/** Records whether each simulated system lets listeners share an address. */
const systems = new Set<boolean>();

function simulated(seed: number, options: NetworkOptions): SocketsUnderTest {
  const scheduler = new Scheduler(seed);
  const network = new SimNetwork(scheduler, options);
  const machines = new Map(
    ["server", "client"].map((name) => [name, new SimMachine(network, name)] as const),
  );
  const socketsOf = (name: string): SimSockets =>
    new SimSockets(new Life(scheduler, name), machines.get(name)!, machines);
  systems.add(machines.get("server")!.canSharePorts);
  return {
    server: socketsOf("server"),
    neighbour: socketsOf("server"),
    client: socketsOf("client"),
    host: "server",
    progress: simProgress(scheduler),
    shares: machines.get("server")!.canSharePorts,
    holds: true,
  };
}

for (const seed of [1, 2, 3, 4]) {
  socketsContract(`simulated, seed ${seed}`, () => simulated(seed, calmNetwork));
}
const rough = { latencyMs: 2, windowBytes: 50_000, segmentBytesMax: 1500, stragglersPerMille: 100 };
for (const seed of [5, 6]) {
  socketsContract(`simulated, rough, seed ${seed}`, () => simulated(seed, rough));
}

const text = (of: string) => ({ text: of, password: null });
tlsContract("simulated", () => ({
  ...simulated(7, calmNetwork),
  certificates: {
    node: text("ours/node"),
    authority: text("ours"),
    client: text("ours/CN=alice"),
    stranger: text("theirs/CN=alice"),
    clientName: "CN=alice",
  },
}));

describe("simulated systems", () => {
  it("include some that share ports and some that don't", () => assert.equal(systems.size, 2));
});

describe("TCP", () => {
  it("reports a reset by the peer as a fault", async () => {
    const closings: unknown[] = [];
    let port = 0;
    const listener = tcpSockets.listen(
      { host: "127.0.0.1", port: 0, shared: false },
      {
        listening: (address) => (port = address.port),
        failed: () => {},
        connection: () => ({
          bytes: () => {},
          drained: () => {},
          closed: (fault) => closings.push(fault),
        }),
      },
    );
    await realProgress.until(() => port !== 0);
    const socket = connect(port, "127.0.0.1");
    socket.on("connect", () => socket.resetAndDestroy());
    await realProgress.until(() => closings.length > 0);
    assert.equal((closings[0] as { fault: string }).fault, "ECONNRESET");
    await new Promise<void>((resolve) => listener.close(resolve));
  });
});
