// One client connection. Dispatches requests in order, sends responses in the same order, and
// applies backpressure to the socket. It doesn't interpret requests.
//
// A request is dispatched without waiting for the previous response, so pipelined requests are
// served in parallel. Reading and dispatching pause while any of these is true:
//   - The worker's admission pools have no room for the next frame.
//   - The client is throttled by a quota (KIP-219).
//   - The connection has reached its limit of requests in flight.
//   - Too many response bytes are unsent because the client isn't reading.
//   - The next request is bulky (a fetch) and another bulky request is running. This keeps a
//     pipelining client from making the broker hold one large response per request.
//   - The next request is bulky, it was sent before the previous bulky response could be read, and
//     the worker's response memory is full. Nothing shows that this client reads at all.
//
// States:
//   open      reads requests and sends responses
//   draining  dispatches nothing new, and ends once all running requests are answered
//   ending    flushes written bytes and discards input
//   closed    drops late responses and only releases their frames

import { assert } from "../../../../protocol/src/base/assert.ts";
import type { BufferPool } from "../../../../protocol/src/base/buffer-pool.ts";
import type { Lease } from "../../../base/lease.ts";
import { release } from "../../../base/lease.ts";
import type { SocketCommand } from "../../../runtime/actor.ts";
import type { SocketAddress } from "../../../runtime/ports.ts";
import type { Principal } from "../../../security/principal.ts";
import { ANONYMOUS } from "../../../security/principal.ts";
import type { ConnectionCounters, Counters } from "../counters/counters.ts";
import type { Login } from "../login/login.ts";
import { Account } from "../quotas/quotas.ts";
import type { Admission } from "./admission.ts";
import type { Frame, FrameProblem } from "./frame-splitter.ts";
import { FrameSplitter } from "./frame-splitter.ts";
import type { ResponseMemory } from "./memory.ts";

export type ConnectionBounds = {
  readonly frameBytesMax: number;
  readonly requestsInFlightMax: number;
  /** Dispatching pauses above this many unsent response bytes. A single response can exceed it. */
  readonly unsentBytesMax: number;
};

export type ConnectionFacts = {
  readonly id: number;
  readonly listener: string;
  readonly remote: SocketAddress;
  readonly local: SocketAddress;
};

/** The front door, as seen by a connection. */
export type ConnectionOwner = {
  readonly pool: Admission;
  /** Provides buffers for frames that span chunks. */
  readonly frameBuffers: BufferPool;
  readonly bounds: ConnectionBounds;
  /** Tracks unsent response bytes across all connections of the worker. */
  readonly memory: Pick<ResponseMemory, "count" | "isFilling" | "isFull" | "wait" | "stopWaiting">;
  /** Monotonic clock. */
  readonly nowMs: () => number;
  socket(command: SocketCommand): void;
  /** Whether the frame's request can have a very large response. */
  isBulky(frame: Frame): boolean;
  /** Starts serving a request. The response arrives through `KafkaChannel.answer`, now or later. */
  dispatch(connection: KafkaChannel, request: PendingRequest): void;
  loggedIn(connection: KafkaChannel): void;
  loginFailed(connection: KafkaChannel, why: string): void;
  /** The owner must call `unmute` after `forMs`. */
  muted(connection: KafkaChannel, forMs: number): void;
  /** The client sent something other than Kafka frames. The connection then closes itself. */
  sentGarbage(connection: KafkaChannel, problem: FrameProblem): void;
};

/** A request that has been dispatched but not answered. */
export type PendingRequest = {
  readonly frame: Frame;
  readonly frameBytes: number;
  readonly isBulky: boolean;
  readonly slot: Slot;
  /** Arrival time of the frame's last byte. */
  readonly arrivedMs: number;
  /** Whether a limit delayed its dispatch. */
  readonly hasWaited: boolean;
};

/**
 * When response memory is filling up, a write of this size must be confirmed by the socket before
 * the next request is dispatched.
 */
const LARGE_ANSWER_BYTES = 64 * 1024;

type State = "open" | "draining" | "ending" | "closed";

