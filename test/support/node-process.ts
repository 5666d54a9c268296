// Runs child processes: the `gofka` command, and small programs that embed a node. Their output is
// captured, and they're killed when the test ends.

import { strict as assert } from "node:assert";
import type { ChildProcess } from "node:child_process";
import { spawn } from "node:child_process";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { TestContext } from "node:test";

const main = join(import.meta.dirname, "../../src/main.ts");

/** Compiling TypeScript takes half of a process's startup time, and tests start many processes. */
export const compileCache = { NODE_COMPILE_CACHE: join(tmpdir(), "gofka-test-compile-cache") };

/** Generous, because the test machine may be busy. */
const DEADLINE_MS = 60_000;

export type ProgramOptions = {
  readonly env?: Readonly<Record<string, string>>;
  /** Default: the current Node.js executable. */
  readonly command?: string;
  readonly uid?: number;
  readonly cwd?: string;
  /** Set if the test writes to `child.stdin`. */
  readonly isFed?: boolean;
};

export type Ended = { readonly code: number | null; readonly signal: NodeJS.Signals | null };

export class Program {
  readonly child: ChildProcess;
  stdout = "";
  stderr = "";
  private readonly closed: Promise<Ended>;
  private readonly listeners = new Set<() => void>();

  constructor(
    words: readonly string[],
    { command = process.execPath, env = {}, isFed = false, ...rest }: ProgramOptions = {},
  ) {
    this.child = spawn(command, words, {
      stdio: [isFed ? "pipe" : "ignore", "pipe", "pipe"],
      env: { ...process.env, ...compileCache, ...env },
      ...rest,
    });
    const tell = (): void => {
      for (const listener of [...this.listeners]) listener();
    };
    this.child.stdout!.on("data", (chunk: Buffer) => {
      this.stdout += chunk.toString();
      tell();
    });
    this.child.stderr!.on("data", (chunk: Buffer) => {
      this.stderr += chunk.toString();
      tell();
    });
    this.closed = new Promise((resolve, reject) => {
      this.child.once("error", reject);
      this.child.once("close", (code, signal) => {
        resolve({ code, signal });
        tell();
      });
    });
  }

  get pid(): number {
    return this.child.pid!;
  }

  get hasEnded(): boolean {
    return this.child.exitCode !== null || this.child.signalCode !== null;
  }

  /** Waits for the first match on stdout or stderr. Fails if the program exits without one. */
  async heard(pattern: RegExp, timeoutMs = DEADLINE_MS): Promise<RegExpExecArray> {
    const found = (): RegExpExecArray | null =>
      pattern.exec(this.stdout) ?? pattern.exec(this.stderr);
    await this.condition(`${pattern}`, () => found() !== null || this.hasEnded, timeoutMs);
    const match = found() ?? (await this.closed.then(found));
    assert.ok(match !== null, `ended without ${pattern}:\n${this.stdout}${this.stderr}`);
    return match;
  }

  /** Waits until the node is ready, and returns its client address. */
  async ready(): Promise<string> {
    return (await this.heard(/ready at (\S+)/))[1]!;
  }

  signal(signal: NodeJS.Signals): void {
    this.child.kill(signal);
  }

  /** Waits for the process to exit, and returns its code and signal. */
  async ended(timeoutMs = DEADLINE_MS): Promise<Ended> {
    await this.condition("the end of the process", () => this.hasEnded, timeoutMs);
    return await this.closed;
  }

  private condition(what: string, holds: () => boolean, timeoutMs: number): Promise<void> {
    return new Promise((resolve, reject) => {
      const finish = (settle: () => void): void => {
        clearTimeout(timer);
        this.listeners.delete(look);
        settle();
      };
      const timer = setTimeout(() => {
        const printed = `${this.stdout}${this.stderr}`;
        finish(() => reject(new Error(`${what}: not within ${timeoutMs} ms\n${printed}`)));
      }, timeoutMs);
      const look = (): void => {
        if (holds()) finish(resolve);
      };
      this.listeners.add(look);
      look();
    });
  }
}

/** Runs a program, and kills it if it's still running when the test ends. */
export function runProgram(
  t: TestContext,
  words: readonly string[],
  options: ProgramOptions = {},
): Program {
  const program = new Program(words, options);
  t.after(async () => {
    if (!program.hasEnded) program.signal("SIGKILL");
    await program.ended();
  });
  return program;
}

/** Runs `gofka` from the sources with these arguments. */
export function runGofka(
  t: TestContext,
  words: readonly string[],
  { nodeOptions = [], ...rest }: ProgramOptions & { nodeOptions?: readonly string[] } = {},
): Program {
  return runProgram(t, [...nodeOptions, main, ...words], rest);
}
