// Runs the `gofka cluster` commands that manage local node processes. The cluster's directory lists
// the nodes; whether each is running is looked up every time.

import { StartRefused } from "../../base/start-refused.ts";
import { wantsHelp } from "../options.ts";
import type { ClusterArguments } from "./arguments.ts";
import { clusterUsage, parseClusterArguments } from "./arguments.ts";
import type { ProcessStatus } from "./node-process.ts";
import { findProcess, launch, sendSignal, within } from "./node-process.ts";
import type { ClusterPlan, NodePlan } from "./plan.ts";
import { addressOf, discardPlan, newPlan, readPlan, refuseOwnSettings, writePlan } from "./plan.ts";
import { replicate } from "./replicate.ts";
import { showStatus } from "./status.ts";

const FIRST_PORT = 9092;
const NODES = 3;
const STOP_WITHIN_MS = 15_000;
const SIGNALLED_WITHIN_MS = 5_000;
/** Time for a node to lock its data directory. Without a majority, it gets no further than that. */
const TAKEN_WITHIN_MS = 30_000;

export async function runCluster(words: readonly string[]): Promise<number> {
  if (words.length === 0 || wantsHelp(words)) {
    process.stdout.write(clusterUsage);
    return 0;
  }
  const args = parseClusterArguments(words);
  if (typeof args === "string") return reportError(args);
  try {
    return await run(args);
  } catch (error) {
    if (error instanceof StartRefused) return reportError(...error.message.split("\n"));
    throw error;
  }
}

async function run(args: ClusterArguments): Promise<number> {
  const { folder } = args;
  if (args.command === "start") return await start(args);
  const plan = readPlan(folder);
  if (plan === undefined) {
    throw new StartRefused(
      `no cluster found in ${folder}; run 'gofka cluster start' to create one`,
    );
  }
  const nodes = selectedNodes(plan, args);
  if (args.command === "status") return await showStatus(plan, nodes, folder);
  if (args.command === "replicate") {
    const isRunning = ({ nodeId }: NodePlan) => findProcess(folder, nodeId).state === "running";
    const running = plan.nodes.filter(isRunning);
    if (running.length === 0)
      throw new StartRefused("no nodes are running; run 'gofka cluster start' first");
    return await replicate(running, args.replicas!, say);
  }
  const found = nodes.map((node) => ({ node, ...findProcess(folder, node.nodeId) }));
  switch (args.command) {
    case "stop":
      return await end(found, folder, ["SIGTERM", "SIGCONT"], "stopped");
    case "kill":
      return await end(found, folder, ["SIGKILL"], "killed");
    case "pause":
      return await changeState(found, folder, "SIGSTOP", "paused");
    case "resume":
      return await changeState(found, folder, "SIGCONT", "running");
  }
}

/** Returns the nodes that the command applies to. */
function selectedNodes(
  { nodes }: ClusterPlan,
  { nodeId, folder }: ClusterArguments,
): readonly NodePlan[] {
  if (nodeId === null) return nodes;
  const node = nodes.find((each) => each.nodeId === nodeId);
  if (node !== undefined) return [node];
  const last = nodes.length;
  const there = last === 1 ? "only node 1" : `nodes 1 to ${last}`;
  throw new StartRefused(`node ${nodeId} not found: the cluster in ${folder} has ${there}`);
}

// ------------------------------------------------------------------ start

async function start(args: ClusterArguments): Promise<number> {
  const { folder } = args;
  const known = readPlan(folder);
  const plan = known ?? (await firstPlan(args));
  refuseOtherPlan(plan, args);
  const nodes = selectedNodes(plan, args);
  if (known === undefined) writePlan(folder, plan);
  const isStopped = ({ nodeId }: NodePlan) => findProcess(folder, nodeId).state === "stopped";
  const toStart = nodes.filter(isStopped);
  if (toStart.length === 0) {
    const who = args.nodeId === null ? "the cluster" : `node ${args.nodeId}`;
    throw new StartRefused(`${who} is already running; see 'gofka cluster status'`);
  }
  const running = plan.nodes.filter((node) => !isStopped(node)).length + toStart.length;
  const majority = Math.floor(plan.nodes.length / 2) + 1;
  try {
    await startAll(plan, toStart, folder, running >= majority);
  } catch (error) {
    if (known === undefined) discardPlan(folder, plan);
    throw error;
  }
  const what =
    running >= majority ? "ready at" : "started; clients can connect once it is ready at";
  for (const node of toStart) say(`node ${node.nodeId} ${what} ${addressOf(node)}`);
  if (running < majority) {
    say(
      `${running} of ${plan.nodes.length} nodes are running; ${majority} are needed to serve clients`,
    );
  } else say(`bootstrap servers: ${plan.nodes.map(addressOf).join()}`);
  return 0;
}

