import assert from "node:assert/strict";
import { once } from "node:events";
import type { TestContext } from "node:test";
import { describe, it } from "node:test";
import { Worker } from "node:worker_threads";
import { allowHeapShrinking } from "../../../src/runtime/threads/memory-after-start.ts";
import type { How, Seen } from "./memory-after-start-thread.ts";

async function seenIn(t: TestContext, how: How): Promise<Seen> {
  const url = new URL("memory-after-start-thread.ts", import.meta.url);
  const worker = new Worker(url, { workerData: how });
  t.after(() => worker.terminate());
  const [seen] = (await once(worker, "message")) as [Seen];
  return seen;
}

describe("the heap after startup", () => {
  it("isn't shrunk unless the process allows it", async (t) => {
    const seen = await seenIn(t, { waitMs: 2_000 });
    assert.ok(seen.after > seen.before / 2, JSON.stringify(seen));
  });

  it("is shrunk once the thread is idle", async (t) => {
    allowHeapShrinking();
    const seen = await seenIn(t, { waitMs: 20_000 });
    assert.ok(seen.after <= seen.before / 2, JSON.stringify(seen));
  });

  it("isn't shrunk if the thread stays busy", async (t) => {
    allowHeapShrinking();
    const seen = await seenIn(t, { waitMs: 2_000, busy: true });
    assert.ok(seen.after > seen.before / 2, JSON.stringify(seen));
  });
});
