// Starts a node with real threads, sockets, clock, logger and data directory locks. Used by both
// the command line and the embedding API.
//
// Runs on: main thread.

import { nativePackages } from "../../protocol/src/codec/native.ts";
import type { Outcome } from "../../protocol/src/base/outcome.ts";
import { need } from "../../protocol/src/base/outcome.ts";
import { bootstrapAddress } from "../../protocol/src/base/bootstrap-address.ts";
import { isLoopback } from "../base/loopback.ts";
import { StartRefused } from "../base/start-refused.ts";
import { nodeIdIn } from "../../protocol/src/base/node-certificate.ts";
import type { NodeTls } from "../../protocol/src/base/tls-settings.ts";
import { isNextTickFake } from "../../protocol/src/base/timers.ts";
import type { NodeCounts } from "../actors/front-door/counters/reading.ts";
import type { WorkerRequests, NodeQuery } from "../node/node-worker.ts";
import type { RealWorkerSettings } from "./worker-main.ts";
import type { HttpThread } from "../http/thread.ts";
import { backgroundSockets, tcpSockets } from "../net/sockets.ts";
import type { BrokerSettings } from "../config/broker-config.ts";
import { knowsClients } from "../config/listener-security.ts";
import { reachableHost } from "../node/listener-port.ts";
import type { NodeOptions, Opened, Refused } from "../node/node.ts";
import { Node } from "../node/node.ts";
import type { Clock, Logger, SocketAddress, Threads } from "../runtime/ports.ts";
import { backgroundClock, realClock } from "../../protocol/src/adapters/clock.ts";
import { JobPool } from "../runtime/threads/jobs.ts";
import type { WorkerPool } from "../runtime/threads/worker-pool.ts";
import type { LogOptions } from "../runtime/threads/log.ts";
import { createLog } from "../runtime/threads/log.ts";
import { askForPoolThreads, poolThreads } from "../runtime/threads/pool-size.ts";
import { siblingUrl } from "../../protocol/src/adapters/sibling-url.ts";
import type { DirectoryLock } from "../storage/directory-lock/directory-lock.ts";
import { lockDirectory } from "../storage/directory-lock/directory-lock.ts";
import type { SharedLease } from "../storage/directory-lock/lease.ts";

export type StartNodeOptions = {
  readonly config: BrokerSettings;
  /** Number of worker threads. 0 runs everything on the calling thread. */
  readonly workers: number;
  readonly inMemory: boolean;
  readonly log: LogOptions;
  /** Threads that were started early. The node takes ownership of them. */
  readonly ahead?: WorkerPool | undefined;
  /** If true, the node doesn't keep the process alive. Wrap calls to it in `keepAliveDuring`. */
  readonly isBackground?: boolean;
  /** Cancels startup, which then rejects once the threads, port and directories are released. */
  readonly cancel?: AbortSignal | undefined;
  /**
   * Called after a fatal error, once all workers have stopped and the port and directories are
   * free.
   */
  readonly onFailed: (reason: string) => void;
};

export type RunningNode = {
  readonly address: SocketAddress;
  /** Address of the HTTP endpoint, or null if it's off. */
  readonly http: SocketAddress | null;
  /** Address of the console for a browser on this machine, or null if it's off. */
  readonly consoleUrl: string | null;
  /** Rejects if the worker doesn't reply. */
  query<K extends NodeQuery>(
    name: K,
    args: WorkerRequests[K]["args"],
  ): Promise<WorkerRequests[K]["reply"]>;
  /** Returns the client request counters since startup. */
  counts(): Promise<NodeCounts>;
  /** Resolves to true if every log was closed cleanly. */
  stop(withinMs: number): Promise<boolean>;
};

const FAKE_NEXT_TICK =
  "process.nextTick is faked, which breaks Node.js sockets: exclude it when you fake timers";

/**
 * Thread pool size per worker and data directory. Syncs may occupy up to half, which leaves the
 * rest for writes. Blocked threads cost almost nothing.
 */
const POOL_THREADS_PER_LANE = 32;
const POOL_THREADS_MAX = 128;
/** Long enough to open and recover a very large data directory. */
const READY_WITHIN_MS = 10 * 60_000;

