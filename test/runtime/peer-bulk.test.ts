// The bulk lane on the simulated network. Each worker has its own streams, every loss is reported
// to the sender, and a full stream doesn't block the control lane.

import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { PORT, setUp } from "../support/peer-workers.ts";
import { CLIENT_PORT } from "../support/talker.ts";

type Peers = ReturnType<typeof setUp>;
type PeerWorker = ReturnType<Peers["start"]>;

const MIB = 1024 * 1024;

function dialBulk(
  from: PeerWorker,
  nodeId: number,
  workerIndex: number,
  answers = workerIndex,
): void {
  const address = { host: `node-${nodeId}`, port: CLIENT_PORT + answers };
  from.command({ do: "dial", lane: "bulk", nodeId, workerIndex, address });
}

function sendBulk(from: PeerWorker, nodeId: number, message: unknown, workerIndex?: number): void {
  const target = workerIndex === undefined ? { nodeId } : { nodeId, workerIndex };
  from.command({ do: "send", lane: "bulk", ...target, channel: "talk", message });
}

const events = (worker: PeerWorker, event: string) =>
  worker.heard.filter((each) => each.event === event);

/** Starts two nodes, the second with two workers, and opens a bulk stream to its worker 1. */
function joined(seed: number) {
  const world = setUp(seed);
  const a = world.start(1);
  const [b0, b1] = [0, 1].map((worker) => world.start(2, "cluster", "node-2", null, worker));
  a.dial(2);
  dialBulk(a, 2, 1);
  world.until("there", () => events(a, "bulk opened").length === 1 && a.streams(2) === 1);
  return { ...world, a, b0: b0!, b1: b1! };
}

