// Disk operations while the directory's lease is good, in doubt, and lost.

import { strict as assert } from "node:assert";
import { describe, it } from "node:test";
import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import type { DiskRequest } from "../../../src/runtime/ports.ts";
import { guardedDisk } from "../../../src/storage/directory-lock/guarded-disk.ts";
import { LeaseView } from "../../../src/storage/directory-lock/lease.ts";
import { memoryDisk } from "../../../src/storage/memory-disk.ts";

const now = process.hrtime.bigint;

function setUp() {
  const lease = LeaseView.of("/data");
  const disk = guardedDisk(memoryDisk(), [lease.shared]);
  const run = (request: DiskRequest): Promise<Outcome<unknown>> =>
    new Promise((resolve) => {
      const outcome = disk.submit(request, resolve);
      if (outcome !== undefined) resolve(outcome);
    });
  const make = (path: string) => run({ operation: "makeDirectory", args: { path } });
  const names = async (path: string) => {
    const listed = (await run({ operation: "list", args: { path } })) as Outcome<
      { name: string }[]
    >;
    assert.ok(listed.ok);
    return listed.value.map(({ name }) => name);
  };
  return { lease, make, names };
}

describe("a disk under a lease", () => {
  it("holds operations while the lease is in doubt, then runs them in order", async () => {
    const { lease, make, names } = setUp();
    lease.extend(now(), Date.now());
    assert.ok((await make("/data")).ok);
    // As if the process had been paused for an hour.
    lease.extend(now() - 3_600_000_000_000n, Date.now());
    assert.equal(lease.state, "in doubt");
    const order: string[] = [];
    const made = ["/data/a", "/data/a/b", "/data/c"].map((path) =>
      make(path).then((outcome) => order.push(`${path} ${outcome.ok}`)),
    );
    assert.ok((await make("/elsewhere")).ok);
    assert.deepEqual(await names("/"), ["data", "elsewhere"]);
    assert.deepEqual(order, []);
    lease.extend(now(), Date.now());
    await Promise.all(made);
    assert.deepEqual(order, ["/data/a true", "/data/a/b true", "/data/c true"]);
  });

  it("is in doubt after a suspend that also stopped the monotonic clock", () => {
    const { lease } = setUp();
    lease.extend(now(), Date.now() - 8 * 3_600_000);
    assert.equal(lease.state, "in doubt");
  });

  it("fails operations once another node has taken over the directory", async () => {
    const { lease, make, names } = setUp();
    const waiting = make("/data/a");
    lease.lose();
    const outcome = await waiting;
    assert.ok(!outcome.ok);
    assert.equal(outcome.fault, "EIO");
    assert.match(outcome.detail, /another node has taken over the data directory \/data/);
    assert.ok(!(await make("/data/b")).ok);
    assert.deepEqual(await names("/"), []);
  });
});