export async function startNode(options: StartNodeOptions): Promise<RunningNode> {
  if (isNextTickFake()) throw new StartRefused(`cannot start: ${FAKE_NEXT_TICK}`);
  const jobs = new JobPool({
    jobModule: siblingUrl(import.meta.url, "job-main"),
    threadsMax: 1,
  });
  makeRoomInPool(options);
  // Threads are the slowest to start, so start them first.
  const threading = await (options.workers === 0 ? inlineWorker : threadedWorkers)(options, jobs);
  const lock = new DirectoryLocks(options.log);
  try {
    if (!options.inMemory) await lock.take(options.config);
    options.cancel?.throwIfAborted();
    return await startLocked(options, threading, jobs, lock);
  } catch (error) {
    // Both calls are idempotent.
    await threading.end();
    await lock.release();
    throw error;
  }
}

async function startLocked(
  options: StartNodeOptions,
  threading: Threading,
  jobs: JobPool,
  lock: DirectoryLocks,
): Promise<RunningNode> {
  const { config, workers, inMemory } = options;
  const log = await createLog(options.log, { nodeId: config.nodeId });
  for (const doubt of await listenerWarnings(config)) log.write("warn", doubt, {});
  warnOfOpenListener(config, log);
  warnOfOpenApi(config, log);
  const nodeTls = await nodeTlsOf(config);
  if (nodeTls?.isNamed !== true) warnOfUnidentifiedNodes(config, log);
  const threads = threading.threads(log);
  const ports = { threads, sockets: tcpSockets, clock: clockOf(options), log };
  const workerExtras: Omit<RealWorkerSettings, "config" | "doorCount"> = {
    inMemory,
    nodeTls,
    poolThreadsMax: poolThreadsMax(options, log),
    leases: lock.leases,
    warnedOf: new SharedArrayBuffer(nativePackages.length),
  };
  const nodeOptions: NodeOptions = {
    config,
    workerCount: Math.max(1, workers),
    hasMetadataWorker: hasMetadataWorker(options),
    readyWithinMs: READY_WITHIN_MS,
    dataOutlivesWorkers: workers === 0 || !inMemory,
    workerExtras,
  };
  let stopFollowing = (): void => {};
  let http: HttpThread | null = null;
  const release = async (): Promise<void> => {
    stopFollowing();
    await http?.end();
    await new Promise<void>((resolve) => jobs.close(resolve));
    await threading.end();
    await lock.release();
  };
  const node = new Node(ports, nodeOptions, (reason) => {
    void release().then(() => options.onFailed(reason));
  });
  http = await startHttp(options, node, log);
  stopFollowing = await followAllTokenKeys(config, node, log);
  const opened = await new Promise<Opened | Refused>((resolve) => {
    options.cancel?.addEventListener("abort", () => node.cancelStart(), { once: true });
    if (options.cancel?.aborted === true) node.cancelStart();
    node.start(resolve);
  });
  if (!opened.ok) {
    await release();
    throw new StartRefused(opened.reason);
  }
  return {
    address: opened.address,
    http: http?.address ?? null,
    consoleUrl: consoleUrlOf(config, http),
    async query<K extends NodeQuery>(name: K, args: WorkerRequests[K]["args"]) {
      type Reply = Outcome<WorkerRequests[K]["reply"]>;
      return need(await new Promise<Reply>((resolve) => node.query(name, args, resolve)));
    },
    counts: () => new Promise((resolve) => node.count(resolve)),
    async stop(withinMs) {
      if (isNextTickFake()) throw new Error(`cannot stop: ${FAKE_NEXT_TICK}`);
      const clean = await new Promise<boolean>((resolve) => node.stop(withinMs, resolve));
      await release();
      return clean;
    },
  };
}

/** Starts HTTP before the node, so that health checks can observe startup. */
async function startHttp(
  { config, isBackground = false }: StartNodeOptions,
  node: Node,
  log: Logger,
): Promise<HttpThread | null> {
  if (config.http === null) return null;
  const { answerHttp } = await import("./answer-http.ts");
  return await answerHttp(config, config.http, node, log, isBackground);
}

function consoleUrlOf({ http: settings }: BrokerSettings, http: HttpThread | null): string | null {
  if (!settings?.api || http === null) return null;
  const { host, port } = http.address;
  const address = bootstrapAddress({ host: reachableHost(host), port });
  return `${settings.tls === null ? "http" : "https"}://${address}/console/`;
}

function warnOfOpenApi({ http }: BrokerSettings, log: Logger): void {
  if (!http?.api || isLoopback(http.host)) return;
  const where = { host: http.host, port: http.port };
  if (http.api.anonymous !== null) {
    log.write("warn", "the REST API and the console need no login on this address", where);
  } else if (http.tls === null) {
    const event =
      "the REST API gets passwords and tokens without encryption; set gofka.http.tls.listener";
    log.write("warn", event, where);
  }
}

