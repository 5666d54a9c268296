// The bulk lane's handshake on the client port: which peers are accepted, and that clients are
// unaffected.

import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { encodePeerMessage } from "../../src/runtime/peers/message-codec.ts";
import { BULK_PREFIX } from "../../src/runtime/peers/bulk-stream.ts";
import { frameOf } from "../../src/runtime/peers/frames.ts";
import type { Connection } from "../../src/runtime/ports.ts";
import { Life } from "../../simulator/src/core/life.ts";
import { SimMachine, SimSockets } from "../../simulator/src/twins/sockets.ts";
import { setUp, WORKERS } from "../support/peer-workers.ts";
import { CLIENT_PORT, SHARED_PORT } from "../support/talker.ts";

type World = ReturnType<typeof setUp>;
type PeerWorker = ReturnType<World["start"]>;

const count = ({ heard }: PeerWorker, event: string): number =>
  heard.filter((each) => each.event === event).length;

function dial(from: PeerWorker, nodeId: number): void {
  const address = { host: `node-${nodeId}`, port: CLIENT_PORT };
  from.command({ do: "dial", lane: "bulk", nodeId, address });
}

/** Connects to node 1's client port from another machine. */
function visitor({ scheduler, network, machines, until }: World) {
  const life = new Life(scheduler, "visitor");
  const sockets = new SimSockets(life, new SimMachine(network, "desk"), machines);
  let connection: Connection | undefined;
  const heard: Uint8Array[] = [];
  let isClosed = false;
  sockets.connect(
    { host: "node-1", port: CLIENT_PORT },
    {
      opened: (opened) => (connection = opened),
      bytes: (chunk) => heard.push(chunk),
      drained: () => {},
      closed: () => (isClosed = true),
    },
  );
  until("it is there, or gone", () => connection !== undefined || isClosed);
  return { say: (...chunks: Uint8Array[]) => connection?.write(chunks), isClosed: () => isClosed };
}

const text = (words: string): Uint8Array => new TextEncoder().encode(words);

describe("a port shared by clients and nodes", () => {
  test("passes on every byte from a client that starts like a node", () => {
    for (const words of ["G", "GET / HTTP/1.1", "GofkaBk", "GofkaBk0 and more", "\0\0\0\x10rest"]) {
      for (let seed = 1; seed <= 5; seed++) {
        const world = setUp(seed);
        const node = world.start(1);
        const { say } = visitor(world);
        for (const byte of text(words)) say(Uint8Array.of(byte));
        const isPrefix = "GofkaBk1".startsWith(words);
        if (isPrefix) say(text("!"));
        const all = isPrefix ? `${words}!` : words;
        const said = (): string =>
          node.heard
            .filter(({ event }) => event === "client said")
            .map((each) => Buffer.from((each as unknown as { bytes: Uint8Array }).bytes).toString())
            .join("");
        world.until(`"${words}" is received`, () => said() === all);
      }
    }
  });

  test("closes a connection whose hello is late or invalid", () => {
    const hello = {
      clusterId: "cluster",
      nodeId: 2,
      directoryId: null,
      workerIndex: 0,
      incarnationId: "made up",
      to: "made up",
    };
    const lies = {
      nothing: [],
      "an oversized hello": [Uint8Array.of(0, 1, 0, 0)],
      garbage: frameOf([text("garbage")]),
      "no fields": frameOf([encodePeerMessage("hello")]),
      "runs that are not registered": frameOf([encodePeerMessage(hello)]),
      "another cluster": frameOf([encodePeerMessage({ ...hello, clusterId: "other" })]),
    };
    for (const [what, chunks] of Object.entries(lies)) {
      const world = setUp(3);
      const node = world.start(1);
      world.start(2);
      const { say, isClosed } = visitor(world);
      say(BULK_PREFIX, ...chunks);
      const before = world.scheduler.nowMs();
      world.until(`${what}: ended`, isClosed);
      assert.ok(world.scheduler.nowMs() - before < 6_000, what);
      world.until("its owner is notified", () => count(node, "client closed") === 1);
      assert.equal(count(node, "client said"), 0);
      assert.equal(count(node, "bulk opened"), 0);
    }
  });

  test("closes a connection that trickles its hello byte by byte", () => {
    const world = setUp(4);
    world.start(1);
    const { say, isClosed } = visitor(world);
    say(BULK_PREFIX, Uint8Array.of(0, 0, 3, 0));
    const before = world.scheduler.nowMs();
    while (!isClosed()) {
      say(Uint8Array.of(1));
      world.scheduler.runFor(500);
      assert.ok(world.scheduler.nowMs() - before < 6_000);
    }
  });

  test("accepts another node, and stops counting it as a client", () => {
    const { start, until } = setUp(5);
    const [a, b] = [start(1), start(2)];
    dial(a, 2);
    until("both know", () => count(a, "bulk opened") === 1 && count(b, "bulk opened") === 1);
    assert.equal(count(b, "client closed"), 1);
    a.command({ do: "send", lane: "bulk", nodeId: 2, channel: "talk", message: "hello" });
    until("received", () => count(b, "bulk message") === 1);
    assert.equal(count(b, "client said"), 0);
  });

  test("accepts a node while rejecting clients, which are closed immediately", () => {
    const world = setUp(8);
    const [a, b] = [world.start(2), world.start(1)];
    b.talker.isFull = true;
    dial(a, 1);
    world.until("it is accepted", () => count(a, "bulk opened") === 1);
    for (const chunks of [[], [text("G")], [text("\0\0\0\x10")]]) {
      const { say, isClosed } = visitor(world);
      const before = world.scheduler.nowMs();
      say(...chunks);
      world.until("gone", isClosed);
      assert.ok(world.scheduler.nowMs() - before < (chunks[0]?.length === 4 ? 100 : 1_500));
    }
    assert.equal(count(b, "client said"), 0);
    // Only a limited number of silent connections are kept waiting.
    const crowd = Array.from({ length: 40 }, () => visitor(world));
    world.scheduler.runFor(100);
    assert.ok(crowd.filter(({ isClosed }) => !isClosed()).length <= 16);
    world.until("all are gone", () => crowd.every(({ isClosed }) => isClosed()));
  });

  test("closes the streams of a replaced incarnation, and accepts its successor", () => {
    const { start, until, scheduler } = setUp(6);
    const [a, b] = [start(1), start(2)];
    dial(a, 2);
    until("there", () => count(a, "bulk opened") === 1);
    // Register another process with the same node ID while the first is still running.
    const successor = start(2, "cluster", "elsewhere");
    until("the old stream is closed", () => count(a, "bulk closed") === 1);
    dial(b, 1);
    scheduler.runFor(5_000);
    assert.equal(count(a, "bulk opened"), 1, "and isn't accepted again");
    dial(successor, 1);
    until("the new one is there", () => count(a, "bulk opened") === 2);
  });

  test("is redialed with backoff if an earlier release closes the connection", () => {
    const world = setUp(7);
    const { start, scheduler, network, machines, runs } = world;
    const node = start(1);
    const machine = new SimMachine(network, "node-2");
    machines.set("node-2", machine);
    const sockets = new SimSockets(new Life(scheduler, "earlier release"), machine, machines);
    let came = 0;
    sockets.listen(
      { host: "node-2", port: CLIENT_PORT, shared: false },
      {
        listening: () => {},
        failed: () => assert.fail(),
        connection: (connection) => {
          came += 1;
          return { bytes: () => connection.destroy(), drained: () => {}, closed: () => {} };
        },
      },
    );
    runs.set(2, "earlier release");
    start(3);
    dial(node, 2);
    scheduler.runFor(60_000);
    assert.ok(came > 30 && came < 150, `${came} attempts in a minute`);
    const complaints = node.logged.filter((event) => event === "no connection to node");
    assert.ok(complaints.length <= 2, complaints.join());
  });
});

