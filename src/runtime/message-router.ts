// Routes a worker's messages. Messages for local actors are queued by reference. Messages for other
// workers are collected and sent when the current run of turns ends. Delivery is in order for each
// pair of actors, with no guarantee across pairs.

import { assert } from "../../protocol/src/base/assert.ts";
import { lengthOf } from "../../protocol/src/base/bytes.ts";
import { failure, success } from "../../protocol/src/base/outcome.ts";
import type { Fault } from "../../protocol/src/base/outcome.ts";
import type { LeasePool } from "../base/lease.ts";
import type { ActorRef, Protocol, ReplyTo } from "./actor.ts";
import type { PendingCalls, Waiter } from "./calls.ts";
import type { AnyKind, Cell, HeldCall, TurnQueue } from "./cell.ts";
import { methodOf, weightOf } from "./cell.ts";
import type { WorkerMessage } from "./envelope.ts";
import { encodeEnvelope } from "./envelope.ts";
import type { WorkerPorts, Links } from "./ports.ts";

/** The slot of a call that hasn't been delivered yet. */
const NONE = -1;

/** Removes a call that the actor has answered or forwarded. */
function releaseCall(cell: Cell, call: ReplyTo<unknown>): void {
  const { slot } = call as HeldCall;
  if (cell.held.at(slot) === call) cell.held.takeOut(slot);
}

export class MessageRouter {
  envelopesSent = 0;
  envelopeBytesSent = 0;
  private readonly kinds = new Map<string, AnyKind>();
  private readonly cells = new Map<string, Map<string, Cell>>();
  private readonly outgoing: (WorkerMessage[] | undefined)[];
  private readonly links: Links;
  private readonly buffers: LeasePool | undefined;
  private readonly calls: PendingCalls;
  private readonly queue: TurnQueue;

  constructor(
    { links, disk }: Pick<WorkerPorts, "links" | "disk">,
    kinds: readonly AnyKind[],
    calls: PendingCalls,
    queue: TurnQueue,
  ) {
    this.links = links;
    this.buffers = disk.buffers;
    this.calls = calls;
    this.queue = queue;
    this.outgoing = Array.from({
      length: Math.max(links.workerCount, links.metadataWorkerIndex + 1),
    });
    for (const kind of kinds) {
      this.kinds.set(kind.kind, kind);
      this.cells.set(kind.kind, new Map());
    }
  }

  // ------------------------------------------------------------ actor registry

  placeOf(ref: ActorRef<Protocol>): number {
    if (this.outgoing.length === 1) return this.links.workerIndex;
    const { workerCount, metadataWorkerIndex } = this.links;
    return this.kindOf(ref.kind).placeOn(ref.key, workerCount, metadataWorkerIndex);
  }

  kindOf(name: string): AnyKind {
    const kind = this.kinds.get(name);
    assert(kind !== undefined, `no such kind of actor: ${name}`);
    return kind;
  }

  find(kind: string, key: string): Cell | undefined {
    return this.cells.get(kind)?.get(key);
  }

  add(cell: Cell): void {
    this.cells.get(cell.ref.kind)?.set(cell.ref.key, cell);
  }

  remove(cell: Cell): void {
    this.cells.get(cell.ref.kind)?.delete(cell.ref.key);
  }

  /** Number of actors on this worker. */
  get actors(): number {
    let sum = 0;
    for (const cells of this.cells.values()) sum += cells.size;
    return sum;
  }

  *all(): Generator<Cell> {
    for (const cells of this.cells.values()) yield* cells.values();
  }

  // ------------------------------------------------------------ messages

  /** Queues a cast for a local actor. Drops it if the actor has stopped. */
  deliverCast(cell: Cell, kind: string, args: unknown): void {
    if (!cell.alive) return;
    const bytes = weightOf(args);
    // Casts are rate-limited at their source, so a full mailbox means that one of those limits is
    // wrong.
    assert(cell.hasRoom(bytes), `mailbox of ${cell.ref.kind} ${cell.ref.key} is full`);
    this.post(cell, kind, args, undefined, bytes);
  }

