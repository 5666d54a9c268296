// Tracks a coordinator's child actors, one per group or transactional ID, and forwards requests to
// them. An actor that reports itself idle is stopped, unless another request is already in flight
// to it.

import type { ActorRef, ArgsOf, Calls, Outbox, Protocol, ReplyOf } from "../../runtime/actor.ts";
import type { ReplyTo } from "../../runtime/actor.ts";

/** Coordinators can extend this with their own fields. */
export type ActorOfId<P extends Protocol> = {
  readonly ref: ActorRef<P>;
  /** Number of requests forwarded to the actor. */
  passed: number;
};

export class ActorsById<P extends Protocol, A extends ActorOfId<P>> {
  readonly #out: Pick<Outbox<Protocol>, "pass" | "stopActor">;
  readonly #actors = new Map<string, A>();

  constructor(out: Pick<Outbox<Protocol>, "pass" | "stopActor">) {
    this.#out = out;
  }

  get size(): number {
    return this.#actors.size;
  }

  get(id: string): A | undefined {
    return this.#actors.get(id);
  }

  /** Registers an actor that the caller has spawned. */
  add(id: string, actor: A): void {
    this.#actors.set(id, actor);
  }

  [Symbol.iterator](): IterableIterator<[id: string, actor: A]> {
    return this.#actors.entries();
  }

  values(): IterableIterator<A> {
    return this.#actors.values();
  }

  pass<K extends Calls<P>>(
    actor: A,
    kind: K,
    args: ArgsOf<P, K>,
    replyTo: ReplyTo<ReplyOf<P, K>>,
  ): void {
    actor.passed += 1;
    this.#out.pass<P, K>(actor.ref, kind, args, replyTo);
  }

  /** Stops an idle actor if it has received every request that was forwarded to it. */
  endIdle(id: string, requestCount: number): void {
    const actor = this.#actors.get(id);
    if (actor?.passed !== requestCount) return;
    this.#out.stopActor(actor.ref);
    this.#actors.delete(id);
  }

  endAll(): void {
    for (const { ref } of this.#actors.values()) this.#out.stopActor(ref);
    this.#actors.clear();
  }
}
