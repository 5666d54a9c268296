// Starts the nodes of `gofka dev`: one in this process, or several child processes.

import { isStartRefused, StartRefused } from "../../base/start-refused.ts";
import type { LogLevel } from "../../runtime/ports.ts";
import { consoleUrlOf } from "./node-process.ts";
import { readPlan } from "./plan.ts";
import { GofkaCluster } from "./running-cluster.ts";
import { startEmbedded } from "../embedded-node.ts";

export type DevPlan = {
  readonly nodes: number;
  /** Null means 9092, or the next free port. */
  readonly port: number | null;
  readonly dataDir: string | undefined;
  /** Listen on all interfaces instead of only localhost. */
  readonly isOpen: boolean;
  readonly advertised: string | undefined;
  readonly settings: Readonly<Record<string, string>>;
  readonly logLevel: LogLevel | "silent";
  /** Called when a node fails. */
  readonly onFailed: () => void;
};

export type DevCluster = {
  readonly bootstrapServers: string;
  /** Null if the console is off. */
  readonly consoleUrl: string | null;
  /** Port of the first node. */
  readonly port: number;
  /** The default port was in use, so a later one was chosen. */
  readonly isNext: boolean;
  stop(): Promise<void>;
};

const FIRST_PORT = 9092;
/** Leaves room for the client and controller ports of all nodes. */
const LAST_PORT = 65_535 - 20;
/** Some programs reserve whole port ranges, so the search has to end somewhere. */
const TRIES = 50;
const STOP_WITHIN_MS = 4_000;

export async function startDevCluster(plan: DevPlan): Promise<DevCluster> {
  const start = plan.nodes === 1 ? startOne : startSeveral;
  const only = keptPort(plan) ?? plan.port;
  if (only !== null) return { ...(await start(plan, only)), isNext: false };
  for (let port = FIRST_PORT; ; port++) {
    try {
      return { ...(await start(plan, port)), isNext: port > FIRST_PORT };
    } catch (error) {
      const isTaken = isStartRefused(error) && error.code === "PORT_IN_USE";
      if (!isTaken || port === FIRST_PORT + TRIES) throw error;
    }
  }
}

/**
 * Returns the first port of an existing cluster. Its nodes find each other by port, so it can't
 * change.
 */
function keptPort({ nodes, dataDir, port }: DevPlan): number | undefined {
  const kept = nodes === 1 || dataDir === undefined ? undefined : readPlan(dataDir)?.nodes[0]?.port;
  if (kept === undefined || port === null || port === 0 || port === kept) return kept;
  throw new StartRefused(
    `the cluster in ${dataDir} uses ports starting at ${kept}; omit --port, or use another --data-dir`,
  );
}

type Started = Omit<DevCluster, "isNext">;

async function startOne(plan: DevPlan, port: number): Promise<Started> {
  const { isOpen, advertised, dataDir, settings, logLevel, onFailed } = plan;
  const own: Record<string, string> = {
    listeners: `PLAINTEXT://${isOpen ? "" : "localhost"}:${port}`,
  };
  if (advertised === undefined) own["gofka.advertise.reached.host"] = "true";
  else own["advertised.listeners"] = `PLAINTEXT://${advertised}`;
  const config = { ...own, ...settings };
  const node = await startEmbedded({
    workers: 0,
    dataDir,
    config,
    logLevel,
    keepAlive: true,
    onFailed,
  });
  const { port: reached } = node.address;
  return {
    bootstrapServers: `localhost:${reached}`,
    consoleUrl: node.consoleUrl,
    port: reached,
    stop: async () => void (await node.stop(STOP_WITHIN_MS)),
  };
}

async function startSeveral(plan: DevPlan, port: number): Promise<Started> {
  const { nodes, isOpen, dataDir, settings } = plan;
  if (port > LAST_PORT) throw new StartRefused(`not enough ports above ${port} for the cluster`);
  const firstPort = port === 0 ? null : port;
  const config = { "gofka.advertise.reached.host": "true", ...settings };
  const options = { nodes, config, ...(dataDir === undefined ? {} : { dataDir }) };
  const cluster = await GofkaCluster.start({ ...options, keepAlive: true }, { firstPort, isOpen });
  return {
    bootstrapServers: cluster.bootstrapServers,
    consoleUrl: consoleUrlOf(cluster.directory, 1),
    port: Number(cluster.nodes[0]?.bootstrapServers.split(":").at(-1)),
    stop: async () => await cluster.stop(),
  };
}
