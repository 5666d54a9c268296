// Launches one node of a local cluster as a process, waits until it is ready, and inspects its
// state.
//
// A node's PID comes from the lock in its data directory, which also detects a reused PID. There is
// no PID file that could go stale.

import type { ChildProcess } from "node:child_process";
import { spawn, spawnSync } from "node:child_process";
import { closeSync, existsSync, openSync, readSync, statSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { StartRefused } from "../../base/start-refused.ts";
import { monotonicMs, pause } from "../../../protocol/src/base/timers.ts";
import { holderOf } from "../../storage/directory-lock/directory-lock.ts";
import { statOf } from "../../storage/directory-lock/processes.ts";
import type { ClusterPlan, NodePlan } from "./plan.ts";
import { dataOf, logOf, wordsOf } from "./plan.ts";

const POLL_INTERVAL_MS = 20;
const LOG_TAIL_LINES = 5;

/** `dist/main.js` in the package, `src/main.ts` when running from source. */
const main = fileURLToPath(
  new URL(import.meta.url.endsWith(".ts") ? "../../main.ts" : "./main.js", import.meta.url),
);

export type Launched = {
  readonly child: ChildProcess;
  readonly hasEnded: () => boolean;
  /** Resolves when clients can connect. Rejects with the node's error if it exits first. */
  readonly ready: () => Promise<void>;
  /** Resolves when the process has exited. */
  readonly ended: Promise<void>;
};

/**
 * If `tied` is set, the node exits when this process does, even after a crash. Otherwise it
 * outlives this process and its shell.
 */
export function launch(
  plan: ClusterPlan,
  node: NodePlan,
  folder: string,
  { tied }: { tied: boolean },
): Launched {
  const path = logOf(folder, node.nodeId);
  const log = openSync(path, "a");
  const from = statSync(path).size;
  const words = [...wordsOf(plan, node, folder), ...(tied ? ["--until-stdin-closes"] : [])];
  const child = spawn(process.execPath, [main, ...words], {
    stdio: [tied ? "pipe" : "ignore", log, log],
    detached: !tied,
  });
  closeSync(log);
  // A broken pipe means that the node exited, which the exit event reports.
  child.stdin?.on("error", () => {});
  let over = false;
  const ended = new Promise<void>((resolve) => {
    const end = (): void => {
      over = true;
      resolve();
    };
    child.once("exit", end);
    child.once("error", end);
  });
  const hasEnded = (): boolean => over;
  const ready = (): Promise<void> => untilReady(node.nodeId, path, from, hasEnded);
  return { child, hasEnded, ready, ended };
}

async function untilReady(
  nodeId: number,
  path: string,
  from: number,
  hasEnded: () => boolean,
): Promise<void> {
  for (;;) {
    const wasOver = hasEnded();
    const text = textFrom(path, from);
    if (/^Gofka \S+ ready at /m.test(text)) return;
    if (wasOver) throw new StartRefused(`node ${nodeId} did not start: ${failureReason(text)}`);
    await pause(POLL_INTERVAL_MS);
  }
}

/** Returns the console address that the node printed before its latest ready line, or null. */
export function consoleUrlOf(folder: string, nodeId: number): string | null {
  const lines = textFrom(logOf(folder, nodeId), 0).matchAll(
    /^Console: (\S+)$|^Gofka \S+ ready at/gm,
  );
  return [...lines].at(-2)?.[1] ?? null;
}

/** Reads the file from byte `from` to its end. */
export function textFrom(path: string, from: number): string {
  const file = openSync(path, "r");
  try {
    const bytes = Buffer.alloc(Math.max(0, statSync(path).size - from));
    return bytes.toString("utf8", 0, readSync(file, bytes, 0, bytes.length, from));
  } finally {
    closeSync(file);
  }
}

/** Returns the node's error messages, or the end of its log if it printed none. */
function failureReason(text: string): string {
  const lines = text.trim().split("\n");
  const errors = lines.filter((line) => /^gofka: (?!warning: )/.test(line));
  if (errors.length > 0) return errors.map((line) => line.slice(7)).join("; ");
  return lines.slice(-LOG_TAIL_LINES).join("\n") || "the process exited without logging anything";
}

export type NodeState = "running" | "paused" | "stopped";
export type ProcessStatus = { readonly state: NodeState; readonly pid: number | undefined };

export function findProcess(folder: string, nodeId: number): ProcessStatus {
  const directory = dataOf(folder, nodeId);
  const pid = existsSync(directory) ? holderOf(directory) : undefined;
  if (pid === undefined) return { state: "stopped", pid };
  const letter = stateLetterOf(pid);
  if (letter === undefined) return { state: "stopped", pid: undefined };
  return { state: letter === "T" ? "paused" : "running", pid };
}

/** Returns the state letter that `ps` shows (T is stopped), or undefined if the process is gone. */
function stateLetterOf(pid: number): string | undefined {
  if (process.platform !== "linux") {
    const words = ["-o", "state=", "-p", String(pid)];
    const { stdout, error } = spawnSync("ps", words, { encoding: "utf8" });
    // Windows has no `ps`, and no stopped processes either.
    if (error !== undefined) return "R";
    const letter = stdout.trim()[0];
    return letter === "Z" ? undefined : letter;
  }
  return statOf(pid)?.[0];
}

/** Returns false if the process is already gone. */
export function sendSignal(pid: number, signal: NodeJS.Signals): boolean {
  try {
    return process.kill(pid, signal);
  } catch {
    return false;
  }
}

/** Polls a condition. Returns whether it became true in time. */
export async function within(timeoutMs: number, holds: () => boolean): Promise<boolean> {
  const until = monotonicMs() + timeoutMs;
  while (!holds()) {
    if (monotonicMs() > until) return false;
    await pause(POLL_INTERVAL_MS);
  }
  return true;
}
