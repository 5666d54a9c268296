// What every worker thread imports: the threads bring clock, random, links, jobs and log, this module
// adds the real disk, sockets and peers, and node-worker.ts builds the worker from them.
//
// Runs on: worker thread (and the main thread inline).

import { totalmem } from "node:os";
import type { NodeTls } from "../../protocol/src/base/tls-settings.ts";
import { nativePackages, onMissingNative } from "../../protocol/src/codec/native.ts";
import { isOnlyVoter } from "../config/quorum.ts";
import type { BrokerSettings } from "../config/broker-config.ts";
import { dialsWith } from "../config/listener-security.ts";
import { grpcPeers } from "../net/peers.ts";
import { tcpSockets } from "../net/sockets.ts";
import { createNodeWorker } from "../node/node-worker.ts";
import type { NodeWorkerSettings } from "../node/node-worker.ts";
import type { Disk, Logger } from "../runtime/ports.ts";
import type { CreateWorker, ThreadPorts } from "../runtime/threads/worker-module.ts";
import { guardedDisk } from "../storage/directory-lock/guarded-disk.ts";
import type { SharedLease } from "../storage/directory-lock/lease.ts";
import { leavesReserve, reserveBytesOf } from "../storage/disk-reserve.ts";
import { descriptorLimit, shareDescriptors } from "../storage/real-disk/descriptors.ts";
import { realDisk } from "../storage/real-disk/disk.ts";
import { memoryDisk } from "../storage/memory-disk.ts";
import { spansPort } from "../tracing/spans-port.ts";

const reserve = { bytesOf: reserveBytesOf, isLeftBy: leavesReserve };

export type RealWorkerSettings = NodeWorkerSettings & {
  /** Nothing is kept on disk; the data lives and dies with its thread. */
  readonly inMemory: boolean;
  /** What nodes prove themselves with to one another; null: with nothing. */
  readonly nodeTls: NodeTls | null;
  /**
   * What each of the workers may have under way in the thread pool for each data directory, where one is
   * to be left for another.
   */
  readonly poolThreadsMax: number;
  /** Of data directories that may be taken over by another machine. */
  readonly leases: readonly SharedLease[];
  /** A byte for each native package: whether one of the workers has warned of its absence. */
  readonly warnedOf: SharedArrayBuffer;
};

/** In a thread of its own: what it has open is closed with the thread. */
export const createWorker: CreateWorker = (ports, settings, events) => {
  return workerOn(diskFor(ports, settings as RealWorkerSettings))(ports, settings, events);
};

/**
 * For a thread that has other things to do as well. One disk for all incarnations of the worker: its descriptors,
 * or its memory, are the node's. A write still under way when one of them dies would land in what the next one
 * has opened.
 */
export function lastingWorker(
  config: BrokerSettings,
  inMemory: boolean,
  sockets = tcpSockets,
): LastingWorker {
  if (inMemory) return { createWorker: workerOn(memoryDisk(), sockets), close: () => {} };
  const { openFilesMax } = shareDescriptors(descriptorLimit(), 1);
  const roots = rootsOf(config);
  const disk = realDisk({ onTheSpotBytesMax: Infinity, openFilesMax, roots, reserve });
  return { createWorker: workerOn(disk, sockets), close: () => disk.close() };
}

export type LastingWorker = { readonly createWorker: CreateWorker; readonly close: () => void };

/** Directories that may be disks of their own. */
function rootsOf({ logDirectories, metadataLogDirectory }: BrokerSettings): string[] {
  return [...logDirectories, metadataLogDirectory];
}

/** The metadata's syncs may take whatever thread there is: one is left for them. */
export function diskFor(
  { links }: ThreadPorts,
  { config, inMemory, poolThreadsMax }: RealWorkerSettings,
): Disk {
  if (inMemory) return memoryDisk();
  const { openFilesMax } = shareDescriptors(descriptorLimit(), links.workerCount);
  const isAside = links.workerIndex >= links.workerCount;
  const shared = {
    poolThreadsMax,
    roots: rootsOf(config),
    reserve,
    avoidsWaiting: config.quorum.listen !== null && !isOnlyVoter(config),
  };
  // A write on the spot would stop the metadata worker, and the node's heartbeats with it, on a disk that hangs.
  return realDisk({ openFilesMax, ...(isAside ? { onTheSpotBytesMax: -1 } : shared) });
}

/** On a disk that may outlive it. */
export function workerOn(disk: Disk, tcp = tcpSockets): CreateWorker {
  return (ports, settings, events) => {
    const {
      inMemory,
      nodeTls,
      poolThreadsMax: _,
      leases,
      warnedOf,
      ...rest
    } = settings as RealWorkerSettings;
    warnOfMissingNative(ports.log, new Uint8Array(warnedOf));
    // Every worker of a node looks into the log directories; in memory each has its own.
    for (const path of inMemory ? rest.config.logDirectories : []) {
      disk.submit({ operation: "makeDirectory", args: { path } }, () => {});
    }
    const guarded = guardedDisk(disk, leases);
    const { listeners, replication } = rest.config;
    const amongNodes =
      listeners.find(({ name }) => name === replication.interBrokerListener) ?? listeners[0];
    const sockets = nodeTls?.isNamed
      ? { ...tcp, bulkTls: nodeTls.dials, nodeTls: nodeTls.listens }
      : { ...tcp, bulkTls: dialsWith(amongNodes?.security) };
    const spans = spansPort(rest.config.tracing, rest.config.nodeId, ports.log);
    const all = { ...ports, disk: guarded, sockets, peers: grpcPeers(nodeTls), spans };
    const { connectionsMax } = shareDescriptors(descriptorLimit(), ports.links.workerCount);
    const bounds = { processBytesMax: processBytesMax(), connectionsMax };
    return createNodeWorker(all, { ...rest, ...bounds }, events);
  };
}

/** By the container's limit, or the machine's memory. */
function processBytesMax(): number {
  // 0 where the system sets none, or does not tell.
  return Math.min(process.constrainedMemory() || Infinity, totalmem());
}

/** Once in a node, however many workers it has. */
function warnOfMissingNative(log: Logger, warnedOf: Uint8Array): void {
  onMissingNative((name) => {
    if (Atomics.exchange(warnedOf, nativePackages.indexOf(name), 1) === 1) return;
    const system = `${process.platform}-${process.arch}`;
    const event =
      `the package ${name} is installed without its native code for ${system}, and slower JavaScript takes its place: ` +
      "run npm install again on this system, without leaving out optional packages";
    log.write("warn", event, {});
  });
}