test("a dial reaches the worker with the same index when workers share a port", () => {
  let shared = 0;
  for (let seed = 1; seed <= 20; seed++) {
    const { start, until, machines } = setUp(seed);
    const workersOf = (nodeId: number): PeerWorker[] =>
      Array.from({ length: WORKERS }, (_, at) =>
        start(nodeId, "cluster", `node-${nodeId}`, null, at),
      );
    const [ours] = [workersOf(1), workersOf(2)];
    if (!machines.get("node-2")!.canSharePorts) continue;
    shared += 1;
    const address = { host: "node-2", port: SHARED_PORT };
    for (const worker of ours!) worker.command({ do: "dial", lane: "bulk", nodeId: 2, address });
    until("all have a stream", () => ours!.every((worker) => count(worker, "bulk opened") > 0));
    for (const [at, { heard }] of ours!.entries()) {
      const opened = heard.filter(({ event }) => event === "bulk opened");
      assert.deepEqual(
        opened.map(({ workerIndex }) => workerIndex),
        [at],
      );
    }
  }
  assert.ok(shared > 5);
});

describe("nodes after a network partition", () => {
  test("reconnect on both lanes within 2 s, however long it lasted", () => {
    for (let seed = 1; seed <= 40; seed++) {
      const { start, until, network, scheduler } = setUp(seed);
      const prng = scheduler.stream("cuts");
      const [a, b] = [start(1), start(2)];
      dial(a, 2);
      a.dial(2);
      until("there", () => count(a, "bulk opened") === 1 && a.streams(2) === 1);
      const isBoth = prng.chance(0.5);
      network.cut("node-1", "node-2");
      if (isBoth) network.cut("node-2", "node-1");
      scheduler.runFor(prng.pick([500, 3_000, 10_000, 60_000]) * (0.5 + prng.float()));
      network.mendAll();
      const mendedMs = scheduler.nowMs();
      until("both lanes carry messages", () => {
        a.say(2, "control");
        a.command({ do: "send", lane: "bulk", nodeId: 2, channel: "talk", message: "bulk" });
        scheduler.runFor(10);
        const isNew = (event: string): boolean => b.messages(event).length > 0;
        return isNew("message") && isNew("bulk message");
      });
      assert.ok(scheduler.nowMs() - mendedMs < 2_000, `seed ${seed}`);
    }
  });
});