  ask(
    to: ActorRef<Protocol>,
    kind: string,
    args: unknown,
    timeoutMs: number,
    waiter: Waiter,
  ): void {
    const askedWorker = this.placeOf(to);
    const callId = this.calls.open(waiter, askedWorker, timeoutMs);
    if (askedWorker === this.links.workerIndex) {
      this.deliverCall(to, kind, args, { worker: this.links.workerIndex, callId, slot: NONE });
    } else if (this.links.isUp(askedWorker)) {
      this.send(askedWorker, ["call", to.kind, to.key, kind, args, callId]);
    } else {
      this.calls.settle(callId, failure("stopped", `worker ${askedWorker} is down`));
    }
  }

  tell(to: ActorRef<Protocol>, kind: string, args: unknown): void {
    const worker = this.placeOf(to);
    if (worker !== this.links.workerIndex)
      return this.send(worker, ["tell", to.kind, to.key, kind, args]);
    const cell = this.find(to.kind, to.key);
    if (cell !== undefined) this.deliverCast(cell, kind, args);
  }

  reply(cell: Cell, to: ReplyTo<unknown>, value: unknown): void {
    releaseCall(cell, to);
    if (to.worker === this.links.workerIndex) this.calls.settle(to.callId, success(value));
    else this.send(to.worker, ["reply", to.callId, value]);
  }

  pass(
    cell: Cell,
    to: ActorRef<Protocol>,
    kind: string,
    args: unknown,
    replyTo: ReplyTo<unknown>,
  ): void {
    assert(
      this.placeOf(to) === this.links.workerIndex,
      "a call can only be passed to the same worker",
    );
    releaseCall(cell, replyTo);
    this.deliverCall(to, kind, args, { ...replyTo, slot: NONE });
  }

  receive(fromWorker: number, message: WorkerMessage): void {
    switch (message[0]) {
      case "tell": {
        const cell = this.find(message[1], message[2]);
        if (cell !== undefined) this.deliverCast(cell, message[3], message[4]);
        return;
      }
      case "call": {
        const [, kind, key, name, args, callId] = message;
        return this.deliverCall({ kind, key }, name, args, {
          worker: fromWorker,
          callId,
          slot: NONE,
        });
      }
      case "reply":
        return this.calls.settle(message[1], success(message[2]));
      case "fault":
        return this.calls.settle(message[1], failure(message[2], message[3]));
    }
  }

  private deliverCall(
    to: ActorRef<Protocol>,
    kind: string,
    args: unknown,
    replyTo: HeldCall,
  ): void {
    const cell = this.find(to.kind, to.key);
    if (cell === undefined) {
      return this.refuse(replyTo, failure("noSuchActor", `no ${to.kind} ${to.key} here`));
    }
    const bytes = weightOf(args);
    if (!cell.hasRoom(bytes)) {
      return this.refuse(
        replyTo,
        failure("mailboxFull", `mailbox of ${to.kind} ${to.key} is full`),
      );
    }
    replyTo.slot = cell.held.put(replyTo);
    this.post(cell, kind, args, replyTo, bytes);
  }

  refuse(replyTo: ReplyTo<unknown>, fault: Fault): void {
    if (replyTo.worker === this.links.workerIndex) this.calls.settle(replyTo.callId, fault);
    else this.send(replyTo.worker, ["fault", replyTo.callId, fault.fault, fault.detail]);
  }

  private post(
    cell: Cell,
    kind: string,
    args: unknown,
    replyTo: ReplyTo<unknown> | undefined,
    bytes: number,
  ): void {
    cell.noteQueued(bytes);
    this.queue.push({ cell, method: methodOf(kind), args, replyTo, bytes });
  }

  private send(worker: number, message: WorkerMessage): void {
    const waiting = this.outgoing[worker];
    if (waiting === undefined) this.outgoing[worker] = [message];
    else waiting.push(message);
  }

  flush(): void {
    for (let worker = 0; worker < this.outgoing.length; worker++) {
      const messages = this.outgoing[worker];
      if (messages === undefined) continue;
      this.outgoing[worker] = undefined;
      const envelope = encodeEnvelope(messages, this.buffers);
      this.envelopesSent += 1;
      this.envelopeBytesSent += envelope.head.length + lengthOf(envelope.blobs);
      this.links.post(worker, envelope);
    }
  }
}