export class KafkaChannel {
  readonly facts: ConnectionFacts;
  /** Name and version from ApiVersions (KIP-511), for logs and metrics. */
  #clientSoftware: string | undefined;
  /** ANONYMOUS until the client authenticates. */
  #principal: Principal = ANONYMOUS;
  /** Undefined if the listener doesn't use SASL. */
  readonly login: Login | undefined;
  #lastActiveMs: number;
  /** Undefined until the first request is served. */
  #counters: ConnectionCounters | undefined;
  /** Quota state. Created on first use. */
  #account: Account | undefined;
  readonly #owner: ConnectionOwner;
  readonly #splitter: FrameSplitter;
  readonly #queue = new ResponseQueue();
  #state: State = "open";
  /** A complete frame that's waiting to be dispatched. */
  #waitingFrame: Frame | undefined;
  #arrivedMs = 0;
  #hasWaited = false;
  /** Bytes reserved in the pool for a frame that hasn't been dispatched yet. */
  #admittedBytes = 0;
  #waitsForAdmission = false;
  #runningRequests = 0;
  #bulkyRequests = 0;
  #bufferedBytes = 0;
  /** Bytes of large writes for which the socket hasn't reported progress yet. */
  #unconfirmedBytes = 0;
  /** This connection's share of `memory.unsentBytes`. */
  #countedBytes = 0;
  /** True if the next request was sent before the client could read its last bulky response. */
  #isAhead = false;
  #isPaused = false;
  /** 0 if not muted. */
  #mutedUntilMs = 0;
  #isAdvancing = false;

  constructor(facts: ConnectionFacts, owner: ConnectionOwner, nowMs: number, login?: Login) {
    this.facts = facts;
    this.#owner = owner;
    this.#lastActiveMs = nowMs;
    this.login = login;
    const { frameBytesMax } = login?.settings ?? owner.bounds;
    this.#splitter = new FrameSplitter(frameBytesMax, owner.frameBuffers);
  }

  get clientSoftware(): string | undefined {
    return this.#clientSoftware;
  }

  get principal(): Principal {
    return this.#principal;
  }

  get lastActiveMs(): number {
    return this.#lastActiveMs;
  }

  get counters(): ConnectionCounters | undefined {
    return this.#counters;
  }

