// Compares the two transports between nodes: gRPC for the control lane and plain TCP for the bulk
// lane. Messages are encoded and decoded as in a node. Prints a Markdown table.
//
//   node bench/lanes.ts [--megabytes 2000] [--pairs 1,2]

import { spawn } from "node:child_process";
import { createInterface } from "node:readline";
import { parseArgs } from "node:util";
import { BufferPool } from "../protocol/src/base/buffer-pool.ts";
import type { Lease } from "../src/base/lease.ts";
import { LeasePool, release } from "../src/base/lease.ts";
import { grpcPeers } from "../src/net/peers.ts";
import { tcpSockets } from "../src/net/sockets.ts";
import { acceptBulk, BULK_PREFIX, dialBulk } from "../src/runtime/peers/bulk-stream.ts";
import {
  decodePeerMessage,
  PEER_MESSAGE_BYTES_MAX,
  peerMessageParts,
} from "../src/runtime/peers/message-codec.ts";
import type { Connection, ConnectionEvents } from "../src/runtime/ports.ts";
import type { PeerDialEvents, PeerStream, PeerStreamEvents } from "../src/runtime/ports.ts";
import { realClock } from "../protocol/src/adapters/clock.ts";
import { memoryDisk } from "../src/storage/memory-disk.ts";

const MEGABYTE = 1e6;
const host = "127.0.0.1";
/** The number of unacknowledged messages that a follower allows. */
const IN_FLIGHT = 8;
const ROUND_TRIPS = 10_000;
const buffers = new LeasePool(new BufferPool(8 * PEER_MESSAGE_BYTES_MAX), 64 * 1024);
const ports = { clock: realClock, disk: { ...memoryDisk(), buffers }, sockets: tcpSockets };
const { values: given } = parseArgs({
  options: {
    megabytes: { type: "string", default: "2000" },
    pairs: { type: "string", default: "1,2" },
    /** Set only for child processes. */
    role: { type: "string" },
    way: { type: "string" },
    port: { type: "string", default: "0" },
  },
});

function selfOf(nodeId: number) {
  const hello = { clusterId: "bench", nodeId, directoryId: null, workerIndex: 0 };
  const runOf = (node: number): string => `run of ${node}`;
  return { hello, messageBytesMax: PEER_MESSAGE_BYTES_MAX, runOf, isWorker: () => true };
}

function cpuSeconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
}

/** Acknowledges each message with its size. */
function receiving(stream: PeerStream): PeerStreamEvents {
  let before: number | undefined;
  return {
    message: (bytes) => {
      if (bytes.length > MEGABYTE) before ??= cpuSeconds();
      const decoded = decodePeerMessage(bytes);
      if (!decoded.ok) throw new Error(decoded.detail);
      stream.send(...peerMessageParts(["have", bytes.length]));
      const [, { bytes: blob }] = decoded.value as [string, { bytes: Lease }];
      release(blob);
    },
    drained: () => {},
    closed: () => {
      process.stdout.write(`${cpuSeconds() - (before ?? 0)}\n`);
      setTimeout(() => process.exit(), 10);
    },
  };
}

function receive(way: string): void {
  const listening = ({ port }: { port: number }): void => void process.stdout.write(`${port}\n`);
  const failed = (fault: unknown): never => {
    throw new Error(JSON.stringify(fault));
  };
  const self = selfOf(2);
  if (way === "gRPC") {
    const accepted = (_: unknown, stream: PeerStream) => receiving(stream);
    return void grpcPeers(null).listen({ host, port: 0 }, self, { listening, failed, accepted });
  }
  const connection = (each: Connection): ConnectionEvents => {
    let events: ConnectionEvents | undefined;
    return {
      bytes: (chunk) => {
        if (events !== undefined) return events.bytes(chunk);
        const rest = chunk.subarray(BULK_PREFIX.length);
        events = acceptBulk(ports, each, rest, self, (_, stream) => receiving(stream));
      },
      drained: () => events?.drained(),
      closed: (fault) => events?.closed(fault),
    };
  };
  tcpSockets.listen({ host, port: 0, shared: false }, { listening, failed, connection });
}

