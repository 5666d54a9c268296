// The contract for the Threads port and its Links: worker threads, inline and simulated.

import assert from "node:assert/strict";
import { afterEach, describe, it } from "node:test";
import type { Outcome } from "../../protocol/src/base/outcome.ts";
import type { WorkerEnd, WorkerStats, WorkerThread, Threads } from "../../src/runtime/ports.ts";
import type { Delivery, Report } from "./threads-worker.ts";
import type { Progress } from "./support.ts";

const TURNS_MAX = 10_000;

export type ThreadsUnderTest = { readonly threads: Threads; readonly progress: Progress };

/** A test's handle on a worker. */
class Held {
  readonly ends: WorkerEnd[] = [];
  readonly stopNodes: string[] = [];
  ready = false;
  thread: WorkerThread | undefined;
}

class Cluster {
  readonly threads: Threads;
  readonly progress: Progress;
  readonly workers: Held[] = [];

  constructor({ threads, progress }: ThreadsUnderTest) {
    this.threads = threads;
    this.progress = progress;
  }

  begin(index: number, settings: unknown = { life: 0 }): Held {
    const held = new Held();
    this.workers[index] = held;
    held.thread = this.threads.start(index, settings, {
      ready: () => (held.ready = true),
      ended: (end) => held.ends.push(end),
      stopNode: (reason) => held.stopNodes.push(reason),
    });
    assert.equal(held.ready, false, "called back before start() returned");
    return held;
  }

  async start(index: number, settings?: unknown): Promise<Held> {
    const held = this.begin(index, settings);
    await this.progress.until(() => held.ready);
    return held;
  }

  async startAll(count: number): Promise<void> {
    const all = Array.from({ length: count }, (_, index) => this.begin(index));
    await this.progress.until(() => all.every(({ ready }) => ready));
  }

  async request(index: number, name: string, args: unknown = {}): Promise<Outcome<unknown>> {
    let answer: Outcome<unknown> | undefined;
    this.workers[index]!.thread!.request(name, args, (outcome) => {
      assert.equal(answer, undefined, "answered twice");
      answer = outcome;
    });
    assert.equal(answer, undefined, "answered before request() returned");
    await this.progress.until(() => answer !== undefined);
    return answer!;
  }

  async value<T>(index: number, name: string, args: unknown = {}): Promise<T> {
    const outcome = await this.request(index, name, args);
    assert.ok(outcome.ok, JSON.stringify(outcome));
    return outcome.value as T;
  }

  report(index: number): Promise<Report> {
    return this.value<Report>(index, "report");
  }

  /** Returns a worker's report once it has received `count` envelopes. */
  async reportOf(index: number, count: number): Promise<Report> {
    for (let turn = 0; ; turn++) {
      const report = await this.report(index);
      const deliveries = report.deliveries.length;
      if (deliveries >= count) return report;
      assert.ok(turn < TURNS_MAX, `worker ${index} received ${deliveries} of ${count} envelopes`);
      await this.progress.pass(1);
    }
  }

  async ended(index: number, kind: WorkerEnd["kind"]): Promise<WorkerEnd> {
    const held = this.workers[index]!;
    await this.progress.until(() => held.ends.length > 0);
    assert.equal(held.ends[0]!.kind, kind, held.ends[0]!.detail);
    return held.ends[0]!;
  }

  async stop(index: number): Promise<void> {
    let done = false;
    this.workers[index]!.thread!.stop(10, () => (done = true));
    await this.progress.until(() => done);
  }

  async close(): Promise<void> {
    for (const [index, held] of this.workers.entries())
      if (held.ends.length === 0) await this.stop(index);
    let closed = false;
    this.threads.close(() => (closed = true));
    await this.progress.until(() => closed);
  }
}

function numbersFrom(deliveries: readonly Delivery[], from: number): number[] {
  return deliveries.flatMap((one) => (one.from === from ? [one.number] : []));
}

function upTo(count: number): number[] {
  return Array.from({ length: count }, (_, number) => number);
}

