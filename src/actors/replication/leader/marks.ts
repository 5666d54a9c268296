// High watermarks and log starts travel with records. Of partitions that have none to send they are told after
// a moment, together.

import type { LeaderMessage, MarksItem } from "../conversation.ts";
import { inMessages } from "../conversation.ts";
import type { ReplicatorOutbox } from "../events.ts";
import type { FollowerLink } from "./follower-link.ts";
import type { Subscription } from "./subscription.ts";

/** Nobody waits for it but whoever reads from a follower, or from the next leader at first. */
const MOMENT_MS = 50;

export class Marks {
  readonly #out: Pick<ReplicatorOutbox, "startTimer">;
  #due: Subscription[] = [];

  constructor(out: Pick<ReplicatorOutbox, "startTimer">) {
    this.#out = out;
  }

  note(subscription: Subscription): void {
    if (subscription.isMarkDue || subscription.knowsMarks) return;
    subscription.isMarkDue = true;
    if (this.#due.push(subscription) === 1) {
      this.#out.startTimer("marks", MOMENT_MS, "marksDue", {});
    }
  }

  /** Nothing of those that records have told meanwhile. */
  take(send: (link: FollowerLink, message: LeaderMessage) => void): void {
    const items = new Map<FollowerLink, MarksItem[]>();
    for (const subscription of this.#due) {
      subscription.isMarkDue = false;
      if (subscription.isOver || subscription.knowsMarks) continue;
      const { link, sub, partition } = subscription;
      const { highWatermark, logStartOffset } = partition;
      subscription.toldHighWatermark = highWatermark;
      subscription.toldLogStart = logStartOffset;
      const ofLink = items.get(link) ?? [];
      items.set(link, ofLink);
      ofLink.push([sub, highWatermark, logStartOffset]);
    }
    this.#due = [];
    for (const [link, all] of items) {
      for (const some of inMessages(all)) send(link, ["marks", some]);
    }
  }
}