  get account(): Account {
    return (this.#account ??= new Account());
  }

  /** Registers the connection with the worker's counters on first use. */
  countersIn(counters: Counters): ConnectionCounters {
    return (this.#counters ??= counters.ofConnection(this.facts.listener));
  }

  noteClientSoftware(nameAndVersion: string): void {
    this.#clientSoftware = nameAndVersion;
  }

  /** Sets the principal that the connection starts with: its certificate's, or ANONYMOUS. */
  identify(principal: Principal): void {
    this.#principal = principal;
  }

  loggedIn(principal: Principal): void {
    this.#principal = principal;
    this.#splitter.raiseLimit(this.#owner.bounds.frameBytesMax);
    this.#owner.loggedIn(this);
  }

  loginFailed(why: string): void {
    this.#owner.loginFailed(this, why);
  }

  get state(): State {
    return this.#state;
  }

  get runningRequests(): number {
    return this.#runningRequests;
  }

  /** Response bytes that haven't been handed to the operating system. */
  get unsentBytes(): number {
    if (this.#state === "closed") return 0;
    const heldBytes = this.#state === "ending" ? 0 : this.#queue.heldBytes;
    return heldBytes + this.untakenBytes;
  }

  /**
   * Bytes written but not yet taken by the client. Excludes responses that wait for an earlier one,
   * since the client isn't causing that delay.
   */
  get untakenBytes(): number {
    return this.#bufferedBytes + this.#unconfirmedBytes;
  }

  /** Whether we're waiting for the client to send the rest of a frame. */
  get awaitsRestOfFrame(): boolean {
    return this.#state === "open" && !this.#isPaused && this.#splitter.isInsideFrame;
  }

  // ------------------------------------------------------------ socket events

  received(chunk: Uint8Array, nowMs: number): void {
    if (this.#state !== "open") return;
    this.#lastActiveMs = nowMs;
    this.#splitter.push(chunk);
    this.#advance();
  }

  buffered(bytes: number): void {
    this.#bufferedBytes = bytes;
    this.#unconfirmedBytes = 0;
    this.#countUnsent();
    this.#advance();
  }

  drained(nowMs: number): void {
    this.#lastActiveMs = nowMs;
    this.#bufferedBytes = 0;
    this.#countUnsent();
    this.#advance();
  }

  closed(): void {
    this.#state = "closed";
    this.#countUnsent();
    this.#stopReading();
  }

  get isMuted(): boolean {
    return this.#mutedUntilMs > 0;
  }

  /** Pauses reading and dispatching for `forMs`. */
  mute(nowMs: number, forMs: number): void {
    if (this.#state !== "open" || nowMs + forMs <= this.#mutedUntilMs) return;
    this.#mutedUntilMs = nowMs + forMs;
    this.#owner.muted(this, forMs);
  }

  unmute(): void {
    this.#mutedUntilMs = 0;
    this.#advance();
  }

  // ------------------------------------------------------------ responses

  /** Takes over the leases that `answer` borrows from. */
  answer(
    request: PendingRequest,
    answer: EncodedResponse,
    nowMs: number,
    leases?: readonly Lease[],
  ): void {
    this.#runningRequests -= 1;
    if (request.isBulky) this.#bulkyRequests -= 1;
    if (this.#state === "open" || this.#state === "draining") {
      this.#lastActiveMs = nowMs;
      this.#queue.fill(request.slot, answer, leases);
      this.#send();
      this.#countUnsent();
      if (request.isBulky) {
        this.#isAhead = this.#waitingFrame !== undefined || this.#splitter.isInsideFrame;
      }
    }
    this.releaseFrame(request.frame, request.frameBytes);
    this.#advance();
  }

  /**
   * Releases a request's memory. Handlers that can wait a long time call this before responding.
   */
  releaseFrame(frame: Frame, frameBytes = frame.bytes.length): void {
    if (frame.isDone) return;
    frame.isDone = true;
    release(frame.bytes);
    this.#owner.pool.free(frameBytes);
  }

  /** Sends all responses that are ready, in a single write. */
  #send(): void {
    let chunks: readonly Uint8Array[] | undefined;
    let leases: readonly Lease[] | undefined;
    for (let slot = this.#queue.take(); slot !== undefined; slot = this.#queue.take()) {
      const answer = slot.answer!;
      if (answer === "close") {
        if (chunks !== undefined) this.#write(chunks, leases);
        return this.end();
      }
      if (answer === "nothing") continue;
      chunks = chunks === undefined ? answer : [...chunks, ...answer];
      leases = leases === undefined ? slot.leases : leases.concat(slot.leases ?? []);
    }
    if (chunks !== undefined) this.#write(chunks, leases);
    if (this.#state === "draining" && this.#queue.length === 0) this.end();
  }

  #write(chunks: readonly Uint8Array[], leases: readonly Lease[] | undefined): void {
    const bytes = this.#owner.memory.isFilling ? lengthOf(chunks) : 0;
    const reportBuffered = bytes >= LARGE_ANSWER_BYTES;
    if (reportBuffered) this.#unconfirmedBytes += bytes;
    this.#owner.socket({
      do: "write",
      connectionId: this.facts.id,
      chunks,
      leases,
      reportBuffered,
    });
  }

  #countUnsent(): void {
    const more = this.unsentBytes - this.#countedBytes;
    this.#countedBytes += more;
    if (more !== 0) this.#owner.memory.count(more);
  }

  // ------------------------------------------------------------ reading

  /** Dispatches as many requests as the limits allow, then pauses the socket if a limit was hit. */
  #advance(): void {
    if (this.#isAdvancing) return;
    this.#isAdvancing = true;
    while (this.#state === "open" && this.#step()) {}
    this.#isAdvancing = false;
  }

  /** Returns false when no more progress is possible for now. */
  #step(): boolean {
    // Finish an admitted frame even when muted, so its memory isn't held for the whole pause.
    if (this.isMuted && this.#admittedBytes === 0) return this.#pause();
    if (this.#waitingFrame !== undefined) return this.#tryDispatch(this.#waitingFrame);
    if (this.#waitsForAdmission) return this.#pause();
    if (!this.#hasRoom()) return this.#waitForRoom();
    switch (this.#splitter.next()) {
      case "needBytes":
        return this.#resume();
      case "admit":
        return this.#admit();
      case "frame":
        this.#waitingFrame = this.#splitter.takeFrame();
        this.#arrivedMs = this.#lastActiveMs;
        this.#hasWaited = false;
        return true;
      case "bad":
        this.#owner.sentGarbage(this, this.#splitter.problem!);
        this.endAfterAnswers();
        return false;
    }
  }

  #hasRoom(): boolean {
    const { bounds, memory } = this.#owner;
    const inFlightMax = this.login?.isInProgress === true ? 1 : bounds.requestsInFlightMax;
    if (this.#queue.length >= inFlightMax) return false;
    return this.unsentBytes <= (memory.isFull ? 0 : bounds.unsentBytesMax);
  }

  /**
   * Unconfirmed writes are reported shortly and have almost always been sent, so they don't pause
   * the socket.
   */
  #waitForRoom(): boolean {
    return this.#unconfirmedBytes > 0 ? false : this.#pause();
  }

  #admit(): boolean {
    const bytes = this.#splitter.frameLength;
    const admitted = this.#owner.pool.reserve(this.facts.id, bytes, () => {
      this.#waitsForAdmission = false;
      this.#admittedBytes = bytes;
      this.#splitter.admit();
      this.#advance();
    });
    if (!admitted) {
      this.#waitsForAdmission = true;
      return this.#pause();
    }
    this.#admittedBytes = bytes;
    this.#splitter.admit();
    return true;
  }

  #tryDispatch(frame: Frame): boolean {
    const isBulky = this.#owner.isBulky(frame);
    const hasWaited = this.#hasWaited;
    this.#hasWaited = true;
    if (isBulky && this.#bulkyRequests > 0) return this.#pause();
    if (!this.#hasRoom()) return this.#waitForRoom();
    const { memory } = this.#owner;
    if (isBulky && this.#isAhead && memory.isFull) {
      memory.wait(this.facts.id, () => this.#advance());
      return this.#pause();
    }
    const slot = this.#queue.open();
    const request = {
      frame,
      frameBytes: this.#admittedBytes,
      isBulky,
      slot,
      arrivedMs: this.#arrivedMs,
      hasWaited,
    };
    this.#waitingFrame = undefined;
    this.#admittedBytes = 0;
    this.#runningRequests += 1;
    if (isBulky) this.#bulkyRequests += 1;
    this.#owner.dispatch(this, request);
    return true;
  }

  #pause(): boolean {
    if (!this.#isPaused) this.#owner.socket({ do: "pause", connectionId: this.facts.id });
    this.#isPaused = true;
    return false;
  }

  #resume(): boolean {
    if (!this.#isPaused) return false;
    this.#isPaused = false;
    // Time spent paused isn't client idle time.
    this.#lastActiveMs = this.#owner.nowMs();
    this.#owner.socket({ do: "resume", connectionId: this.facts.id });
    return false;
  }

  /** Releases the memory of a request that will never be dispatched. */
  #stopReading(): void {
    if (this.#waitingFrame !== undefined) release(this.#waitingFrame.bytes);
    this.#waitingFrame = undefined;
    this.#splitter.stop();
    const bytes = this.#admittedBytes;
    this.#admittedBytes = 0;
    if (this.#waitsForAdmission) this.#owner.pool.stopWaiting(this.facts.id);
    this.#waitsForAdmission = false;
    this.#owner.memory.stopWaiting(this.facts.id);
    if (bytes > 0) this.#owner.pool.free(bytes);
  }

  // ------------------------------------------------------------ closing

  /** Stops reading, and closes once all dispatched requests have been answered. */
  endAfterAnswers(): void {
    if (this.#state !== "open") return;
    this.#state = "draining";
    this.#pause();
    this.#stopReading();
    if (this.#queue.length === 0) this.end();
  }

  /** Flushes written bytes, then closes. */
  end(): void {
    this.#leave("end");
  }

  /** Closes immediately. */
  destroy(): void {
    this.#leave("destroy");
  }

  #leave(how: "end" | "destroy"): void {
    assert(this.#state !== "closed", "a closed connection cannot be ended");
    if (this.#state === "ending" && how === "end") return;
    this.#state = "ending";
    // Keep reading: a paused socket wouldn't see the client's FIN, and unread bytes would turn our
    // FIN into a reset that discards the last responses. `received` drops any further input.
    this.#resume();
    this.#owner.socket({ do: how, connectionId: this.facts.id });
    this.#countUnsent();
    this.#stopReading();
  }
}

function lengthOf(chunks: readonly Uint8Array[]): number {
  let bytes = 0;
  for (const chunk of chunks) bytes += chunk.length;
  return bytes;
}

// ------------------------------------------------------------ response order

/**
 * The response bytes, `nothing` if the request gets no response, or `close` to close the
 * connection.
 */
export type EncodedResponse = readonly Uint8Array[] | "nothing" | "close";

type Slot = {
  answer: EncodedResponse | undefined;
  leases: readonly Lease[] | undefined;
  bytes: number;
};

/**
 * Keeps responses in request order, which Kafka clients rely on. Each request opens a slot when
 * it's dispatched. Slots are filled in any order, but only leave from the head.
 */
class ResponseQueue {
  /**
   * Never replace this array: the garbage collector would treat a discarded array's contents as
   * live.
   */
  readonly #slots: Slot[] = [];
  #heldBytes = 0;

  /** Number of dispatched requests whose responses haven't been written. */
  get length(): number {
    return this.#slots.length;
  }

  /** Bytes of responses that are waiting for an earlier one. */
  get heldBytes(): number {
    return this.#heldBytes;
  }

  open(): Slot {
    const slot: Slot = { answer: undefined, leases: undefined, bytes: 0 };
    this.#slots.push(slot);
    return slot;
  }

  fill(slot: Slot, answer: EncodedResponse, leases: readonly Lease[] | undefined): void {
    assert(slot.answer === undefined, "a request was answered twice");
    slot.answer = answer;
    slot.leases = leases;
    if (typeof answer === "string") return;
    for (const chunk of answer) slot.bytes += chunk.length;
    this.#heldBytes += slot.bytes;
  }

  /** Removes and returns the first slot, if its response is ready. */
  take(): Slot | undefined {
    const slot = this.#slots[0];
    if (slot?.answer === undefined) return undefined;
    this.#heldBytes -= slot.bytes;
    this.#slots.shift();
    return slot;
  }
}