export function threadsContract(
  name: string,
  make: (workerCount: number) => Promise<ThreadsUnderTest> | ThreadsUnderTest,
  options: { kills: number; flat?: (kill: number) => void },
): void {
  let cluster: Cluster | undefined;
  const open = async (workerCount: number): Promise<Cluster> => {
    cluster = new Cluster(await make(workerCount));
    return cluster;
  };
  afterEach(async () => {
    await cluster?.close();
    cluster = undefined;
  });

  describe(`Threads: ${name}`, () => {
    it("builds a worker from plain settings and answers its requests", async () => {
      const workers = await open(1);
      await workers.start(0, { life: 3, nested: { bytes: new Uint8Array([1, 2]) } });
      assert.deepEqual(await workers.request(0, "echo", [1, "two", { three: null }]), {
        ok: true,
        value: [1, "two", { three: null }],
      });
      assert.deepEqual(await workers.value(0, "settings"), {
        life: 3,
        nested: { bytes: new Uint8Array([1, 2]) },
      });
      assert.equal((await workers.request(0, "nonsense")).ok, false);
      let stats: Outcome<WorkerStats> | undefined;
      workers.workers[0]!.thread!.stats((counts) => (stats = counts));
      await workers.progress.until(() => stats !== undefined);
      assert.equal(stats?.ok && stats.value.actors, 0);
    });

    it("stops a worker, and calls back after it has ended", async () => {
      const workers = await open(1);
      const held = await workers.start(0);
      let endsWhenDone = -1;
      held.thread!.stop(10, () => (endsWhenDone = held.ends.length));
      await workers.progress.until(() => endsWhenDone >= 0);
      assert.equal(endsWhenDone, 1);
      assert.equal(held.ends[0]!.kind, "stopped");
      assert.deepEqual(await workers.request(0, "echo"), {
        ok: false,
        fault: "stopped",
        detail: "the worker has ended",
      });
      await workers.stop(0);
      assert.equal(held.ends.length, 1);
    });

    it("reports how a worker died, and settles its pending requests", async () => {
      const workers = await open(2);
      await workers.startAll(2);
      let unanswered: Outcome<unknown> | undefined;
      workers.workers[0]!.thread!.request("never", {}, (outcome) => (unanswered = outcome));
      workers.workers[0]!.thread!.request("escape", {}, () => {});
      assert.match((await workers.ended(0, "escaped")).detail, /escaped/);
      await workers.progress.until(() => unanswered !== undefined);
      assert.equal(unanswered?.ok === false && unanswered.fault, "stopped");
      workers.workers[1]!.thread!.request("assertion", {}, () => {});
      await workers.ended(1, "assertion");
    });

    it("reports a worker that can't be created as crashed", async () => {
      const workers = await open(1);
      const held = workers.begin(0, { breaks: true });
      assert.match((await workers.ended(0, "crashed")).detail, /cannot be built/);
      assert.equal(held.ready, false);
      await workers.start(0, {});
    });

    it("forwards an actor's request to stop the node", async () => {
      const workers = await open(1);
      const held = await workers.start(0);
      await workers.request(0, "stopNode");
      await workers.progress.until(() => held.stopNodes.length > 0);
      assert.deepEqual(held.stopNodes, ["because"]);
    });
  });

  describe(`Links: ${name}`, () => {
    it("delivers envelopes intact, once, and in order per pair", async () => {
      const workers = await open(3);
      await workers.startAll(3);
      const count = 200;
      for (const from of [0, 1]) {
        workers.workers[from]!.thread!.request("post", { to: 2, count: count / 2 }, () => {});
      }
      for (const from of [0, 1]) await workers.request(from, "post", { to: 2, count: count / 2 });
      const report = await workers.reportOf(2, 2 * count);
      assert.deepEqual(numbersFrom(report.deliveries, 0), upTo(count));
      assert.deepEqual(numbersFrom(report.deliveries, 1), upTo(count));
      assert.equal(report.damaged, 0);
      assert.equal((await workers.report(0)).givenAwayIntact, 0);
      assert.deepEqual(report.up, [true, true, true]);
    });

    it("delivers a dead worker's envelopes before reporting it down", async () => {
      const workers = await open(2);
      await workers.startAll(2);
      await workers.request(0, "post", { to: 1, count: 50 });
      workers.workers[0]!.thread!.request("escape", {}, () => {});
      await workers.ended(0, "escaped");
      const report = await workers.reportOf(1, 50);
      assert.deepEqual(numbersFrom(report.deliveries, 0), upTo(50));
      while (!(await workers.report(1)).log.includes("down 0")) await workers.progress.pass(1);
      assert.deepEqual((await workers.report(1)).up, [false, true]);
      // Posting to a worker that is down does nothing.
      await workers.request(1, "post", { to: 0, count: 5 });
      await workers.start(0, { life: 1 });
      while (!(await workers.report(1)).log.includes("up 0")) await workers.progress.pass(1);
      assert.deepEqual((await workers.report(1)).log.slice(-2), ["down 0", "up 0"]);
      await workers.request(1, "post", { to: 0, count: 5 });
      const deliveries = (await workers.reportOf(0, 5)).deliveries;
      assert.deepEqual(numbersFrom(deliveries, 1), [5, 6, 7, 8, 9]);
    });

    it(`survives ${options.kills} deaths of one worker while others run`, async () => {
      const workers = await open(3);
      await workers.startAll(3);
      for (let kill = 1; kill <= options.kills; kill++) {
        for (const [from, to] of [
          [0, 2],
          [0, 1],
          [1, 0],
          [2, 1],
        ] as const) {
          workers.workers[from]!.thread!.request("post", { to, count: 3 }, () => {});
        }
        workers.workers[1]!.thread!.request("escape", {}, () => {});
        await workers.ended(1, "escaped");
        workers.workers[0]!.thread!.request("post", { to: 1, count: 3 }, () => {});
        await workers.start(1, { life: kill });
        options.flat?.(kill);
      }
      await workers.reportOf(2, 3 * options.kills);
      await checkReborn(workers, options.kills);
    });
  });
}

