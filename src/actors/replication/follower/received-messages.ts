// Messages with records that partitions still look at. All records of one lie in one buffer, which the lane has
// lent: it is given back when the last of them has been answered. Until then it counts as what its sender has
// in flight.

import { Slots } from "../../../base/slots.ts";
import { recycle } from "../../../runtime/routine.ts";
import type { RecordsItem } from "../conversation.ts";
import type { ReplicatorOutbox } from "../events.ts";
import type { Source } from "./source.ts";

type Received = {
  readonly source: Source | undefined;
  readonly records: Uint8Array;
  readonly bytes: number;
  holders: number;
  /** Nobody knows whether a write of it is still under way: the buffer is left to the garbage collector. */
  isLost: boolean;
};

/** Of a call that brings no records. */
export const NO_MESSAGE = -1;

export class ReceivedMessages {
  readonly #out: Pick<ReplicatorOutbox, "run">;
  readonly #messages = new Slots<Received>();

  constructor(out: Pick<ReplicatorOutbox, "run">) {
    this.#out = out;
  }

  /** To be let go by whoever takes it, and once more for each time that it is held. */
  take(source: Source | undefined, items: readonly RecordsItem[]): number {
    const [first] = items;
    if (first === undefined) return NO_MESSAGE;
    const bytes = items.reduce((sum, item) => sum + item[5].length, 0);
    if (source !== undefined) source.bytesPending += bytes;
    return this.#messages.put({ source, records: first[5], bytes, holders: 1, isLost: false });
  }

  hold(message: number): void {
    const received = this.#messages.at(message);
    if (received !== undefined) received.holders += 1;
  }

  /** `isOver`: whoever held it has said so itself. */
  letGo(message: number, isOver = true): void {
    const received = this.#messages.at(message);
    if (received === undefined) return;
    received.holders -= 1;
    received.isLost ||= !isOver;
    if (received.holders > 0) return;
    this.#messages.takeOut(message);
    if (received.source !== undefined) received.source.bytesPending -= received.bytes;
    if (!received.isLost) this.#out.run(recycle(received.records));
  }
}
