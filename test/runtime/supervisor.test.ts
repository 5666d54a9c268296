import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { runSteps, takeAll } from "../../src/base/steps.ts";
import type { WorkerEnd, WorkerEvents, Threads } from "../../src/runtime/ports.ts";
import { Supervisor } from "../../src/runtime/supervisor.ts";
import { FakeClock } from "../support/fake-ports.ts";

function newSupervisor(workerCount: number, mayRestart = true) {
  const clock = new FakeClock();
  const running = new Map<number, WorkerEvents & { ready(): void }>();
  const received: string[] = [];
  const logged: string[] = [];
  let starts = 0;
  const threads: Threads = {
    start: (workerIndex, _settings, events) => {
      starts += 1;
      running.set(workerIndex, events);
      clock.soon(() => running.get(workerIndex) === events && events.ready());
      return {
        stop: (_drainMs, done) => {
          events.ended({ kind: "stopped", detail: "" });
          done();
        },
        stats: () => {},
        request: () => {},
      };
    },
    close: (done) => {
      received.push("closed");
      done();
    },
  };
  const log = { write: (level: string) => logged.push(level) };
  const supervisor = new Supervisor({ threads, clock, log }, workerCount, () => ({}), {
    mayRestart: () => mayRestart,
    restarted: (workerIndex) => received.push(`restarted ${workerIndex}`),
    failed: (reason) => received.push(`failed: ${reason}`),
  });
  runSteps(takeAll(supervisor.start()), () => received.push("started"));
  const die = (workerIndex: number, kind: WorkerEnd["kind"]): void => {
    const events = running.get(workerIndex);
    running.delete(workerIndex);
    events?.ended({ kind, detail: "why" });
    clock.runLaters();
  };
  const runningWorker = (workerIndex: number) => running.get(workerIndex);
  return { clock, supervisor, received, logged, die, runningWorker, starts: () => starts };
}

function startedSupervisor(workerCount: number, mayRestart = true) {
  const all = newSupervisor(workerCount, mayRestart);
  all.clock.runLaters();
  return all;
}

describe("supervisor", () => {
  it("starts every worker", () => {
    const { received, starts } = startedSupervisor(3);
    assert.deepEqual(received, ["started"]);
    assert.equal(starts(), 3);
  });

  it("restarts a worker after an exception, and again a minute later", () => {
    const { received, die, clock } = startedSupervisor(2);
    die(1, "escaped");
    clock.advance(60_000);
    die(1, "escaped");
    assert.deepEqual(received, ["started", "restarted 1", "restarted 1"]);
  });

  it("stops the node on a second death within a minute", () => {
    const { received, die, clock } = startedSupervisor(2);
    die(1, "escaped");
    clock.advance(59_000);
    die(1, "escaped");
    assert.match(received.at(-1) ?? "", /^failed: worker 1 died twice within a minute/);
  });

  for (const kind of ["assertion", "crashed"] as const) {
    it(`stops the node immediately when a worker ends with ${kind}`, () => {
      const { received, die } = startedSupervisor(1);
      die(0, kind);
      assert.match(received.at(-1) ?? "", /^failed: /);
    });
  }

  it("stops all workers without restarting them, then frees the threads", () => {
    const { received, supervisor, starts } = startedSupervisor(3);
    supervisor.stop(100)(() => received.push("stopped"));
    assert.deepEqual(received, ["started", "closed", "stopped"]);
    assert.equal(starts(), 3);
  });

  it("completes startup even if a worker dies before it's ready", () => {
    const { received, die, starts } = newSupervisor(2);
    die(1, "crashed");
    assert.deepEqual(received, ["failed: worker 1 crashed: why", "started"]);
    assert.equal(starts(), 2);
  });

  it("doesn't restart a worker if mayRestart returns false", () => {
    const { received, die, starts } = startedSupervisor(2, false);
    die(0, "escaped");
    assert.deepEqual(received, ["started", "failed: worker 0 died: why"]);
    assert.equal(starts(), 2);
  });

  it("reports a node failure once, with one fatal log line", () => {
    const { received, logged, die, runningWorker } = startedSupervisor(3);
    die(1, "assertion");
    die(2, "crashed");
    runningWorker(0)?.stopNode("because");
    assert.deepEqual(received, ["started", "failed: a bug in worker 1: why"]);
    assert.deepEqual(logged, ["fatal"]);
  });

  it("fails a request to a worker that is down", () => {
    const { supervisor, die } = startedSupervisor(2);
    die(1, "crashed");
    supervisor.request(
      1,
      "anything",
      {},
    )((outcome) => {
      assert.deepEqual(outcome, { ok: false, fault: "stopped", detail: "worker 1 is down" });
    });
  });
});
