import { strict as assert } from "node:assert";
import { describe, test } from "node:test";
import { BufferPool } from "../../../../protocol/src/base/buffer-pool.ts";
import { AdmissionPool } from "../../../../src/actors/front-door/connection/admission.ts";
import { ResponseMemory } from "../../../../src/actors/front-door/connection/memory.ts";
import type {
  ConnectionBounds,
  ConnectionOwner,
  PendingRequest,
} from "../../../../src/actors/front-door/connection/kafka-channel.ts";
import { KafkaChannel } from "../../../../src/actors/front-door/connection/kafka-channel.ts";
import type { FrameProblem } from "../../../../src/actors/front-door/connection/frame-splitter.ts";

const BULKY = 9;

/** A frame whose first byte identifies it. */
function frame(name: number, length = 1): Uint8Array {
  const bytes = new Uint8Array(4 + length);
  new DataView(bytes.buffer).setInt32(0, length);
  bytes[4] = name;
  return bytes;
}

class TestOwner implements ConnectionOwner {
  readonly pool: AdmissionPool;
  readonly frameBuffers = new BufferPool(0);
  readonly bounds: ConnectionBounds;
  readonly commands: string[] = [];
  readonly requests = new Map<number, PendingRequest>();
  readonly garbage: FrameProblem[] = [];
  readonly memory = new ResponseMemory(64 * 1024 * 1024);
  readonly nowMs = () => 0;
  readonly connection: KafkaChannel;

  constructor(bounds: Partial<ConnectionBounds> = {}, poolBytes = 1000) {
    this.pool = new AdmissionPool(poolBytes);
    this.bounds = {
      frameBytesMax: 1000,
      requestsInFlightMax: 10,
      unsentBytesMax: 10,
      ...bounds,
    };
    const address = { host: "127.0.0.1", port: 1 };
    const facts = { id: 1, listener: "PLAINTEXT", remote: address, local: address };
    this.connection = new KafkaChannel(facts, this, 0);
  }

  socket(command: Parameters<ConnectionOwner["socket"]>[0]): void {
    if (command.do !== "write") this.commands.push(command.do);
    else this.commands.push(`write ${command.chunks.map((chunk) => chunk.join(".")).join(" ")}`);
  }

  isBulky({ bytes }: PendingRequest["frame"]): boolean {
    return bytes[0] === BULKY;
  }

  dispatch(_connection: KafkaChannel, request: PendingRequest): void {
    this.requests.set(request.frame.bytes[0]!, request);
  }

  loggedIn(): void {}
  loginFailed(): void {}
  muted(_connection: KafkaChannel, forMs: number): void {
    this.commands.push(`mute ${forMs}`);
  }
  sentGarbage(_connection: KafkaChannel, problem: FrameProblem): void {
    this.garbage.push(problem);
  }

  /** Simulates unread responses on other connections. */
  fill(bytes: number): void {
    this.memory.count(bytes);
  }

  receive(...names: number[]): void {
    for (const name of names) this.connection.received(frame(name), 0);
  }

  answer(name: number, ...bytes: number[]): void {
    const request = this.requests.get(name)!;
    this.requests.delete(name);
    this.connection.answer(request, [Uint8Array.from(bytes)], 0);
  }

  finish(name: number, how: "nothing" | "close"): void {
    const request = this.requests.get(name)!;
    this.requests.delete(name);
    this.connection.answer(request, how, 0);
  }

  get running(): number[] {
    return [...this.requests.keys()];
  }

  take(): string[] {
    return this.commands.splice(0);
  }
}