function clockOf({ isBackground }: StartNodeOptions): Clock {
  return isBackground ? backgroundClock : realClock;
}

/** Only a multi-threaded node that talks to other nodes gets a separate metadata worker. */
function hasMetadataWorker({ workers, config }: StartNodeOptions): boolean {
  return workers > 0 && config.quorum.listen !== null;
}

/** The metadata log gets a share of its own if it has its own worker or may have its own disk. */
function sharesOfPool(options: StartNodeOptions): number {
  const { workers, config } = options;
  const directories = config.logDirectories.length;
  return (
    directories * Math.max(1, workers) + (hasMetadataWorker(options) || directories > 1 ? 1 : 0)
  );
}

/** All workers share libuv's thread pool, whose size is fixed on first use. */
function makeRoomInPool(options: StartNodeOptions): void {
  const shares = sharesOfPool(options);
  if (options.workers === 0 && shares === 1) return;
  askForPoolThreads(poolThreadsWanted(shares));
}

function poolThreadsWanted(shares: number): number {
  return Math.min(POOL_THREADS_MAX, POOL_THREADS_PER_LANE * shares);
}

/** Returns how many pool threads each worker may use per data directory. */
function poolThreadsMax(options: StartNodeOptions, log: Logger): number {
  const threads = poolThreads();
  const shares = sharesOfPool(options);
  const eachMax = Math.max(1, Math.floor(threads / shares));
  const { workers, config } = options;
  const heldByOne = Math.max(1, workers) * eachMax;
  const isTooSmall = config.logDirectories.length > 1 && heldByOne >= threads;
  if (isTooSmall || (hasMetadataWorker(options) && shares > threads)) {
    const why =
      "there are too few threads for file operations, so one hung disk can delay the others: " +
      `set UV_THREADPOOL_SIZE=${poolThreadsWanted(shares)} in the environment before starting the process`;
    log.write("warn", why, { threads, workers });
  }
  return eachMax;
}

/** Returns the TLS settings for connections between nodes. Throws if they're unusable. */
export async function nodeTlsOf({ nodeId, quorum }: BrokerSettings): Promise<NodeTls | null> {
  if (quorum.tls === null || quorum.listen === null) return null;
  const { checksHost, listener: _, ...listens } = quorum.tls;
  const { readTls } = await import("../net/tls-material.ts");
  const read = readTls(listens, realClock.wallMs());
  if (!read.ok) throw new StartRefused(`TLS of the controller's listener: ${read.detail}`);
  const named = nodeIdIn(read.value.certificate.raw);
  const isNamed = named !== null;
  if (isNamed && named !== nodeId) {
    throw new StartRefused(
      `the controller's listener has the certificate of node ${named}, and node.id is ${nodeId}`,
    );
  }
  const { key, certificates, authorities, keyPassword } = listens;
  const own = { key, certificates, keyPassword };
  // A certificate with a node ID identifies the node, so its host name doesn't matter.
  const dials = { authorities, own, checksHost: checksHost && !isNamed, isNode: isNamed };
  return { listens, dials, isNamed };
}

/** Warns if clients have to authenticate but nodes don't. */
function warnOfUnidentifiedNodes({ quorum, listeners }: BrokerSettings, log: Logger): void {
  if (quorum.listen === null || !listeners.some(({ security }) => knowsClients(security))) return;
  const event =
    "nodes aren't identified by certificate, so anything that reaches the controller listener can impersonate one; run gofka secure to create node certificates";
  log.write("warn", event, {});
}

/** Fetches token signing keys in the background. Only clients that arrive before the keys wait. */
async function followAllTokenKeys(
  { listeners }: BrokerSettings,
  node: Node,
  log: Logger,
): Promise<() => void> {
  const sources = listeners.flatMap(({ name, security }) => {
    const tokens = security?.login?.tokens;
    return tokens ? [{ name, tokens }] : [];
  });
  if (sources.length === 0) return () => {};
  const { TokenKeyFollower } = await import("../net/token-keys.ts");
  const followers = new Map(
    sources.map(({ name, tokens }) => {
      const follower = new TokenKeyFollower(tokens, {
        read: (text) => node.tokenKeysRead(name, text),
        failed: (reason) => {
          const event = "failed to fetch the token signing keys; the previous keys stay in use";
          log.write("error", event, { listener: name, url: tokens.jwksUrl, reason });
        },
      });
      return [name, follower];
    }),
  );
  node.followTokenKeys([...followers.keys()], (listener) => followers.get(listener)?.refreshSoon());
  return () => followers.forEach((follower) => follower.stop());
}

