// Runs one side of the codec benchmark: checks the round trip, warms up, measures, and prints the
// rows as JSON. Each side gets its own process so that the others' types don't affect its optimized
// code.
//
//   node bench/codec/side.ts gofka 300

import assert from "node:assert/strict";
import { measure } from "../../protocol/test/kafka/fuzz/meter.ts";
import { cpuMs } from "./cpu.ts";
import type { MessageName, RowName, Side } from "./messages.ts";
import { messages } from "./messages.ts";

export type Measured = {
  readonly [R in RowName]?: { readonly us: number; readonly bytes: number };
};

/** Holds the last result so the JIT can't optimize the call away. */
let kept: unknown;

/** Runs for `ms` of CPU time and returns the microseconds per call. */
function turn(run: () => unknown, ms: number): number {
  const startedMs = cpuMs();
  let calls = 0;
  for (let batch = 1; cpuMs() - startedMs < ms; batch = Math.min(2 * batch, 256)) {
    for (let i = 0; i < batch; i++) kept = run();
    calls += batch;
  }
  return (1000 * (cpuMs() - startedMs)) / calls;
}

const any = { bytes: Infinity, ms: Infinity };

/**
 * Returns bytes allocated per call, including off-heap buffers. Retries with fewer calls if a GC
 * interferes.
 */
function bytesOf(run: () => unknown): number {
  for (let calls = 64; calls > 0; calls >>= 1) {
    const runs = () => {
      for (let i = 0; i < calls; i++) kept = run();
    };
    const { bytes } = measure(runs, { bytes: 0, ms: 0 }, any);
    if (bytes < Infinity) return Math.round(bytes / calls);
  }
  return Infinity;
}

const [name = "gofka", ms = "300"] = process.argv.slice(2);
const { side } = (await import(`./${name}.ts`)) as { side: Side };
const measured: Record<string, { us: number; bytes: number }> = {};
for (const message of Object.keys(messages) as MessageName[]) {
  const bytes = messages[message]();
  const { decode, encode } = side[message];
  const value = decode(bytes) as never;
  assert.deepEqual(new Uint8Array(Buffer.concat(encode(value))), bytes, `${name}: ${message}`);
  for (const [what, run] of [
    ["decode", () => decode(bytes)],
    ["encode", () => encode(value)],
  ] as const) {
    turn(run, Number(ms));
    measured[`${message} ${what}`] = { us: turn(run, Number(ms)), bytes: bytesOf(run) };
  }
}
assert(kept !== undefined);
console.log(JSON.stringify(measured));
