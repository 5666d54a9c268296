// A minimal node that keeps sending "hello" to another node on both lanes, and prints a line for
// each one that it receives. Arguments: its id and host, then the other node's id and host.

import { grpcPeers } from "../../src/net/peers.ts";
import { tcpSockets } from "../../src/net/sockets.ts";
import type { PeerCommand } from "../../src/runtime/actor.ts";
import type { WorkerPorts } from "../../src/runtime/ports.ts";
import { realClock } from "../../protocol/src/adapters/clock.ts";
import { realRandom } from "../../protocol/src/adapters/random.ts";
import { Worker } from "../../src/runtime/worker.ts";
import { memoryDisk } from "../../src/storage/memory-disk.ts";
import { PORT } from "./peer-workers.ts";
import { CLIENT_PORT, talkerOn } from "./talker.ts";

const SAY_AGAIN_MS = 50;
const [ownId = "", host = "", otherId = "", otherHost = ""] = process.argv.slice(2);
const nodeId = Number(otherId);
const { kind, heard } = talkerOn(host, 0);
const ports = {
  clock: realClock,
  random: realRandom,
  links: { workerIndex: 0, workerCount: 1, metadataWorkerIndex: 0, subscribe: () => {} },
  disk: memoryDisk(),
  sockets: tcpSockets,
  peers: grpcPeers(null),
  log: { write: () => {} },
} as unknown as WorkerPorts;
const worker = new Worker(ports, [kind], { ended: () => {}, stopNode: () => {} });
worker.spawn({ kind: "talker" }, "0", {});
const command = (what: PeerCommand): void =>
  worker.askFromOutside({ kind: "talker", key: "0" }, "do", what, 1, () => {});

const hello = { clusterId: "cluster", nodeId: Number(ownId), directoryId: null };
const runs = [ownId, otherId].map((id) => ({ nodeId: Number(id), incarnationId: `run of ${id}` }));
command({ do: "join", hello, listen: { host, port: PORT } });
command({ do: "joinBulk", hello, runs });
for (const lane of ["control", "bulk"] as const) {
  const address = { host: otherHost, port: lane === "bulk" ? CLIENT_PORT : PORT };
  command({ do: "subscribe", lane, channel: "talk" });
  command({ do: "dial", lane, nodeId, address });
  const say = { do: "send", lane, nodeId, channel: "talk", message: "hello" } as const;
  setInterval(() => command(say), SAY_AGAIN_MS);
}
setInterval(() => {
  for (const { event } of heard.splice(0)) {
    if (event.endsWith("message")) process.stdout.write(`${event}\n`);
  }
}, SAY_AGAIN_MS);