function warnOfOpenListener({ listeners }: BrokerSettings, log: Logger): void {
  const open = listeners.find(
    ({ host, security }) => !/^(127\.|::1$|localhost$)/i.test(host) && !knowsClients(security),
  );
  if (open === undefined) return;
  const event =
    "this listener has no authentication; run gofka secure --dir secrets to set up logins and TLS";
  log.write("warn", event, { listener: open.name, host: open.host, port: open.port });
}

/**
 * Returns warnings about listener certificates that clients may reject. Throws if a listener has no
 * usable certificate. Workers read the files again, since they can be replaced at runtime.
 */
export async function listenerWarnings({ listeners }: BrokerSettings): Promise<readonly string[]> {
  const warnings: string[] = [];
  for (const { name, security } of listeners) {
    if (!security?.tls) continue;
    const { readTls } = await import("../net/tls-material.ts");
    const read = readTls(security.tls, realClock.wallMs());
    if (!read.ok) throw new StartRefused(`TLS of the listener ${name}: ${read.detail}`);
    if (read.value.doubt !== null) warnings.push(`listener ${name}: ${read.value.doubt}`);
  }
  return warnings;
}

type Threading = {
  threads(log: Logger): Threads;
  /** Releases the remaining resources once no worker is running. Idempotent. */
  end(): Promise<void>;
};

/** Imports the worker's modules lazily, since only an inline worker needs them on this thread. */
async function inlineWorker(options: StartNodeOptions, jobs: JobPool): Promise<Threading> {
  const { createInlineThreads } = await import("../runtime/threads/inline.ts");
  const { lastingWorker } = await import("./worker-main.ts");
  const sockets = options.isBackground ? backgroundSockets : tcpSockets;
  const { createWorker, close } = lastingWorker(options.config, options.inMemory, sockets);
  const clock = clockOf(options);
  return {
    threads: (log) => createInlineThreads({ createWorker, workerCount: 1, log, jobs, clock }),
    end: async () => close(),
  };
}

/** Imports lazily, because worker threads pull in Piscina and Comlink. */
async function threadedWorkers(options: StartNodeOptions, jobs: JobPool): Promise<Threading> {
  const { createThreads } = await import("../runtime/threads/threads.ts");
  const workerModule = siblingUrl(import.meta.url, "worker-main");
  const { workers: workerCount, log, ahead, isBackground = false } = options;
  const threads = createThreads({
    workerModule: new URL(workerModule),
    workerCount,
    hasMetadataWorker: hasMetadataWorker(options),
    ahead,
    log,
    jobs,
    isBackground,
  });
  return {
    threads: () => threads,
    end: () => new Promise((resolve) => threads.close(resolve)),
  };
}

/** Holds a lock on every data directory, including the metadata log's. */
class DirectoryLocks {
  readonly #held: DirectoryLock[] = [];
  readonly #logOptions: LogOptions;

  constructor(logOptions: LogOptions) {
    this.#logOptions = logOptions;
  }

  get leases(): SharedLease[] {
    return this.#held.flatMap(({ lease }) => (lease === undefined ? [] : [lease]));
  }

  async take(config: BrokerSettings): Promise<void> {
    const { logDirectories, logDirectory, metadataLogDirectory } = config;
    for (const directory of new Set([...logDirectories, metadataLogDirectory])) {
      const locked = await lockDirectory(directory, {
        waits: (sentence) => void this.#log("info", sentence),
        lost: (sentence) => void this.#log("fatal", sentence),
      });
      if (locked.ok) this.#held.push(locked.value);
      // An unusable directory just goes offline, unless it's the first one or holds the metadata
      // log.
      else if (
        locked.fault === "refused" ||
        directory === logDirectory ||
        directory === metadataLogDirectory
      ) {
        throw new StartRefused(locked.detail);
      }
    }
  }

  /** Idempotent. */
  async release(): Promise<void> {
    for (const lock of this.#held.splice(0)) await lock.release();
  }

  async #log(level: "info" | "fatal", sentence: string): Promise<void> {
    (await createLog(this.#logOptions)).write(level, sentence, {});
  }
}
