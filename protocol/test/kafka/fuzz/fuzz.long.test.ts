// The fuzzer detects planted bugs, and reports no false positives.

import assert from "node:assert/strict";
import { test } from "node:test";
import { judge, MS_MAX } from "./loop.ts";
import type { PlantName } from "./plants.ts";
import type { Subject } from "./subject.ts";
import { watched } from "./watch.ts";

const RUN_MS = 120_000;
/** Generous, so that repeated measurements on a busy machine aren't mistaken for a hang. */
const HANG_MS = 60_000;
const SOON_MS = 3000;
const seed = Number(process.env["SEED"] ?? Math.trunc(Math.random() * 2 ** 31));

const findings: Record<PlantName, RegExp> = {
  preallocates: /^it allocates/,
  // Either reads past the end or disagrees with the walker.
  trusts: /^(RangeError: .+|AssertionError .+: the walker accepted it)\n +at /,
  waits: /^no answer for 3000 ms/,
};

for (const [plant, why] of Object.entries(findings) as [PlantName, RegExp][]) {
  test(`detects a reader that ${plant} (seed ${seed})`, async () => {
    const hangMs = plant === "waits" ? SOON_MS : HANG_MS;
    const { finding } = await watched({ seed, ms: RUN_MS, plant }, hangMs);
    assert.match(finding?.why ?? "nothing", why);
    assert.match(finding!.hex, /^([0-9a-f]{2})*$/);
    assert.match(`${finding!.subject} ${finding!.what}`, /message|frame|metadata record/);
  });
}

const ALLOWED_BYTES = 100_000;
const input = { what: "", bytes: new Uint8Array(0) };

/** A garbage collection hides roughly one finding in a few hundred (meter.ts), so retry. */
const JUDGEMENTS = 5;

function whyOf(decode: () => unknown): string | undefined {
  for (let i = 0; i < JUDGEMENTS; i++) {
    const why = judgement(decode);
    if (why !== undefined) return why;
  }
  return undefined;
}

function judgement(decode: () => unknown): string | undefined {
  const subject: Subject = {
    name: "made up",
    weight: 1,
    draw: () => input,
    bytesMax: () => ALLOWED_BYTES,
    decode: () => ({ outcome: "value", value: decode() }),
  };
  return judge(subject, input);
}

test("detects repeated allocations, whether retained, freed, off-heap or spanning a collection", () => {
  const kept: unknown[] = [];
  const objects = (count: number) => Array.from({ length: count }, (_, i) => ({ i }));
  const wasteful = {
    keeps: () => kept.push(objects(5000)),
    letsGo: () => objects(5000).length,
    outside: () => new Uint8Array(2 * ALLOWED_BYTES).length,
    collected: () => Array.from({ length: 300 }, () => objects(5000).length).length,
  };
  for (const [name, decode] of Object.entries(wasteful)) {
    assert.match(whyOf(decode) ?? "nothing", /^it allocates/, name);
  }
  assert.equal(
    whyOf(() => objects(500)),
    undefined,
  );
});

test("ignores occasional allocations by the engine", () => {
  let calls = 0;
  let held: unknown;
  const settles = () => (held = calls++ < 12 ? new Uint8Array(2 * ALLOWED_BYTES) : undefined);
  assert.equal(whyOf(settles), undefined, String(held));
});

test("detects a decoder that is consistently too slow", () => {
  const spin = () => {
    const endMs = performance.now() + MS_MAX + 10;
    while (performance.now() < endMs);
  };
  assert.match(whyOf(spin) ?? "nothing", /^it takes [\d.]+ ms$/);
});

test("reports an exception with its stack", () => {
  const why = whyOf(() => {
    throw new TypeError("planted");
  });
  assert.match(why ?? "nothing", /^TypeError: planted\n +at /);
});
