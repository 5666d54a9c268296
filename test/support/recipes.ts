// Runs the commands from a docs page verbatim on local nodes. Each node has its own settings and
// data, and a fake `systemctl` starts and stops it. Only addresses and paths are substituted. Set
// GOFKA_SHOW_RECIPES=1 to print the commands and their output.

import { strict as assert } from "node:assert";
import { spawnSync } from "node:child_process";
import { chmodSync, existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { TestContext } from "node:test";
import { parseMetrics } from "./metrics-text.ts";
import { freePorts } from "./node-cluster.ts";
import { compileCache } from "./node-process.ts";
import { scratchDirectory } from "./scratch.ts";

const root = join(import.meta.dirname, "../..");
const RUNS_WITHIN_MS = 120_000;
const VOTERS = [1, 2, 3];
/** The fourth is a spare. */
const MACHINES = 4;
const PORT_KINDS = ["clients", "controllers", "http"] as const;
const isShown = process.env["GOFKA_SHOW_RECIPES"] === "1";

export const ANY_NODE = "--bootstrap-server 10.0.0.1:9092,10.0.0.2:9092,10.0.0.3:9092";

export type Ran = {
  readonly status: number | null;
  readonly stdout: string;
  readonly stderr: string;
};

/** Returns the shell commands under a heading, in order. */
export function commandsOf(page: string, heading: string): readonly string[] {
  const text = readFileSync(join(root, page), "utf8");
  const [, section] = text.split(`\n### ${heading}\n`);
  assert.ok(section !== undefined, `${page} has no section "${heading}"`);
  const [own = ""] = section.split(/\n##+ /);
  const blocks = [...own.matchAll(/```sh\n([^]*?)```/g)].map(([, block]) => block!);
  assert.ok(blocks.length > 0, `"${heading}" has no commands`);
  return blocks;
}

/**
 * Script that starts or stops the node in its folder. `stop` and `kill` wait for the process to
 * exit.
 */
const systemctl = (folder: string, gofka: string): string => `#!/bin/bash
set -eu
pid=$(cat ${folder}/pid 2>/dev/null || echo 0)
runs() { [ "$pid" != 0 ] && kill -0 "$pid" 2>/dev/null; }
stop() { if runs; then kill -TERM "$pid"; while runs; do sleep 0.05; done; fi; rm -f ${folder}/pid; }
start() {
  runs && return 0
  setsid ${gofka} start ${folder}/etc/server.properties >>${folder}/log 2>&1 </dev/null &
  echo $! >${folder}/pid
}
case "$1" in
  start) start ;;
  stop) stop ;;
  kill) if runs; then kill -KILL "$pid"; while runs; do sleep 0.05; done; fi; rm -f ${folder}/pid ;;
  restart) stop; start ;;
esac
`;

export class Machines {
  readonly folders: readonly string[];
  private readonly ports: readonly number[];

  private constructor(folders: readonly string[], ports: readonly number[]) {
    this.folders = folders;
    this.ports = ports;
  }

  /** Creates the machines without starting them. `settings` is appended to each node's file. */
  static async make(t: TestContext, settings = ""): Promise<Machines> {
    const folders: string[] = [];
    // Register this before the directory's own hook, because running nodes would keep it from being
    // removed.
    t.after(() => {
      for (const folder of folders) spawnSync(`${folder}/bin/systemctl`, ["kill"]);
    });
    const scratch = scratchDirectory(t);
    for (let id = 1; id <= MACHINES; id++) folders.push(join(scratch, `machine-${id}`));
    const machines = new Machines(folders, await freePorts(PORT_KINDS.length * MACHINES));
    for (const [at, folder] of folders.entries()) machines.setUp(at + 1, folder, settings);
    return machines;
  }

  /** Starts the three voters and waits until the cluster is healthy. */
  start(): this {
    for (const nodeId of VOTERS) this.run(nodeId, "systemctl start gofka");
    this.waitUntilWell();
    return this;
  }

  waitUntilWell(): void {
    this.run(1, `gofka cluster wait --brokers 3 --healthy --timeout 100 ${ANY_NODE}`);
  }

  address(nodeId: number, kind: (typeof PORT_KINDS)[number]): string {
    return `127.0.0.1:${this.ports[PORT_KINDS.indexOf(kind) * MACHINES + nodeId - 1]}`;
  }

  async readiness(nodeId: number): Promise<Readonly<Record<string, unknown>>> {
    return JSON.parse(await this.get(nodeId, "/health/ready"));
  }

  /** Returns the values of all series of a metric. */
  async metric(nodeId: number, name: string): Promise<readonly number[]> {
    const { samples } = parseMetrics(await this.get(nodeId, "/metrics"));
    return (samples.get(name) ?? []).map(({ value }) => value);
  }

  /**
   * Uses a new connection each time. Commands block this thread, so it wouldn't notice a kept-alive
   * connection closing.
   */
  private async get(nodeId: number, path: string): Promise<string> {
    const url = `http://${this.address(nodeId, "http")}${path}`;
    return await (await fetch(url, { headers: { connection: "close" } })).text();
  }

  logOf(nodeId: number): string {
    const log = `${this.folders[nodeId - 1]}/log`;
    return existsSync(log) ? readFileSync(log, "utf8") : "";
  }

  /** Puts a small file system at a node's second disk until the test ends. Skips the test where that isn't permitted. */
  withSmallDisk(t: TestContext, nodeId: number, megabytes: number, run: () => Promise<void>) {
    const mount = `${this.folders[nodeId - 1]}/disk2`;
    const options = ["-t", "tmpfs", "-o", `size=${megabytes}m`, "gofka-test", mount];
    if (spawnSync("mount", options).status !== 0) {
      return t.skip("mounting a file system is not permitted here");
    }
    return run().finally(() => spawnSync("umount", ["--lazy", mount]));
  }

  private setUp(nodeId: number, folder: string, settings: string): void {
    for (const name of ["bin", "etc", "backup", "disk2"])
      mkdirSync(join(folder, name), { recursive: true });
    const program = (name: string, text: string): void => {
      writeFileSync(join(folder, "bin", name), text);
      chmodSync(join(folder, "bin", name), 0o755);
    };
    const gofka = join(folder, "bin/gofka");
    program("gofka", `#!/bin/sh\nexec ${process.execPath} ${join(root, "src/main.ts")} "$@"\n`);
    program("systemctl", systemctl(folder, gofka));
    const voters = VOTERS.map((id) => `${id}@${this.address(id, "controllers")}`);
    const lines = [
      `node.id=${nodeId}`,
      `controller.quorum.voters=${voters.join()}`,
      `listeners=PLAINTEXT://${this.address(nodeId, "clients")},CONTROLLER://${this.address(nodeId, "controllers")}`,
      `gofka.http.port=${this.address(nodeId, "http").split(":")[1]}`,
      "default.replication.factor=3",
      "min.insync.replicas=2",
      "log.dirs=/var/lib/gofka",
      settings,
    ];
    const text = this.localized(nodeId, `${lines.join("\n")}\n`);
    writeFileSync(join(folder, "etc/server.properties"), text);
  }

  private localized(nodeId: number, text: string): string {
    const folder = this.folders[nodeId - 1]!;
    return text
      .replaceAll(/10\.0\.0\.(\d):(909[23])/g, (_, id: string, port: string) =>
        this.address(Number(id), port === "9092" ? "clients" : "controllers"),
      )
      .replaceAll("/disk2", `${folder}/disk2`)
      .replaceAll("/var/lib/gofka", `${folder}/data`)
      .replaceAll("/etc/gofka", `${folder}/etc`)
      .replaceAll("/backup/", `${folder}/backup/`);
  }

  /** Runs commands on one machine, up to the first that fails. */
  attempt(nodeId: number, commands: string): Ran {
    const path = `${this.folders[nodeId - 1]}/bin:${process.env["PATH"]}`;
    return spawnSync("bash", ["-eu", "-o", "pipefail", "-c", this.localized(nodeId, commands)], {
      encoding: "utf8",
      timeout: RUNS_WITHIN_MS,
      env: { ...process.env, ...compileCache, PATH: path },
    });
  }

  /** Runs commands and returns their output. Throws if one fails. */
  run(nodeId: number, commands: string): string {
    const { status, stdout, stderr } = this.attempt(nodeId, commands);
    if (status === 0) return stdout;
    const logs = this.folders.map((_, at) => this.logOf(at + 1).slice(-2_000));
    return assert.fail(`on node ${nodeId}:\n${commands}\n${stdout}\n${stderr}\n${logs.join("\n")}`);
  }

  /** Follows a recipe: a comment such as `# on node 2` says where the commands below it run. */
  follow(page: string, heading: string): void {
    if (isShown) process.stdout.write(`\n=== ${heading}\n`);
    for (const block of commandsOf(page, heading)) {
      for (const part of block.split(/^(?=# on )/m)) {
        const [, where = "node 1", commands = ""] = /^# on (.+)\n([^]*)$/.exec(part) ?? [];
        assert.notEqual(commands, "", `no machine is named for: ${part}`);
        const ids = where === "each node" ? VOTERS : [Number(where.slice("node ".length))];
        const lines = commands.split("\n").filter((line) => line !== "");
        for (const nodeId of ids) for (const line of lines) this.type(nodeId, line);
      }
    }
  }

  private type(nodeId: number, line: string): void {
    if (isShown) process.stdout.write(`node-${nodeId}$ ${line}\n`);
    const output = this.run(nodeId, `exec 2>&1\n${line}`);
    if (isShown) process.stdout.write(output);
  }
}
