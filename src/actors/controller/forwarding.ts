// Requests that reached a node whose controller does not lead: they go to the one that does, over the
// stream between the nodes, and their answers come back. An answer brings how far the metadata was when
// it was given, so that whoever asked here finds here what was changed there.

import { firstQuestion } from "../../base/question-numbers.ts";
import type { Environment, Outbox } from "../../runtime/actor.ts";
import type { Heartbeat } from "./broker-sessions.ts";
import type { ControllerSelf } from "./events.ts";
import type { OperationName } from "./operation-protocol.ts";
import { isOperation, mayBeAskedBy } from "./operation-protocol.ts";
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

/** `lost`: it was sent, and may have been carried out; `nobodyLeads`: surely not. */
export type ForwardingFailure = "nobodyLeads" | "lost" | "timeout";

type Said =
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
  /** Nodes whose streams have ended: what is sent there goes nowhere. */
  readonly #outOfReach = new Set<number>();
  #next: number;
  /** Of another node; null while nobody leads, or this one. */
  leaderId: number | null = null;

  constructor(out: Pick<Outbox<ControllerSelf>, "peer">, environment: Pick<Environment, "uint32">) {
    this.#out = out;
    this.#next = firstQuestion(environment);
  }

  get size(): number {
    return this.#pending.size;
  }

  forward(request: Forwarded): void {
    const to = this.leaderId;
    const isReached = to !== null && !this.#outOfReach.has(to);
    if (!isReached || this.size >= PENDING_MAX) return request.failed("nobodyLeads");
    const id = this.#next++;
    this.#pending.set(id, { ...request, to });
    this.#say(to, ["ask", id, request.name, request.args]);
  }

  answer(to: number, id: number, value: unknown, offset: number): void {
    this.#say(to, ["answer", id, value, offset]);
  }

  refuse(to: number, id: number): void {
    this.#say(to, ["refusal", id]);
  }

  sayAlive(
    { incarnationId, isReady, blocked }: Omit<Heartbeat, "brokerId">,
    to: Iterable<number> = this.leaderId === null ? [] : [this.leaderId],
  ): void {
    // Earlier releases know no more than the first three.
    const alive = ["alive", incarnationId, isReady, ...(blocked.length > 0 ? [blocked] : [])];
    for (const nodeId of to) this.#say(nodeId, alive);
  }

  #say(nodeId: number, message: readonly unknown[]): void {
    this.#out.peer({ do: "send", lane: "control", nodeId, channel: CHANNEL, message });
  }

  /** Answers are dealt with here; what else makes sense is given back. */
  hear(from: number, message: unknown): Said | undefined {
    if (!Array.isArray(message)) return undefined;
    const [say, first, second, third] = message as unknown[];
    if (say === "alive" && typeof first === "string") {
      const blocked = fits(third, ["string"]) ? (third as readonly string[]) : [];
      return { say, incarnationId: first, isReady: second === true, blocked };
    }
    if (typeof first !== "number") return undefined;
    if (say === "ask") {
      if (isOperation(second) && mayBeAskedBy(from, second, third)) {
        return { say, id: first, name: second, args: third };
      }
      // It need not wait until its time is over.
      this.refuse(from, first);
      return undefined;
    }
    const pending = this.#pending.get(first);
    if (pending === undefined || pending.to !== from) return undefined;
    if (say === "refusal") this.#fail(first, "nobodyLeads");
    if (say === "answer" && typeof third === "number") {
      this.#pending.delete(first);
      pending.answered(second, third);
    }
    return undefined;
  }

  reached(nodeId: number): void {
    this.#outOfReach.delete(nodeId);
  }

  /** What was asked of the node and not answered never will be. */
  lost(nodeId: number): void {
    this.#outOfReach.add(nodeId);
    for (const [id, { to }] of this.#pending) if (to === nodeId) this.#fail(id, "lost");
  }

  /** One that has been replaced may be frozen, and its stream open for long. */
  ledBy(nodeId: number): void {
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
