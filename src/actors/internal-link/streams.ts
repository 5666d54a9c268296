// The bulk lane's open streams, and the messages that wait for each. Replication shares these
// streams, and the lane closes one whose queue overflows, so nothing is sent to a full stream.

import type { InternalLinkOutbox } from "./events.ts";
import type { Message } from "./wire.ts";
import { CHANNEL } from "./wire.ts";

/** A worker of another node. */
export type Peer = { readonly nodeId: number; readonly workerIndex: number };

/** A connection has at most one read and one write pending, which bounds `waiting`. */
type Stream = Peer & { isFull: boolean; readonly waiting: Message[] };

export function keyOf({ nodeId, workerIndex }: Peer): string {
  return `${nodeId}/${workerIndex}/`;
}

export class Streams {
  readonly #out: InternalLinkOutbox;
  readonly #open = new Map<string, Stream>();
  #isSendDue = false;

  constructor(out: InternalLinkOutbox) {
    this.#out = out;
    out.peer({ do: "subscribe", lane: "bulk", channel: CHANNEL });
  }

  opened({ nodeId, workerIndex }: Peer): void {
    const stream = { nodeId, workerIndex, isFull: false, waiting: [] };
    this.#open.set(keyOf(stream), stream);
  }

  closed(peer: Peer): void {
    this.#open.delete(keyOf(peer));
  }

  setFull(peer: Peer, isFull: boolean): void {
    const stream = this.#open.get(keyOf(peer));
    if (stream !== undefined) stream.isFull = isFull;
    if (!isFull && stream?.waiting.length) this.#sendSoon();
  }

  /** Returns any connected worker of the node. */
  peerOf(nodeId: number): Peer | undefined {
    return [...this.#open.values()].find((stream) => stream.nodeId === nodeId);
  }

  /** Drops the message if the stream has closed. */
  send(peer: Peer, message: Message): void {
    this.#open.get(keyOf(peer))?.waiting.push(message);
    this.#sendSoon();
  }

  /** Sends one message per stream and turn, so that `bulkFull` arrives before the next one. */
  sendDue(): void {
    this.#isSendDue = false;
    let hasMore = false;
    for (const { nodeId, workerIndex, isFull, waiting } of this.#open.values()) {
      const message = isFull ? undefined : waiting.shift();
      if (message === undefined) continue;
      this.#out.peer({ do: "send", lane: "bulk", channel: CHANNEL, nodeId, workerIndex, message });
      hasMore ||= waiting.length > 0;
    }
    if (hasMore) this.#sendSoon();
  }

  #sendSoon(): void {
    if (!this.#isSendDue) this.#out.tell(this.#out.self, "sendDue", {});
    this.#isSendDue = true;
  }
}
