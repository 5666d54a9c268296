// Runs a cluster of three node processes over real sockets.

import { strict as assert } from "node:assert";
import { createServer } from "node:net";
import { join } from "node:path";
import type { TestContext } from "node:test";
import { TestClient, until } from "./kafka-client.ts";
import { Faults } from "./faults/fault.ts";
import type { Program } from "./node-process.ts";
import { runGofka } from "./node-process.ts";
import { scratchDirectory } from "./scratch.ts";

export const NODES = 3;
export const ATTEMPTS = 5;

/** Returns ports that are free right now. Another process may take one before the caller does. */
export async function freePorts(count: number): Promise<number[]> {
  const servers = Array.from({ length: count }, () => createServer());
  const ports: number[] = [];
  for (const server of servers) {
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    const address = server.address();
    assert.ok(typeof address === "object" && address !== null);
    ports.push(address.port);
  }
  await Promise.all(servers.map((server) => new Promise((resolve) => server.close(resolve))));
  return ports;
}

type Settings = Readonly<Record<string, string | number>>;
/**
 * `workers` is the number of worker threads per node. With 0, the node runs on one thread and
 * faults can't be injected.
 */
type Made = { readonly workers?: number; readonly env?: Readonly<Record<string, string>> };

export class NodeProcesses {
  readonly nodes: Program[] = [];
  readonly addresses: string[] = [];
  private readonly t: TestContext;
  private readonly directory: string;
  private readonly voters: string;
  private readonly ports: readonly number[];
  private readonly settings: Settings;
  private readonly workers: number;
  private readonly env: Readonly<Record<string, string>>;
  /** Fault injectors by node. They only work with worker threads. */
  readonly faults: Faults[] = [];

  constructor(
    t: TestContext,
    directory: string,
    ports: readonly number[],
    settings: Settings,
    { workers = 0, env = {} }: Made,
  ) {
    this.workers = workers;
    this.env = env;
    this.t = t;
    this.directory = directory;
    this.ports = ports;
    this.settings = settings;
    this.voters = ports.map((port, at) => `${at + 1}@127.0.0.1:${port}`).join();
  }

  start(at: number): void {
    const settings = {
      "node.id": at + 1,
      "controller.quorum.voters": this.voters,
      "controller.listener.names": "CONTROLLER",
      listeners: `PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:${this.ports[at]}`,
      "log.dirs": join(this.directory, String(at + 1)),
      ...this.settings,
    };
    const words = Object.entries(settings).flatMap(([key, value]) => ["--set", `${key}=${value}`]);
    const faults = new Faults(scratchDirectory(this.t));
    this.faults[at] = faults;
    const options = this.workers === 0 ? {} : faults;
    this.nodes[at] = runGofka(this.t, ["start", "--workers", String(this.workers), ...words], {
      ...options,
      env: { ...faults.env, ...this.env },
    });
  }

  async ready(at: number): Promise<void> {
    this.addresses[at] = await this.nodes[at]!.ready();
  }

  client(at: number): TestClient {
    const client = new TestClient(this.addresses[at]!);
    this.t.after(() => client.close());
    return client;
  }
}

export async function threeNodes(
  t: TestContext,
  settings: Settings = {},
  made: Made = {},
): Promise<NodeProcesses> {
  for (let attempt = 1; ; attempt++) {
    const ports = await freePorts(NODES);
    const cluster = new NodeProcesses(
      t,
      join(scratchDirectory(t), String(attempt)),
      ports,
      settings,
      made,
    );
    for (let at = 0; at < NODES; at++) cluster.start(at);
    try {
      for (let at = 0; at < NODES; at++) await cluster.ready(at);
      return cluster;
    } catch (error) {
      for (const node of cluster.nodes) if (!node.hasEnded) node.signal("SIGKILL");
      // Another process took one of the ports in the meantime.
      const taken = cluster.nodes.some(({ stderr }) => stderr.includes("EADDRINUSE"));
      if (!taken || attempt === ATTEMPTS) throw error;
    }
  }
}

/**
 * Like `until`, but retries on errors. A client that hits a dead node fails once and then tries
 * another.
 */
export function eventually(what: string, holds: () => Promise<boolean>): Promise<void> {
  return until(what, () => holds().catch(() => false));
}
