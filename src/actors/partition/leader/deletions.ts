// DeleteRecords is answered when everybody who is in sync has let go of the records (`DelayedDeleteRecords`):
// whoever leads next will not bring them back.

import type { ReplyTo } from "../../../runtime/actor.ts";
import type { PartitionProtocol } from "../messages.ts";

type Reply = PartitionProtocol["deleteRecords"]["reply"];
type Deletion = { readonly offset: number; readonly replyTo: ReplyTo<Reply> };

export class Deletions {
  #waiting: Deletion[] = [];

  get any(): boolean {
    return this.#waiting.length > 0;
  }

  add(deletion: Deletion): void {
    this.#waiting.push(deletion);
  }

  /** Nobody who is in sync has anything before `lowWatermark`. */
  settle(lowWatermark: number, answer: (replyTo: ReplyTo<Reply>) => void): void {
    const settled = this.#waiting.filter(({ offset }) => offset <= lowWatermark);
    if (settled.length === 0) return;
    this.#waiting = this.#waiting.filter(({ offset }) => offset > lowWatermark);
    for (const { replyTo } of settled) answer(replyTo);
  }

  /** Whoever asked is told something else now. */
  takeAll(): readonly ReplyTo<Reply>[] {
    const waiting = this.#waiting;
    this.#waiting = [];
    return waiting.map(({ replyTo }) => replyTo);
  }
}
