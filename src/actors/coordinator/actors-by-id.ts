// The actors that a coordinator has for single ids, such as a group. Requests are passed on to them, and
// they answer. One that has nothing left says so, and ends unless a request is still on its way to it.

import type { ActorRef, ArgsOf, Calls, Outbox, Protocol, ReplyOf } from "../../runtime/actor.ts";
import type { ReplyTo } from "../../runtime/actor.ts";

/** A coordinator may keep more of each beside it. */
export type ActorOfId<P extends Protocol> = {
  readonly ref: ActorRef<P>;
  /** Requests passed on to it. */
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

  /** It has been spawned. */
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

  /** There is nothing left of it, as of the `heard` requests that it has had. */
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