/** All or nothing: if one node fails to start, the others are stopped again. */
async function startAll(
  plan: ClusterPlan,
  nodes: readonly NodePlan[],
  folder: string,
  becomesReady: boolean,
): Promise<void> {
  const launched = nodes.map((node) => ({ node, ...launch(plan, node, folder, { tied: false }) }));
  try {
    await Promise.all(
      launched.map(async ({ node, ready, hasEnded }) => {
        if (becomesReady) return await ready();
        const isTaken = () => hasEnded() || findProcess(folder, node.nodeId).state !== "stopped";
        await within(TAKEN_WITHIN_MS, isTaken);
        if (hasEnded()) await ready();
      }),
    );
  } catch (error) {
    for (const { child, hasEnded } of launched) if (!hasEnded()) child.kill("SIGTERM");
    await Promise.all(launched.map(({ ended }) => ended));
    throw error;
  }
  for (const { child } of launched) child.unref();
}

async function firstPlan(args: ClusterArguments): Promise<ClusterPlan> {
  const { folder, nodeId, nodes, port, workers, settings } = args;
  const isDescribed = (nodes ?? port ?? workers) !== null || Object.keys(settings).length > 0;
  if (nodeId !== null && !isDescribed) {
    throw new StartRefused(
      `cannot start node ${nodeId}: no cluster found in ${folder}; check --dir, or run 'gofka cluster start --nodes COUNT' to create one`,
    );
  }
  refuseOwnSettings(settings);
  const firstPort = port === 0 ? null : (port ?? FIRST_PORT);
  return await newPlan(nodes ?? NODES, firstPort, { hosts: workers ?? 0, settings });
}

/** Rejects first-start options that differ from the existing cluster. */
function refuseOtherPlan(plan: ClusterPlan, args: ClusterArguments): void {
  const { folder, nodes, port, workers, settings } = args;
  const differs = [
    nodes !== null && nodes !== plan.nodes.length ? "--nodes" : undefined,
    port !== null && port !== 0 && port !== plan.nodes[0]?.port ? "--port" : undefined,
    workers !== null && workers !== plan.hosts ? "--workers" : undefined,
    Object.entries(settings).some(([key, value]) => plan.settings[key] !== value)
      ? "--set"
      : undefined,
  ].filter((name) => name !== undefined);
  if (differs.length === 0) return;
  throw new StartRefused(
    `the cluster in ${folder} was created with a different ${differs.join(", ")}; omit the option, edit ${folder}/cluster.json while the cluster is stopped, or use another --dir`,
  );
}

// ------------------------------------------------------------------ signals

type NodeProcess = ProcessStatus & { readonly node: NodePlan };

/** Signals the nodes and waits for them to exit. */
async function end(
  found: readonly NodeProcess[],
  folder: string,
  signals: readonly NodeJS.Signals[],
  done: string,
): Promise<number> {
  const there = found.filter(({ pid }) => pid !== undefined);
  if (there.length === 0) throw nothingRuns(found);
  for (const { pid } of there) for (const signal of signals) sendSignal(pid!, signal);
  const isGone = ({ node }: NodeProcess) => findProcess(folder, node.nodeId).state === "stopped";
  await within(STOP_WITHIN_MS, () => there.every(isGone));
  const left = there.filter((each) => !isGone(each));
  for (const { node } of there.filter(isGone)) say(`node ${node.nodeId} ${done}`);
  if (left.length === 0) return 0;
  return reportError(
    ...left.map(({ node, pid }) => {
      return `node ${node.nodeId} (process ${pid}) is still running after ${STOP_WITHIN_MS} ms; run 'gofka cluster kill ${node.nodeId}' to force it to stop`;
    }),
  );
}

async function changeState(
  found: readonly NodeProcess[],
  folder: string,
  signal: NodeJS.Signals,
  into: "paused" | "running",
): Promise<number> {
  const there = found.filter(({ state }) => state !== "stopped" && state !== into);
  if (there.length === 0) {
    if (found.every(({ state }) => state === "stopped")) throw nothingRuns(found);
    const [first] = found;
    const who = found.length === 1 ? `node ${first?.node.nodeId} is` : "all live nodes are";
    throw new StartRefused(`${who} already ${into}`);
  }
  for (const { pid } of there) sendSignal(pid!, signal);
  const isTurned = ({ node }: NodeProcess) => findProcess(folder, node.nodeId).state === into;
  await within(SIGNALLED_WITHIN_MS, () => there.every(isTurned));
  for (const { node } of there.filter(isTurned)) say(`node ${node.nodeId} ${into}`);
  const left = there.filter((each) => !isTurned(each));
  if (left.length === 0) return 0;
  return reportError(
    ...left.map(
      ({ node }) =>
        `node ${node.nodeId} is not ${into} after ${SIGNALLED_WITHIN_MS} ms; see 'gofka cluster status'`,
    ),
  );
}

function nothingRuns(found: readonly NodeProcess[]): StartRefused {
  const [first] = found;
  const who = found.length === 1 ? `node ${first?.node.nodeId}` : "no nodes";
  return new StartRefused(`${who} ${found.length === 1 ? "is not running" : "are running"}`);
}

function say(line: string): void {
  process.stdout.write(`${line}\n`);
}

function reportError(...lines: readonly string[]): number {
  for (const line of lines) process.stderr.write(`gofka: ${line}\n`);
  return 1;
}
