// Control streams between nodes on the simulated network: opening, reconnecting, refusing and
// messaging.

import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { PORT, setUp } from "../support/peer-workers.ts";

describe("streams to other nodes", () => {
  test("connect once to whichever node is at an address, but not to this node itself", () => {
    const { scheduler, peers, start, until } = setUp(5);
    const [a, b] = [start(1, "cluster", "node-1", "disk"), start(2)];
    const dialUnknown = (as: number, machine: string): void =>
      a.command({
        do: "dial",
        lane: "control",
        nodeId: as,
        address: { host: machine, port: PORT },
      });
    dialUnknown(-1, "node-2");
    dialUnknown(-2, "node-1");
    until("it has found the node", () => a.streams(2) === 1 && b.streams(1) === 1);
    // Now dial the same node by its ID too.
    a.dial(2);
    scheduler.runFor(10_000);
    assert.equal(peers.streams.size, 2, "the two ends of one stream");
    assert.deepEqual(a.logged, []);
    a.say(2, "hello");
    until("it is received", () => b.messages().length === 1);
    b.kill();
    until("the loss is reported", () => a.streams(2) === 0);
    const again = start(2);
    until("it is found again", () => a.streams(2) === 1 && again.streams(1) === 1);
    scheduler.runFor(10_000);
    assert.equal(a.streams(2), 1);
    assert.equal(peers.streams.size, 2);
  });

  test("are merged when both sides dial, and carry messages in order both ways", () => {
    for (let seed = 1; seed <= 20; seed++) {
      const { scheduler, peers, start, until } = setUp(seed);
      const [a, b] = [start(1), start(2)];
      a.dial(2);
      b.dial(1);
      until("both know each other", () => a.streams(2) === 1 && b.streams(1) === 1);
      scheduler.runFor(5000);
      assert.equal(peers.streams.size, 2, "the two ends of one stream");
      for (let number = 0; number < 50; number++) {
        a.say(2, { number, bytes: new Uint8Array(number) });
        b.say(1, [number]);
      }
      until("all is received", () => a.messages().length === 50 && b.messages().length === 50);
      assert.deepEqual(
        a.messages(),
        Array.from({ length: 50 }, (_, number) => [number]),
      );
      assert.deepEqual(
        b.messages(),
        Array.from({ length: 50 }, (_, number) => ({ number, bytes: new Uint8Array(number) })),
      );
    }
  });

  test("reopen when the other node restarts", () => {
    const { scheduler, start, until } = setUp(3);
    const a = start(1);
    a.dial(2);
    scheduler.runFor(3000);
    assert.equal(a.streams(2), 0);
    for (let life = 0; life < 3; life++) {
      const b = start(2);
      until("there", () => a.streams(2) === 1);
      a.say(2, life);
      until("received", () => b.messages().length === 1);
      b.kill();
      until("gone", () => a.streams(2) === 0);
    }
    // A connection failure is logged once, not on every attempt.
    assert.ok(
      a.logged.filter((event) => event === "no connection to node").length <= 8,
      a.logged.join(),
    );
  });

  test("aren't reopened to a forgotten node", () => {
    const { scheduler, start, until } = setUp(4);
    const [a, b] = [start(1), start(2)];
    a.dial(2);
    until("there", () => a.streams(2) === 1 && b.streams(1) === 1);
    a.command({ do: "forget", lane: "control", nodeId: 2 });
    until("gone", () => a.streams(2) === 0);
    scheduler.runFor(5000);
    assert.equal(a.streams(2), 0);
    assert.equal(b.streams(1), 0);
  });

  test("are refused for the wrong cluster or the wrong node ID", () => {
    const { scheduler, start } = setUp(5);
    const [a, stranger] = [start(1), start(2, "another cluster")];
    const c = start(3);
    a.dial(2);
    a.command({ do: "dial", lane: "control", nodeId: 7, address: { host: c.machine, port: PORT } });
    scheduler.runFor(3000);
    assert.deepEqual([a.streams(2), a.streams(7), stranger.streams(1)], [0, 0, 0]);
    assert.ok(a.logged.includes("another node has this address"));
  });

  test("are refused for a duplicate node ID, without disturbing the first node", () => {
    const { scheduler, start, until } = setUp(9);
    const [a, b] = [start(1), start(2)];
    a.dial(2);
    until("there", () => a.streams(2) === 1 && b.streams(1) === 1);
    const double = start(2, "cluster", "another-machine", "another disk");
    double.command({
      do: "dial",
      lane: "control",
      nodeId: 1,
      address: { host: "node-1", port: PORT },
    });
    const events = a.heard.length;
    scheduler.runFor(10_000);
    assert.equal(double.streams(1), 0);
    assert.equal(a.heard.length, events, "the first node is unaffected");
    assert.equal(a.logged.filter((event) => event.includes("its id is in use")).length, 1);
    a.say(2, "still here");
    until("received", () => b.messages().length === 1);
  });

  test("close on an invalid message, and reopen", () => {
    const { peers, start, until } = setUp(6);
    const [a, b] = [start(1), start(2)];
    a.dial(2);
    until("there", () => a.streams(2) === 1 && b.streams(1) === 1);
    for (const stream of peers.streams)
      if (stream.machine === a.machine) stream.send(Uint8Array.of(1, 2, 3));
    until("ended", () => b.streams(1) === 0);
    assert.deepEqual(b.messages(), []);
    assert.ok(b.logged.includes("invalid message from node"));
    until("back", () => b.streams(1) === 1 && a.streams(2) === 1);
    a.say(2, "sense");
    until("received", () => b.messages().length === 1);
  });

  test("drop messages for a slow node instead of queuing them", () => {
    const { network, start, until } = setUp(7);
    const [a, b] = [start(1), start(2)];
    a.dial(2);
    until("there", () => a.streams(2) === 1 && b.streams(1) === 1);
    network.cut(a.machine, b.machine);
    for (let number = 0; number < 100; number++) a.say(2, new Uint8Array(1_000_000));
    network.mend(a.machine, b.machine);
    until("some is received", () => b.messages().length >= 4);
    assert.ok(b.messages().length < 10, `${b.messages().length} of 100 were kept`);
    until("again", () => {
      a.say(2, "more");
      return b.messages().at(-1) === "more";
    });
  });

  test("close when their owning actor stops", () => {
    const { peers, start, until } = setUp(8);
    const [a, b] = [start(1), start(2)];
    a.dial(2);
    until("there", () => a.streams(2) === 1 && b.streams(1) === 1);
    a.worker.stop();
    until("gone", () => b.streams(1) === 0);
    assert.equal(peers.streams.size, 0);
  });
});
