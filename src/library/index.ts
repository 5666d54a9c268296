// The embedding API: runs a Gofka node inside another program.
//
//   await using node = await Gofka.start();
//   const kafka = new Kafka({ brokers: [node.bootstrapServers] });
//
// Runs on: main thread.

import type { ClusterOptions, GofkaCluster } from "../cli/cluster/running-cluster.ts";
import type { GroupReport } from "../actors/front-door/messages.ts";
import type { GroupSummary } from "../actors/group/messages.ts";
import { startEmbedded } from "../cli/embedded-node.ts";
import { checkOptions } from "../cli/program-options.ts";
import type { LogLevel } from "../runtime/ports.ts";
import type { RunningNode } from "../start/start-node.ts";
import { keepAliveDuring, queueMicrotask } from "../../protocol/src/base/timers.ts";
import { bootstrapAddress } from "../../protocol/src/base/bootstrap-address.ts";

export type GofkaOptions = {
  /** Number of worker threads. Default: 0, which runs the node on the calling thread. */
  readonly workers?: number;
  /** Alias for `workers`. */
  readonly hosts?: number;
  /**
   * Port to listen on, or 0 for any free port. Default: `listeners` in `config` if that's set,
   * otherwise any free port.
   */
  readonly port?: number;
  /**
   * Directory for the node's data. Default: `log.dirs` in `config`. If neither is set, the data is
   * kept in memory and is lost when the node stops.
   */
  readonly dataDir?: string;
  /** Broker settings by their `server.properties` names, such as `{ "num.partitions": 3 }`. */
  readonly config?: Readonly<Record<string, string | number | boolean>>;
  /** Lowest level to log to stderr. Default: `"warn"`. */
  readonly logLevel?: LogLevel | "silent";
  /** Whether the running node keeps the process alive. Default: true only with a fixed port. */
  readonly keepAlive?: boolean;
};

const STOP_WITHIN_MS = 5_000;
export class Gofka implements AsyncDisposable {
  /** The node's address as `host:port`. Pass it to your Kafka client. */
  readonly bootstrapServers: string;
  readonly host: string;
  readonly port: number;
  /**
   * The web console's address, such as `http://127.0.0.1:9404/console/`. The REST API is on the
   * same port. Null unless `config` sets `gofka.http.port`, where 0 picks a free port.
   */
  readonly consoleUrl: string | null;
  private readonly node: RunningNode;
  private stopped: Promise<void> | undefined;

  private constructor(node: RunningNode) {
    this.node = node;
    this.host = node.address.host;
    this.port = node.address.port;
    this.consoleUrl = node.consoleUrl;
    this.bootstrapServers = bootstrapAddress(node.address);
  }

  /**
   * Starts a node and resolves once clients can connect. By default, the node listens on a free
   * port and keeps its data in memory.
   *
   * Rejects with `StartRefused` if the node can't start, for example because the port is in use,
   * another node has locked the data directory, or a setting is unknown. Check the error's `code`,
   * which is stable, rather than its message.
   *
   * @example
   * await using node = await Gofka.start();
   * const kafka = new Kafka({ brokers: [node.bootstrapServers] });
   */
  static async start(options: GofkaOptions = {}): Promise<Gofka> {
    checkOptions("Gofka.start", options);
    const {
      hosts = 0,
      workers = hosts,
      logLevel = "warn",
      port,
      dataDir,
      config,
      keepAlive,
    } = options;
    const onFailed = (reason: string): void => {
      // There's no caller to reject, so report the failure as an uncaught exception.
      queueMicrotask(() => {
        throw new Error(`the Gofka node ended: ${reason}`);
      });
    };
    const embedded = { workers, port, dataDir, config, logLevel, keepAlive, onFailed };
    return new Gofka(await keepAliveDuring(startEmbedded(embedded)));
  }

  /**
   * Starts a cluster of 1 to 5 nodes and resolves once clients can connect to all of them. Each
   * node runs in a child process that exits when this process does. Rejects with `StartRefused` if
   * the cluster can't start.
   */
  static async startCluster(options: ClusterOptions = {}): Promise<GofkaCluster> {
    const { GofkaCluster: Starting } = await import("../cli/cluster/running-cluster.ts");
    return await Starting.start(options);
  }

  /** Lists the consumer groups with their ID, state and protocol, in no particular order. */
  async groups(): Promise<readonly GroupSummary[]> {
    return await keepAliveDuring(this.node.query("listGroups", {}));
  }

  /**
   * Describes a consumer group, or resolves to `undefined` if it doesn't exist. The report
   * includes:
   *
   * - The group's members.
   * - Each partition's committed offset, log end offset and lag in records, and the total lag. Each
   *   is null until it's known.
   * - Recent rebalances, newest first, with their causes: the topics that changed, or the member
   *   that joined, left, expired or changed its subscription, with the reason its client gave
   *   (KIP-800).
   */
  async group(groupId: string): Promise<GroupReport | undefined> {
    return (await keepAliveDuring(this.node.query("reportGroup", { groupId }))) ?? undefined;
  }

  /** Finishes in-flight requests, closes the logs and frees the port. Safe to call repeatedly. */
  async stop(): Promise<void> {
    this.stopped ??= keepAliveDuring(this.node.stop(STOP_WITHIN_MS)).then(
      () => {},
      (error: unknown) => {
        // The shutdown never started, so let the caller fix the problem and retry.
        this.stopped = undefined;
        throw error;
      },
    );
    await this.stopped;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
  }
}

export type {
  ClusterOptions,
  GofkaCluster,
  GofkaClusterNode,
} from "../cli/cluster/running-cluster.ts";
export type { MemberView, QuorumView } from "../cli/cluster/cluster-view.ts";
export { StartRefused } from "../base/start-refused.ts";
export type { StartRefusedCode } from "../base/start-refused.ts";
export type { GroupMember, GroupPartition, GroupReport } from "../actors/front-door/messages.ts";
export type {
  ChangedTopic,
  GroupSummary,
  Rebalance,
  RebalanceCause,
} from "../actors/group/messages.ts";