type Sent = { readonly seconds: number; readonly cpu: number; readonly tripUs: number };

function send(way: string, port: number, megabytes: number): void {
  const blob = new Uint8Array(MEGABYTE).fill(7);
  const tripsMs: number[] = [];
  let stream: PeerStream;
  let tripAtMs = 0;
  let startedMs = 0;
  let cpuBefore = 0;
  let sent = 0;
  let answered = 0;
  const sendTrip = (): void => {
    tripAtMs = performance.now();
    stream.send(...peerMessageParts(["records", { sub: 1, bytes: blob.subarray(0, 200) }]));
  };
  const sendBlob = (): void => {
    sent += 1;
    stream.send(...peerMessageParts(["records", { sub: 1, bytes: blob }]));
  };
  const message = (): void => {
    if (tripsMs.length < ROUND_TRIPS) {
      tripsMs.push(performance.now() - tripAtMs);
      if (tripsMs.length < ROUND_TRIPS) return sendTrip();
      [startedMs, cpuBefore] = [performance.now(), cpuSeconds()];
      for (let n = 0; n < IN_FLIGHT; n++) sendBlob();
      return;
    }
    answered += 1;
    if (sent < megabytes) return sendBlob();
    if (answered < megabytes) return;
    const seconds = (performance.now() - startedMs) / 1_000;
    const tripUs = tripsMs.sort((a, b) => a - b)[ROUND_TRIPS / 2]! * 1_000;
    process.stdout.write(`${JSON.stringify({ seconds, cpu: cpuSeconds() - cpuBefore, tripUs })}\n`);
    stream.close();
  };
  const events: PeerDialEvents = {
    opened: (_, opened) => {
      stream = opened;
      sendTrip();
    },
    message,
    drained: () => {},
    closed: () => process.exit(),
  };
  const to = { host, port };
  if (way === "gRPC") grpcPeers(null).connect(to, "snapshot", selfOf(1), events);
  else dialBulk(ports, { nodeId: 2, workerIndex: 0 }, to, selfOf(1), events);
}

function start(role: string, way: string, port = 0) {
  const words = [import.meta.filename, "--role", role, "--way", way, "--port", String(port)];
  const child = spawn(process.execPath, [...words, "--megabytes", given.megabytes], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  return async (): Promise<string> => (await lines.next()).value ?? "";
}

async function pair(way: string): Promise<Sent> {
  const receiver = start("receive", way);
  const sender = start("send", way, Number(await receiver()));
  const sent = JSON.parse(await sender()) as Sent;
  return { ...sent, cpu: sent.cpu + Number(await receiver()) };
}

async function main(): Promise<void> {
  const megabytes = Number(given.megabytes);
  console.log("| transport | process pairs | MB/s | CPU s per GB | round trip of 200 bytes, p50 |");
  console.log("| --- | --- | --- | --- | --- |");
  for (const pairs of given.pairs.split(",").map(Number)) {
    for (const way of ["gRPC", "TCP"]) {
      const all = await Promise.all(Array.from({ length: pairs }, () => pair(way)));
      const rate = all.reduce((sum, { seconds }) => sum + megabytes / seconds, 0);
      const cpu = all.reduce((sum, each) => sum + each.cpu, 0) / ((pairs * megabytes) / 1_000);
      const tripUs = all.reduce((sum, each) => sum + each.tripUs, 0) / pairs;
      const figures = [rate.toFixed(0), cpu.toFixed(2), `${tripUs.toFixed(0)} us`];
      console.log(`| ${[way, pairs, ...figures].join(" | ")} |`);
    }
  }
}

if (given.role === "receive") receive(given.way!);
else if (given.role === "send") send(given.way!, Number(given.port), Number(given.megabytes));
else await main();
