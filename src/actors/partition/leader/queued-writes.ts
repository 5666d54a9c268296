// Writes that wait in a leader's write queue. A disk may hang for longer than any client waits, so they can be rejected
// without their turn, and clients go to the new leader.
//
// Hot.

import type { ReplyTo } from "../../../runtime/actor.ts";
import type { ProduceReply } from "../messages.ts";

type Writer = ReplyTo<ProduceReply>;

export class QueuedWrites {
  #waiting: Writer[] = [];
  /** The write that began last. It may have been answered: the runtime drops a second answer. */
  #latest: Writer | undefined;

  add(writer: Writer): void {
    this.#waiting.push(writer);
  }

  /** False if the write has been rejected meanwhile. */
  begin(writer: Writer): boolean {
    if (this.#waiting[0] !== writer) return false;
    this.#latest = this.#waiting.shift();
    return true;
  }

  takeAll(): readonly Writer[] {
    const writers = this.#latest === undefined ? this.#waiting : [this.#latest, ...this.#waiting];
    this.#waiting = [];
    this.#latest = undefined;
    return writers;
  }
}
