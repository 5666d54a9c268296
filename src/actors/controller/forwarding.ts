// Forwards requests to the active controller over the stream between the nodes, and carries
// heartbeats. Each reply includes the leader's metadata offset, so this node can catch up first and
// the client can read its own change here.
//
// Nodes of different releases exchange these messages. Don't change their format.

import { firstCorrelationId } from "../../base/correlation-ids.ts";
import type { Environment, Outbox } from "../../runtime/actor.ts";
import type { Heartbeat } from "./broker-sessions.ts";
import type { ControllerSelf } from "./messages.ts";
import type { OperationName } from "./operation-protocol.ts";
import { isOperation, isValidRequestFrom } from "./operation-protocol.ts";
import { fits } from "./shape.ts";

export const CHANNEL = "controller";
const PENDING_MAX = 10_000;

export type Forwarded = {
  readonly name: OperationName;
  readonly args: unknown;
  readonly deadlineMs: number;
  readonly answered: (value: unknown, offset: number) => void;
  readonly failed: (why: ForwardingFailure) => void;
};

/** `lost`: the request was sent and may have succeeded. `noLeader`: it certainly had no effect. */
export type ForwardingFailure = "noLeader" | "lost" | "timeout";

type PeerRequest =
  | {
      readonly say: "ask";
      readonly id: number;
      readonly name: OperationName;
      readonly args: unknown;
    }
  | ({ readonly say: "alive" } & Omit<Heartbeat, "brokerId">);

export class Forwarding {
  readonly #out: Pick<Outbox<ControllerSelf>, "peer">;
  readonly #pending = new Map<number, Forwarded & { readonly to: number }>();
  /** Nodes whose streams have closed. Messages to them would be dropped. */
  readonly #outOfReach = new Set<number>();
  #next: number;
  /** The active controller's node id. Null if there's no leader, or if this node leads. */
  #leaderId: number | null = null;

  constructor(out: Pick<Outbox<ControllerSelf>, "peer">, environment: Pick<Environment, "uint32">) {
    this.#out = out;
    this.#next = firstCorrelationId(environment);
  }

  get size(): number {
    return this.#pending.size;
  }

  get hasLeader(): boolean {
    return this.#leaderId !== null;
  }

  setLeader(nodeId: number | null): void {
    this.#leaderId = nodeId;
  }

  forward(request: Forwarded): void {
    const to = this.#leaderId;
    const isReached = to !== null && !this.#outOfReach.has(to);
    if (!isReached || this.size >= PENDING_MAX) return request.failed("noLeader");
    const id = this.#next++;
    this.#pending.set(id, { ...request, to });
    this.#send(to, ["ask", id, request.name, request.args]);
  }

  answer(to: number, id: number, value: unknown, offset: number): void {
    this.#send(to, ["answer", id, value, offset]);
  }

  refuse(to: number, id: number): void {
    this.#send(to, ["refusal", id]);
  }

  sendHeartbeat(
    { incarnationId, isReady, blocked }: Omit<Heartbeat, "brokerId">,
    to: Iterable<number> = this.#leaderId === null ? [] : [this.#leaderId],
  ): void {
    // Older releases know only the first three elements.
    const alive = ["alive", incarnationId, isReady, ...(blocked.length > 0 ? [blocked] : [])];
    for (const nodeId of to) this.#send(nodeId, alive);
  }

  #send(nodeId: number, message: readonly unknown[]): void {
    this.#out.peer({ do: "send", lane: "control", nodeId, channel: CHANNEL, message });
  }

  /** Handles replies itself. Returns valid requests and heartbeats to the caller. */
  receive(from: number, message: unknown): PeerRequest | undefined {
    if (!Array.isArray(message)) return undefined;
    const [say, first, second, third] = message as unknown[];
    if (say === "alive" && typeof first === "string") {
      const blocked = fits(third, ["string"]) ? (third as readonly string[]) : [];
      return { say, incarnationId: first, isReady: second === true, blocked };
    }
    if (typeof first !== "number") return undefined;
    if (say === "ask") {
      if (isOperation(second) && isValidRequestFrom(from, second, third)) {
        return { say, id: first, name: second, args: third };
      }
      // Reject it now, so that the sender doesn't wait for its timeout.
      this.refuse(from, first);
      return undefined;
    }
    const pending = this.#pending.get(first);
    if (pending === undefined || pending.to !== from) return undefined;
    if (say === "refusal") this.#fail(first, "noLeader");
    if (say === "answer" && typeof third === "number") {
      this.#pending.delete(first);
      pending.answered(second, third);
    }
    return undefined;
  }

  reached(nodeId: number): void {
    this.#outOfReach.delete(nodeId);
  }

  /** Fails the requests that are pending at the node, which will never reply. */
  lost(nodeId: number): void {
    this.#outOfReach.add(nodeId);
    for (const [id, { to }] of this.#pending) if (to === nodeId) this.#fail(id, "lost");
  }

  /**
   * Fails the requests pending at earlier leaders. A deposed leader may be frozen with its stream
   * still open.
   */
  failPendingExcept(nodeId: number): void {
    for (const [id, { to }] of this.#pending) if (to !== nodeId) this.#fail(id, "lost");
  }

  expire(nowMs: number): void {
    for (const [id, { deadlineMs }] of this.#pending) {
      if (deadlineMs <= nowMs) this.#fail(id, "timeout");
    }
  }

  #fail(id: number, why: ForwardingFailure): void {
    const pending = this.#pending.get(id);
    this.#pending.delete(id);
    pending?.failed(why);
  }
}