describe("the bulk lane", () => {
  test("connects each worker to the requested worker, in both directions", () => {
    const { a, b0, b1, until, scheduler, start } = joined(1);
    const other = start(1, "cluster", "node-1", null, 1);
    dialBulk(other, 2, 1);
    until("it is there", () => events(other, "bulk opened").length === 1);
    sendBulk(a, 2, "from worker 0", 1);
    sendBulk(other, 2, "from worker 1", 1);
    until("received", () => events(b1, "bulk message").length === 2);
    for (const { message, workerIndex } of events(b1, "bulk message")) {
      sendBulk(b1, 1, `${String(message)}, and back`, workerIndex);
    }
    until("answered", () =>
      [a, other].every((worker) => events(worker, "bulk message").length > 0),
    );
    scheduler.runFor(1000);
    assert.deepEqual(a.messages("bulk message"), ["from worker 0, and back"]);
    assert.deepEqual(other.messages("bulk message"), ["from worker 1, and back"]);
    assert.deepEqual(b0.messages("bulk message"), [], "the other worker has nothing to do with it");
    assert.deepEqual(a.messages(), [], "nor has the control lane");
  });

  test("keeps one stream per pair of workers when both dial", () => {
    for (let seed = 1; seed <= 20; seed++) {
      const { connections, start, until, scheduler } = setUp(seed);
      const [a, b] = [start(1), start(2)];
      dialBulk(a, 2, 0);
      dialBulk(b, 1, 0);
      until("there", () => [a, b].every((worker) => events(worker, "bulk opened").length > 0));
      scheduler.runFor(5000);
      assert.equal(connections().length, 2, "the two ends of one stream");
      sendBulk(a, 2, "there");
      sendBulk(b, 1, "back");
      until("received", () =>
        [a, b].every((worker) => worker.messages("bulk message").length === 1),
      );
    }
  });

  test("reports full and drained, and loses nothing in between", () => {
    for (let seed = 1; seed <= 3; seed++) {
      const { a, b1, network, until } = joined(seed);
      network.cut(a.machine, b1.machine);
      let sent = 0;
      const one = (): unknown => ({ number: sent++, bytes: new Uint8Array(MIB / 10) });
      for (; events(a, "bulk full").length === 0; sendBulk(a, 2, one())) assert.ok(sent < 1_000);
      // A sender may not stop immediately.
      for (let more = 0; more < 20; more++) sendBulk(a, 2, one());
      assert.equal(events(a, "bulk drained").length, 0);
      network.mend(a.machine, b1.machine);
      until("room", () => events(a, "bulk drained").length === 1);
      sendBulk(a, 2, one());
      until("all is received", () => events(b1, "bulk message").length === sent);
      const numbers = b1
        .messages("bulk message")
        .map((said) => (said as { number: number }).number);
      assert.deepEqual(
        numbers,
        numbers.map((_, at) => at),
        "in order",
      );
      assert.equal(events(a, "bulk closed").length, 0);
    }
  });

  test("closes the stream and notifies the sender when its queue overflows", () => {
    const { a, b1, network, until } = joined(2);
    network.cut(a.machine, b1.machine);
    for (let sent = 0; events(a, "bulk closed").length === 0; sent++) {
      assert.ok(sent < 100, "it has a bound");
      sendBulk(a, 2, new Uint8Array(MIB));
    }
    assert.match(events(a, "bulk closed")[0]!.detail!, /bytes are queued/);
    const before = a.heard.length;
    sendBulk(a, 2, "into the void", 1);
    assert.match(a.heard[before]!.detail!, /no connection/);
    network.mend(a.machine, b1.machine);
    until("a new one", () => events(a, "bulk opened").length === 2);
    sendBulk(a, 2, "after reconnecting");
    until("received", () => b1.messages("bulk message").at(-1) === "after reconnecting");
  });

  test("doesn't block the control lane when it's full", () => {
    const { a, b0, b1, network, until } = joined(3);
    network.cut(a.machine, b1.machine);
    while (events(a, "bulk full").length === 0) sendBulk(a, 2, new Uint8Array(MIB));
    a.say(2, "a heartbeat");
    network.mend(a.machine, b1.machine);
    until("received", () => b0.messages().length === 1);
    assert.equal(events(a, "bulk drained").length, 0);
  });

  test("reports a broken stream or dead worker, and reconnects", () => {
    const { a, b1, connections, until, start } = joined(4);
    connections()[0]!.tear(5);
    until("notified", () => events(a, "bulk closed").length === 1);
    until("back", () => events(a, "bulk opened").length === 2);
    b1.kill();
    until("notified", () => events(a, "bulk closed").length === 2);
    const again = start(2, "cluster", "node-2", null, 1);
    until("back", () => events(a, "bulk opened").length === 3);
    sendBulk(a, 2, "again");
    until("received", () => again.messages("bulk message").length === 1);
  });

  test("delivers nothing from a stream that has been replaced", () => {
    let replaced = 0;
    for (let seed = 1; seed <= 100; seed++) {
      const { start, scheduler } = setUp(seed);
      const [a, b] = [start(1), start(2)];
      dialBulk(a, 2, 0);
      dialBulk(b, 1, 0);
      const opened = [0, 0];
      for (let step = 0; step < 1_000; step++) {
        scheduler.runFor(0.02);
        for (const [at, worker] of [a, b].entries()) {
          const count = events(worker, "bulk opened").length;
          if (count > opened[at]!) for (let n = 0; n < 20; n++) sendBulk(worker, 2 - at, count);
          opened[at] = count;
        }
      }
      replaced += Math.max(...opened) - 1;
      for (const [at, { heard }] of [a, b].entries()) {
        const last = heard.findLastIndex(({ event }) => event === "bulk opened");
        const since = heard.slice(last).flatMap(({ message }) => message ?? []);
        assert.ok(since.length > 0);
        assert.deepEqual([...new Set(since)], [opened[1 - at]], `seed ${seed}`);
      }
    }
    assert.ok(replaced > 10, `${replaced} streams gave way to another`);
  });

  test("carries a message with 65,000 blobs", () => {
    const { a, b1, until } = joined(7);
    const blobs = Array.from({ length: 65_000 }, (_, number) => Uint8Array.of(number));
    sendBulk(a, 2, blobs);
    until("received", () => events(b1, "bulk message").length === 1);
    assert.deepEqual(b1.messages("bulk message"), [blobs]);
  });

  test("doesn't open a stream to a node that was forgotten while dialing", () => {
    for (const lane of ["bulk", "control"] as const) {
      const { start, scheduler } = setUp(6);
      const [a, b] = [start(1), start(2)];
      const port = lane === "bulk" ? CLIENT_PORT : PORT;
      a.command({ do: "dial", lane, nodeId: 2, address: { host: "node-2", port } });
      scheduler.runFor(0.1);
      a.command({ do: "forget", lane, nodeId: 2 });
      scheduler.runFor(5_000);
      for (const { heard } of [a, b]) {
        const count = (word: string): number =>
          heard.filter(({ event }) => event.endsWith(word)).length;
        assert.equal(
          count("opened") - count("client opened"),
          count("closed") - count("client closed"),
        );
      }
    }
  });

  test("rejects a stream to the wrong worker", () => {
    const { a, b0, scheduler } = joined(5);
    dialBulk(a, 2, 7, 0);
    scheduler.runFor(3000);
    assert.equal(events(b0, "bulk opened").length, events(b0, "bulk closed").length);
    assert.ok(a.logged.includes("another worker has this address"));
    assert.equal(events(a, "bulk opened").length, 1);
  });
});
