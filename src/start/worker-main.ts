// Entry point of worker threads. The thread provides the clock, random source, links, jobs and
// logger. This module adds the real disk, sockets and peers, and node-worker.ts builds the worker
// from them.
//
// Runs on: worker thread, or the main thread when inline.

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
import { leavesReserve, reserveBytesOf } from "../storage/data-directory/disk-reserve.ts";
import { descriptorLimit, shareDescriptors } from "../storage/real-disk/descriptors.ts";
import { realDisk } from "../storage/real-disk/disk.ts";
import { memoryDisk } from "../storage/memory-disk.ts";
import { spansPort } from "../tracing/spans-port.ts";

const reserve = { bytesOf: reserveBytesOf, isLeftBy: leavesReserve };

export type RealWorkerSettings = NodeWorkerSettings & {
  /** Keep data in memory only. It's lost when the thread exits. */
  readonly inMemory: boolean;
  /** TLS settings for connections between nodes, or null for plaintext. */
  readonly nodeTls: NodeTls | null;
  /**
   * Maximum concurrent thread pool operations per worker and data directory, so that one disk can't
   * starve another.
   */
  readonly poolThreadsMax: number;
  /** Leases on data directories that another machine could take over. */
  readonly leases: readonly SharedLease[];
  /** A flag per native package, set once any worker has warned that the package is missing. */
  readonly warnedOf: SharedArrayBuffer;
};

/** Creates a worker for a dedicated thread. Its files are closed when the thread exits. */
export const createWorker: CreateWorker = (ports, settings, events) => {
  return workerOn(diskFor(ports, settings as RealWorkerSettings))(ports, settings, events);
};

/**
 * Creates an inline worker. All its incarnations share one disk, which owns the file descriptors or
 * the in-memory data. With separate disks, a dead incarnation's pending write could land in a file
 * that the next one has opened.
 */
export function lastingWorker(
  config: BrokerSettings,
  inMemory: boolean,
  sockets = tcpSockets,
): LastingWorker {
  if (inMemory) return { createWorker: workerOn(memoryDisk(), sockets), close: () => {} };
  const { openFilesMax } = shareDescriptors(descriptorLimit(), 1);
  const roots = rootsOf(config);
  const disk = realDisk({ inlineBytesMax: Infinity, openFilesMax, roots, reserve });
  return { createWorker: workerOn(disk, sockets), close: () => disk.close() };
}

export type LastingWorker = { readonly createWorker: CreateWorker; readonly close: () => void };

/** Returns the directories that may each be on a separate disk. */
function rootsOf({ logDirectories, metadataLogDirectory }: BrokerSettings): string[] {
  return [...logDirectories, metadataLogDirectory];
}

/** The metadata worker's syncs may use any pool thread. The other workers leave one free for it. */
export function diskFor(
  { links }: ThreadPorts,
  { config, inMemory, poolThreadsMax }: RealWorkerSettings,
): Disk {
  if (inMemory) return memoryDisk();
  const { openFilesMax } = shareDescriptors(descriptorLimit(), links.workerCount);
  const isMetadataWorker = links.workerIndex >= links.workerCount;
  const shared = {
    poolThreadsMax,
    roots: rootsOf(config),
    reserve,
    avoidsWaiting: config.quorum.listen !== null && !isOnlyVoter(config),
  };
  // On a hung disk, a synchronous write would block the metadata worker and the node's heartbeats.
  return realDisk({ openFilesMax, ...(isMetadataWorker ? { inlineBytesMax: -1 } : shared) });
}

/** Returns a worker factory for a disk that may outlive the workers. */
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
    // Every worker lists the log directories, and each in-memory disk starts out empty.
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

/** Returns the container's memory limit, or else the machine's memory. */
function processBytesMax(): number {
  // `constrainedMemory` returns 0 if there's no limit or it's unknown.
  return Math.min(process.constrainedMemory() || Infinity, totalmem());
}

/** Warns once per node, not once per worker. */
function warnOfMissingNative(log: Logger, warnedOf: Uint8Array): void {
  onMissingNative((name) => {
    if (Atomics.exchange(warnedOf, nativePackages.indexOf(name), 1) === 1) return;
    const system = `${process.platform}-${process.arch}`;
    const event =
      `the package ${name} is installed without its native code for ${system}, so a slower JavaScript version is used: ` +
      "run npm install again on this system, including optional packages";
    log.write("warn", event, {});
  });
}