describe("connection", () => {
  test("dispatches requests without waiting, and responds in request order", () => {
    const owner = new TestOwner();
    owner.receive(1, 2, 3);
    assert.deepEqual(owner.running, [1, 2, 3]);
    owner.answer(3, 33);
    owner.answer(2, 22);
    assert.deepEqual(owner.take(), []);
    owner.answer(1, 11);
    assert.deepEqual(owner.take(), ["write 11 22 33"]);
    assert.equal(owner.pool.bytes, 0);
  });

  test("writes nothing for a request without a response, and doesn't block later ones", () => {
    const owner = new TestOwner();
    owner.receive(1, 2);
    owner.answer(2, 22);
    owner.finish(1, "nothing");
    assert.deepEqual(owner.take(), ["write 22"]);
  });

  test("pauses the socket at the in-flight limit until a request is answered", () => {
    const owner = new TestOwner({ requestsInFlightMax: 2 });
    owner.receive(1, 2, 3);
    assert.deepEqual(owner.running, [1, 2]);
    assert.deepEqual(owner.take(), ["pause"]);
    owner.answer(1, 11);
    assert.deepEqual(owner.running, [2, 3]);
    owner.answer(2, 22);
    assert.deepEqual(owner.take(), ["write 11", "write 22", "resume"]);
  });

  test("sends responses while muted, but reads nothing until unmuted", () => {
    const owner = new TestOwner();
    owner.receive(1, 2);
    owner.connection.mute(0, 500);
    owner.answer(1, 1);
    assert.deepEqual(owner.take(), ["mute 500", "write 1", "pause"]);
    owner.connection.mute(100, 300);
    owner.answer(2, 2);
    owner.receive(3);
    assert.deepEqual(owner.take(), ["write 2"], "the longer mute wins");
    assert.deepEqual(owner.running, []);
    owner.connection.unmute();
    assert.deepEqual(owner.running, [3]);
    assert.deepEqual(owner.take(), ["resume"]);
  });

  test("finishes a partial frame while muted, so its memory is released", () => {
    const owner = new TestOwner();
    owner.receive(1);
    const next = frame(2, 50);
    owner.connection.received(next.subarray(0, 20), 0);
    owner.connection.mute(0, 500);
    owner.answer(1, 1);
    assert.equal(owner.pool.bytes, 50);
    owner.connection.received(Buffer.concat([next.subarray(20), frame(3)]), 0);
    assert.deepEqual(owner.running, [2]);
    owner.answer(2, 2);
    assert.equal(owner.pool.bytes, 0);
    assert.deepEqual(owner.running, []);
  });

  test("stops serving a client that doesn't read its responses", () => {
    const owner = new TestOwner();
    owner.receive(1);
    owner.answer(1, 1);
    owner.connection.buffered(11);
    owner.receive(2);
    assert.deepEqual(owner.running, []);
    assert.deepEqual(owner.take(), ["write 1", "pause"]);
    assert.equal(owner.memory.unsentBytes, 11);
    owner.connection.drained(0);
    assert.deepEqual(owner.running, [2]);
    assert.deepEqual(owner.take(), ["resume"]);
    assert.equal(owner.memory.unsentBytes, 0);
  });

  test("dispatches nothing until its responses are read when memory is full", () => {
    const owner = new TestOwner();
    owner.receive(1);
    owner.answer(1, 1);
    owner.connection.buffered(1);
    owner.receive(2);
    assert.deepEqual(owner.running, [2]);
    owner.answer(2, 1);
    owner.fill(owner.memory.bytesMax);
    owner.receive(3);
    assert.deepEqual(owner.running, []);
    owner.connection.drained(0);
    assert.deepEqual(owner.running, [3]);
  });

  test("treats a large write as unread until it's confirmed when memory is filling", () => {
    const owner = new TestOwner();
    const others = owner.memory.bytesMax / 2 + 1;
    owner.fill(others);
    owner.receive(1);
    const request = owner.requests.get(1)!;
    owner.requests.delete(1);
    owner.connection.answer(request, [new Uint8Array(70_000)], 0);
    assert.equal(owner.memory.unsentBytes - others, 70_000);
    owner.take();
    owner.receive(2);
    assert.deepEqual(owner.running, [], "a client that isn't reading gets only one response");
    assert.deepEqual(owner.take(), [], "the socket isn't paused for an unconfirmed write");
    owner.connection.buffered(30_000);
    assert.equal(owner.memory.unsentBytes - others, 30_000);
    assert.deepEqual(owner.running, []);
    assert.deepEqual(owner.take(), ["pause"]);
    owner.connection.buffered(0);
    assert.equal(owner.memory.unsentBytes, others);
    assert.deepEqual(owner.running, [2]);
  });

  test("delays a pipelined bulky request while memory is full", () => {
    const owner = new TestOwner();
    const fullBytes = owner.memory.bytesMax + 1;
    owner.fill(fullBytes);
    owner.receive(BULKY, BULKY, 1);
    owner.answer(BULKY, 5);
    assert.deepEqual(owner.running, [], "it was sent before the answer could be read");
    assert.equal(owner.memory.waiting, 1);
    owner.fill(-fullBytes);
    assert.deepEqual(owner.running, [BULKY, 1]);
    assert.equal(owner.memory.waiting, 0);
    owner.fill(fullBytes);
    owner.answer(1, 6);
    owner.answer(BULKY, 5);
    owner.receive(BULKY);
    assert.deepEqual(owner.running, [BULKY], "it wasn't pipelined");
    owner.receive(BULKY);
    owner.answer(BULKY, 5);
    assert.equal(owner.memory.waiting, 1);
    owner.connection.closed();
    assert.equal(owner.memory.waiting, 0);
  });

  test("includes responses that wait for an earlier one in the unsent bytes", () => {
    const owner = new TestOwner({ unsentBytesMax: 2 });
    owner.receive(1, 2);
    owner.answer(2, 1, 2, 3);
    assert.equal(owner.memory.unsentBytes, 3);
    owner.receive(3);
    assert.deepEqual(owner.running, [1]);
    owner.answer(1, 11);
    assert.equal(owner.memory.unsentBytes, 0);
    assert.deepEqual(owner.running, [3]);
  });

  test("runs one bulky request at a time, without blocking other requests", () => {
    const owner = new TestOwner({ requestsInFlightMax: 10 });
    owner.receive(BULKY, 1);
    const first = owner.requests.get(BULKY)!;
    assert.deepEqual(owner.running, [BULKY, 1]);
    owner.requests.delete(BULKY);
    owner.receive(BULKY, 2);
    assert.deepEqual(owner.running, [1], "the second waits and blocks later requests");
    owner.connection.answer(first, [Uint8Array.of(5)], 0);
    assert.deepEqual(owner.running, [1, BULKY, 2]);
  });

  test("pauses the socket while the pool is full", () => {
    const owner = new TestOwner({}, 10);
    owner.pool.reserve(99, 10, () => {});
    owner.receive(1, 2);
    assert.deepEqual(owner.running, []);
    assert.deepEqual(owner.take(), ["pause"]);
    owner.pool.free(10);
    assert.deepEqual(owner.running, [1, 2]);
    assert.deepEqual(owner.take(), ["resume"]);
    assert.equal(owner.pool.bytes, 2);
  });

  test("releases its memory and leaves the admission queue when closed", () => {
    const owner = new TestOwner({}, 10);
    owner.receive(1);
    owner.connection.received(frame(2, 8).subarray(0, 6), 0);
    assert.equal(owner.pool.bytes, 9);
    owner.connection.closed();
    assert.equal(owner.pool.bytes, 1, "the request that runs still holds its bytes");
    owner.answer(1, 11);
    assert.equal(owner.pool.bytes, 0);
    assert.deepEqual(owner.take(), []);

    const waiting = new TestOwner({}, 10);
    waiting.pool.reserve(99, 10, () => {});
    waiting.receive(1);
    waiting.connection.closed();
    assert.equal(waiting.pool.waiting, 0);
  });

  test("sends earlier responses and drops later ones when a response closes the connection", () => {
    const owner = new TestOwner();
    owner.receive(1, 2, 3);
    owner.answer(3, 33);
    owner.finish(2, "close");
    assert.deepEqual(owner.take(), []);
    owner.answer(1, 11);
    assert.deepEqual(owner.take(), ["write 11", "end"]);
    owner.receive(4);
    assert.deepEqual(owner.running, []);
    assert.equal(owner.pool.bytes, 0);
    assert.equal(owner.memory.unsentBytes, 0);
  });

  test("sends pending responses before closing on invalid input", () => {
    const owner = new TestOwner();
    owner.receive(1);
    owner.connection.received(Uint8Array.of(0xff, 0xff, 0xff, 0xff, 1, 2), 0);
    assert.deepEqual(owner.garbage, ["negativeLength"]);
    assert.deepEqual(owner.take(), ["pause"]);
    owner.answer(1, 11);
    assert.deepEqual(owner.take(), ["write 11", "resume", "end"]);
  });

  test("answers dispatched requests during a drain, and drops the rest", () => {
    const owner = new TestOwner({ requestsInFlightMax: 1 });
    owner.receive(1, 2);
    owner.connection.endAfterAnswers();
    owner.answer(1, 11);
    assert.deepEqual(owner.running, []);
    assert.deepEqual(owner.take(), ["pause", "write 11", "resume", "end"]);
    assert.equal(owner.pool.bytes, 0);

    const idle = new TestOwner();
    idle.connection.endAfterAnswers();
    assert.deepEqual(idle.take(), ["pause", "resume", "end"]);
  });
});
