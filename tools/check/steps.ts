// The checks that aren't `node:test` files, and how they run.

import { spawn } from "node:child_process";
import type { ChildProcess } from "node:child_process";

export type Step = {
  readonly name: string;
  readonly command: readonly string[];
  /** The files and folders that the step checks, imports included. Omitted: the whole repository. */
  readonly covers?: readonly string[];
  /** Runs in `npm run test:long` instead of `npm test`. */
  readonly isLong?: true;
};

const TIMEOUT_MINUTES = 15;

function program(name: string, file: string, ...words: readonly string[]): Step {
  return { name, command: ["node", file, ...words], covers: [file] };
}

function python(name: string, ...words: readonly string[]): Step {
  const step = program(`Python client: ${name}`, "tools/python.ts", ...words);
  return { ...step, covers: ["clients/python", "tools/python.ts"] };
}

/** Stages run one after the other, cheapest first. The steps of a stage share the cores. */
export const stages: readonly (readonly Step[])[] = [
  [
    { name: "format", command: ["oxfmt", "--check"] },
    { name: "lint", command: ["oxlint", "--type-aware", "--deny-warnings"] },
    { name: "types", command: ["tsc", "--noEmit"] },
    { name: "types of the console", command: ["tsc", "--project", "console"] },
    {
      name: "house rules",
      command: ["node", "--test", "--test-reporter=dot", "test/tidy.test.ts"],
    },
    // Installs the packages on the first run, before two steps could do so at once.
    python("test packages", "pip", "check"),
  ],
  [
    python("types", "mypy"),
    python("unit tests", "pytest", "tests/unit"),
    {
      ...program("Python client: smoke test", "test/foreign/python.ts"),
      covers: ["clients/python", "test/foreign/python.ts"],
    },
    { ...program("simulator: 50 seeds", "simulator/src/main.ts", "--seeds", "50"), isLong: true },
    // The seed is fixed here; `npm run fuzz` draws a new one.
    {
      ...program("fuzzer: 60 s", "protocol/test/kafka/fuzz/main.ts", "--minutes=1", "--seed=1"),
      isLong: true,
    },
    { ...program("other clients: smoke test", "test/foreign/smoke.ts"), isLong: true },
    {
      ...program("examples: node:test, Vitest and Jest", "test/foreign/test-runners.ts"),
      covers: ["src/library/index.ts", "docs/examples", "test/foreign/test-runners.ts"],
      isLong: true,
    },
  ],
];

export function secondsSince(startMs: number): string {
  return `${((performance.now() - startMs) / 1000).toFixed(1)} s`;
}

/** Rejects with the step's output if it fails. */
function runStep({ name, command }: Step, running: Set<ChildProcess>): Promise<void> {
  const startMs = performance.now();
  const { promise, resolve, reject } = Promise.withResolvers<void>();
  const child = spawn(command[0]!, command.slice(1), {
    stdio: ["ignore", "pipe", "pipe"],
    timeout: TIMEOUT_MINUTES * 60_000,
    killSignal: "SIGKILL",
  });
  running.add(child);
  let output = "";
  const collect = (chunk: Buffer | Error): void => void (output += String(chunk));
  child.stdout.on("data", collect);
  child.stderr.on("data", collect);
  child.on("error", collect);
  child.on("close", (code, signal) => {
    // The stage has already failed, and killed this step.
    if (!running.delete(child)) return;
    const ending = signal === null ? "" : `, ended by ${signal} (limit: ${TIMEOUT_MINUTES} min)`;
    console.log(`${code === 0 ? "ok  " : "FAIL"}  ${name}  ${secondsSince(startMs)}${ending}`);
    if (output.startsWith("skip ")) console.log(output.trimEnd());
    if (code === 0) resolve();
    else reject(new Error(`${command.join(" ")}\n\n${output.trimEnd()}\n\nFailed: ${name}`));
  });
  return promise;
}

/** Runs the steps side by side. The first failure stops the others and rejects. */
export async function runStage(steps: readonly Step[]): Promise<void> {
  const running = new Set<ChildProcess>();
  try {
    await Promise.all(steps.map((step) => runStep(step, running)));
  } finally {
    for (const child of running) child.kill("SIGKILL");
    running.clear();
  }
}