/** Checks that no envelope reached a later incarnation or arrived out of order. */
async function checkReborn(workers: Cluster, kills: number): Promise<void> {
  const bystander = await workers.report(2);
  assert.equal(numbersFrom(bystander.deliveries, 0).length, 3 * kills);
  assertAscending(numbersFrom(bystander.deliveries, 0));
  assert.equal(bystander.damaged, 0);
  const other = await workers.reportOf(0, 3 * kills);
  const lives = other.deliveries.filter(({ from }) => from === 1).map(({ life }) => life);
  assert.deepEqual(
    lives,
    lives.toSorted((a, b) => a - b),
  );
  assert.deepEqual(
    numbersFrom(other.deliveries, 1),
    upTo(3 * kills).map((number) => number % 3),
  );
  while ((await workers.report(0)).log.length < 2 * kills) await workers.progress.pass(1);
  const { log } = await workers.report(0);
  const expected = upTo(2 * kills).map((turn) => (turn % 2 === 0 ? "down 1" : "up 1"));
  assert.deepEqual(log.filter((line) => line.endsWith("1")).slice(-expected.length), expected);
  // The latest incarnation received only its own envelopes: the newest numbers, in order.
  const posted = await workers.value<null>(0, "post", { to: 1, count: 2 });
  assert.equal(posted, null);
  const youngest = await workers.reportOf(1, 2);
  const numbers = numbersFrom(youngest.deliveries, 0);
  assertAscending(numbers);
  assert.ok(
    numbers[0]! >= 9 * (kills - 1),
    `an envelope for an earlier life: ${numbers.join(" ")}`,
  );
}

function assertAscending(numbers: readonly number[]): void {
  assert.deepEqual(
    numbers,
    numbers.toSorted((a, b) => a - b),
  );
}
