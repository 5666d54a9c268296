// Sizing libuv's thread pool, which only some Node.js versions allow from inside the process.

import { strict as assert } from "node:assert";
import { execFileSync } from "node:child_process";
import { it } from "node:test";

const module = new URL("../../../src/runtime/threads/pool-size.ts", import.meta.url).href;
const program = `
  const { askForPoolThreads, poolThreads } = await import(${JSON.stringify(module)});
  askForPoolThreads(9);
  const expected = poolThreads();
  await (await import("node:fs/promises")).readFile("/dev/null");
  console.log(JSON.stringify([expected, poolThreads()]));
`;

function sizes(environment: Readonly<Record<string, string>>): unknown {
  const { UV_THREADPOOL_SIZE: _, ...inherited } = process.env;
  const env = { ...inherited, ...environment };
  const words = ["--input-type=module", "-e", program];
  return JSON.parse(execFileSync(process.execPath, words, { env, encoding: "utf8" }));
}

it("has the requested size, which is known before first use", () => {
  assert.deepEqual(sizes({}), [9, 9]);
});

it("takes its size from UV_THREADPOOL_SIZE if that's set", () => {
  assert.deepEqual(sizes({ UV_THREADPOOL_SIZE: "6" }), [6, 6]);
});
