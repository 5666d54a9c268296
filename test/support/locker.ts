// Starts processes that lock a data directory and hold the lock, either next to the test or in
// their own container.

import type { ChildProcess } from "node:child_process";
import { execFileSync, spawn } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import type { TestContext } from "node:test";
import { scratchDirectory } from "./scratch.ts";

/** Creating namespaces and mounting require root. */
export const isRoot = process.platform === "linux" && process.getuid?.() === 0;

export type Locker = {
  readonly child: ChildProcess;
  /** Returns its next line of output: `held`, the reason for failing, or `lost: ...`. */
  said(): Promise<string>;
  /** Signals the locking process. In a container, that isn't the direct child. */
  signal(name: NodeJS.Signals): void;
};

export function lockingProgram(directory: string): string {
  const module = "../../src/storage/directory-lock/directory-lock.ts";
  return `
    const { lockDirectory } = await import(${JSON.stringify(new URL(module, import.meta.url).href)});
    const lost = (sentence) => console.log("lost: " + sentence);
    const outcome = await lockDirectory(${JSON.stringify(directory)}, { lost });
    console.log(outcome.ok ? "held" : outcome.detail);
    setInterval(() => {}, 60_000);
  `;
}

export function locker(t: TestContext, directory: string): Locker {
  const words = ["--input-type=module", "-e", lockingProgram(directory)];
  return heard(t, spawn(process.execPath, words, { stdio: ["ignore", "pipe", "inherit"] }));
}

/**
 * Runs the locker with its own network, PIDs, host name, mounts and boot id, like a container from
 * this or another machine.
 */
export function lockerInContainer(t: TestContext, host: string, directory: string): Locker {
  const bootId = join(scratchDirectory(t), "boot_id");
  writeFileSync(bootId, `boot-of-${host}\n`);
  const inside = `
    hostname "$1" && mount --bind "$2" /proc/sys/kernel/random/boot_id || exit 1
    shift 2
    exec "$@"
  `;
  const namespaces = ["--net", "--pid", "--uts", "--mount", "--fork", "--mount-proc"];
  const program = [process.execPath, "--input-type=module", "-e", lockingProgram(directory)];
  const words = [...namespaces, "--kill-child", "sh", "-c", inside, "sh", host, bootId, ...program];
  return heard(t, spawn("unshare", words, { stdio: ["ignore", "pipe", "inherit"] }));
}

function heard(t: TestContext, child: ChildProcess): Locker {
  t.after(() => child.kill("SIGKILL"));
  const lines = createInterface({ input: child.stdout! })[Symbol.asyncIterator]();
  return {
    child,
    said: async () => ((await lines.next()) as { value: string }).value,
    signal: (name) => void process.kill(childOf(child.pid!) ?? child.pid!, name),
  };
}

function childOf(pid: number): number | undefined {
  const text = execFileSync("ps", ["-o", "pid=", "--ppid", String(pid)], { encoding: "utf8" });
  return Number(text) || undefined;
}

/** Mounts a 64 KiB file system. */
export function smallDisk(t: TestContext): string {
  const directory = mkdtempSync(join(tmpdir(), "gofka-test-"));
  execFileSync("mount", ["-t", "tmpfs", "-o", "size=64k", "tmpfs", directory]);
  t.after(() => {
    execFileSync("umount", ["--lazy", directory]);
    rmSync(directory, { recursive: true, force: true });
  });
  return directory;
}
