// The shutdown steps share one time budget. Time that a step doesn't use passes to the next, so a
// node with many partitions can close them all.

import assert from "node:assert/strict";
import { test } from "node:test";
import { failure, success } from "../../protocol/src/base/outcome.ts";
import { resolveBrokerSettings } from "../../src/config/broker-config.ts";
import { Node } from "../../src/node/node.ts";
import type { NodeSockets, Sockets, Threads } from "../../src/runtime/ports.ts";
import { VirtualClock } from "../support/virtual-clock.ts";

const WITHIN_MS = 4_000;
const PARTS = ["leaveCluster", "drainFrontDoor", "drainBroker", "closeMetadata", "markClean"];

type Stopped = { readonly isClean: boolean | undefined; readonly given: Record<string, number> };

/**
 * Stops a node with one worker whose steps take `takesMs`, and returns the time that each step was
 * given. `left` is the number of logs that are still open after each round.
 */
function stopped(
  takesMs: Readonly<Record<string, number>>,
  left: readonly number[] = [0],
): Stopped {
  const clock = new VirtualClock();
  const given: Record<string, number> = {};
  const turns = [...left];
  const replies: Readonly<Record<string, unknown>> = {
    prepare: success({}),
    ready: { ok: true },
    listen: { failed: null },
    markClean: success(null),
  };
  const threads: Threads = {
    start: (_workerIndex, _settings, events) => {
      clock.soon(() => events.ready());
      return {
        stats: () => {},
        stop: (_drainMs, done) => done(),
        request: (name, args, done) => {
          if (PARTS.includes(name)) given[name] = (args as { withinMs: number }).withinMs;
          const reply =
            name === "drainBroker" ? { notClean: [], left: turns.shift() } : (replies[name] ?? {});
          clock.startTimer(takesMs[name] ?? 0, () => done(success(reply)));
        },
      };
    },
    close: (done) => done(),
  };
  const listen: Sockets["listen"] = (_options, events) => {
    clock.soon(() => events.listening({ host: "127.0.0.1", port: 1 }));
    return { close: (done) => done() };
  };
  const connect: Sockets["connect"] = (_to, events) => {
    clock.soon(() => events.closed(failure("ECONNREFUSED", "connection refused")));
  };
  const hold: NodeSockets["hold"] = (_options, done) =>
    clock.soon(() => done(success({ canShare: false, release: () => {} })));
  const machineName = () => assert.fail("the machine name is not needed");
  const sockets: NodeSockets = { listen, connect, hold, machineName };
  const resolved = resolveBrokerSettings({});
  assert.ok("settings" in resolved);
  const options = {
    workerCount: 1,
    hasMetadataWorker: false,
    readyWithinMs: 1,
    dataOutlivesWorkers: true,
    workerExtras: {},
  };
  const log = { write: () => {} };
  const node = new Node(
    { threads, sockets, clock, log },
    { ...options, config: resolved.settings },
    (reason) => assert.fail(reason),
  );
  let isClean: boolean | undefined;
  node.start((opened) => {
    assert.ok(opened.ok);
    node.stop(WITHIN_MS, (clean) => (isClean = clean));
  });
  clock.advance(10 * WITHIN_MS);
  assert.deepEqual(turns, [], "expected more rounds");
  return { isClean, given };
}

test("fast steps pass their unused time to later steps", () => {
  assert.deepEqual(stopped({}), {
    isClean: true,
    given: {
      leaveCluster: 1_200,
      drainFrontDoor: 1_600,
      drainBroker: 3_200,
      closeMetadata: 3_600,
      markClean: 4_000,
    },
  });
});

test("slow steps leave later steps their guaranteed time", () => {
  const takesMs = {
    leaveCluster: 1_200,
    drainFrontDoor: 400,
    drainBroker: 1_600,
    closeMetadata: 400,
  };
  assert.deepEqual(stopped(takesMs), {
    isClean: true,
    given: {
      leaveCluster: 1_200,
      drainFrontDoor: 400,
      drainBroker: 1_600,
      closeMetadata: 400,
      markClean: 400,
    },
  });
});

test("closing logs gets more rounds while it makes progress, and later steps keep their time", () => {
  const takesMs = { leaveCluster: 1_200, drainFrontDoor: 400, drainBroker: 1_600 };
  const { isClean, given } = stopped(takesMs, [9_000, 6_000, 3_000, 0]);
  assert.equal(isClean, true);
  const { drainBroker, closeMetadata, markClean } = given;
  assert.deepEqual([drainBroker, closeMetadata, markClean], [1_600, 400, 800]);
});

test("the stop is unclean if closing logs makes no progress", () => {
  const { isClean, given } = stopped({ drainBroker: 1_600 }, [9_000, 9_000]);
  assert.equal(isClean, false);
  assert.equal(given["markClean"], undefined);
});
