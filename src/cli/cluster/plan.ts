// The layout of a local cluster: each node's ID, ports and directories. It is saved in
// cluster.json, because the nodes find each other by these ports.

import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { join, resolve } from "node:path";
import { decodeText } from "../../../protocol/src/base/decode-text.ts";
import { StartRefused } from "../../base/start-refused.ts";

export type NodePlan = {
  readonly nodeId: number;
  readonly port: number;
  readonly controllerPort: number;
};

export type ClusterPlan = {
  readonly nodes: readonly NodePlan[];
  /** Worker threads per node. 0 runs everything on the main thread. */
  readonly hosts: number;
  /** `server.properties` settings, the same for every node. */
  readonly settings: Readonly<Record<string, string>>;
  /** Listen for clients on all interfaces instead of only `HOST`. */
  readonly isOpen?: boolean;
};

export const NODES_MAX = 5;
export const HOST = "127.0.0.1";
const PLAN_FILE = "cluster.json";
/** Offset from a node's client port to its controller port. */
const CONTROLLERS_AT = 10;

export function isNodeCount(count: number): boolean {
  return Number.isInteger(count) && count >= 1 && count <= NODES_MAX;
}

/** Assigns consecutive ports from `firstPort`, or any free ports if it is null. */
export async function newPlan(
  count: number,
  firstPort: number | null,
  rest: Omit<ClusterPlan, "nodes">,
): Promise<ClusterPlan> {
  const ports = firstPort === null ? await freePorts(2 * count) : undefined;
  const nodes = Array.from({ length: count }, (_, at) => ({
    nodeId: at + 1,
    port: ports?.[at] ?? (firstPort ?? 0) + at,
    controllerPort: ports?.[count + at] ?? (firstPort ?? 0) + CONTROLLERS_AT + at,
  }));
  return { nodes, ...rest };
}

/** Holds all the ports at once while choosing them, so they are distinct. */
async function freePorts(count: number): Promise<number[]> {
  const servers = Array.from({ length: count }, () => createServer());
  const ports: number[] = [];
  for (const server of servers) {
    await new Promise<void>((listening, failed) => {
      server.once("error", failed);
      server.listen(0, HOST, listening);
    });
    const address = server.address();
    if (typeof address === "object" && address !== null) ports.push(address.port);
  }
  await Promise.all(servers.map((server) => new Promise((closed) => server.close(closed))));
  return ports;
}

/** Per-node settings that the plan determines. Users can't override them. */
const ownSettings = [
  "node.id",
  "broker.id",
  "controller.quorum.voters",
  "listeners",
  "log.dirs",
  "log.dir",
];

export function refuseOwnSettings(settings: Readonly<Record<string, string>>): void {
  const own = ownSettings.find((key) => Object.hasOwn(settings, key));
  if (own === undefined) return;
  const sentence = `${own} can't be set, because the cluster sets it for each node`;
  throw new StartRefused(sentence, "INVALID_SETTING");
}

/** Returns the `gofka start` arguments for a node. */
export function wordsOf(plan: ClusterPlan, node: NodePlan, folder: string): string[] {
  const voters = plan.nodes.map(
    ({ nodeId, controllerPort }) => `${nodeId}@${HOST}:${controllerPort}`,
  );
  // Nodes also use this address to reach each other.
  const client = `PLAINTEXT://${HOST}:${node.port}`;
  const open = { "advertised.listeners": client };
  const settings = {
    "controller.listener.names": "CONTROLLER",
    ...plan.settings,
    "node.id": node.nodeId,
    "controller.quorum.voters": voters.join(),
    ...(plan.isOpen === true ? open : {}),
    listeners: `${plan.isOpen === true ? `PLAINTEXT://:${node.port}` : client},CONTROLLER://${HOST}:${node.controllerPort}`,
    "log.dirs": dataOf(folder, node.nodeId),
  };
  const set = Object.entries(settings).flatMap(([key, value]) => ["--set", `${key}=${value}`]);
  return ["start", "--hosts", String(plan.hosts), ...set];
}

export function dataOf(folder: string, nodeId: number): string {
  return join(resolve(folder), `node-${nodeId}`);
}

export function logOf(folder: string, nodeId: number): string {
  return join(resolve(folder), `node-${nodeId}.log`);
}

export function addressOf({ port }: NodePlan): string {
  return `${HOST}:${port}`;
}

export function writePlan(folder: string, plan: ClusterPlan): void {
  const path = join(folder, PLAN_FILE);
  try {
    mkdirSync(folder, { recursive: true });
    const old = plan.nodes.map(({ nodeId }) => dataOf(folder, nodeId)).find(existsSync);
    if (old !== undefined && !existsSync(path)) {
      throw new Error(
        `${old} contains cluster data, but ${path} is missing; restore that file or use another directory`,
      );
    }
    writeFileSync(`${path}.new`, `${JSON.stringify(plan, null, 2)}\n`);
    renameSync(`${path}.new`, path);
  } catch (error) {
    throw new StartRefused(`cannot create a cluster in ${folder}: ${(error as Error).message}`);
  }
}

/**
 * Removes a cluster that failed its first start. A retry may use other ports, and so get another
 * ID.
 */
export function discardPlan(folder: string, plan: ClusterPlan): void {
  for (const { nodeId } of plan.nodes) {
    rmSync(dataOf(folder, nodeId), { recursive: true, force: true });
  }
  rmSync(join(folder, PLAN_FILE), { force: true });
}

/** Returns undefined if the directory has no cluster yet. */
export function readPlan(folder: string): ClusterPlan | undefined {
  const path = join(folder, PLAN_FILE);
  if (!existsSync(path)) return undefined;
  try {
    const plan = JSON.parse(decodeText(readFileSync(path)).text) as ClusterPlan;
    if (isPlan(plan)) return plan;
  } catch (error) {
    throw new StartRefused(`cannot read ${path}: ${(error as Error).message}`);
  }
  throw new StartRefused(
    `${path} is not a valid cluster file; restore the one that 'gofka cluster start' wrote, or use another directory`,
  );
}

function isPlan({ nodes, hosts, settings }: ClusterPlan): boolean {
  if (!Array.isArray(nodes) || !isNodeCount(nodes.length) || typeof settings !== "object") {
    return false;
  }
  const numbers = [hosts, ...nodes.flatMap((node) => [node.port, node.controllerPort])];
  return (
    numbers.every((number) => Number.isInteger(number) && number >= 0 && number <= 65_535) &&
    nodes.every(({ nodeId }, at) => nodeId === at + 1)
  );
}
