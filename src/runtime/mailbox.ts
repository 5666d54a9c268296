// The worker's queue of turns. All actors on a worker share it, so messages are handled in the
// order they were sent. Each actor's mailbox is only a count of its queued messages and bytes.

import type { Cell } from "./cell.ts";
import type { ReplyTo } from "./actor.ts";

/** One unit of work for an actor: handling a message or resuming a routine. */
export type Turn =
  | {
      readonly cell: Cell;
      readonly method: string;
      readonly args: unknown;
      readonly replyTo: ReplyTo<unknown> | undefined;
      readonly bytes: number;
    }
  | { readonly cell: Cell; readonly resume: () => void };

/** A FIFO queue that reuses its array instead of shifting it. */
export class TurnQueue {
  private turns: (Turn | undefined)[] = [];
  private head = 0;
  private tail = 0;

  get length(): number {
    return this.tail - this.head;
  }

  push(turn: Turn): void {
    this.turns[this.tail++] = turn;
  }

  shift(): Turn | undefined {
    if (this.head === this.tail) return undefined;
    const turn = this.turns[this.head];
    this.turns[this.head] = undefined;
    this.head += 1;
    if (this.head === this.tail) {
      this.head = 0;
      this.tail = 0;
    } else if (this.head >= 1024 && this.head * 2 >= this.tail) {
      this.turns = this.turns.slice(this.head, this.tail);
      this.tail -= this.head;
      this.head = 0;
    }
    return turn;
  }

  /** Sums the messages queued for live actors. Cheaper than visiting thousands of idle actors. */
  weigh(): { readonly messages: number; readonly bytes: number } {
    let messages = 0;
    let bytes = 0;
    for (let at = this.head; at < this.tail; at++) {
      const turn = this.turns[at]!;
      if ("resume" in turn || !turn.cell.alive) continue;
      messages += 1;
      bytes += turn.bytes;
    }
    return { messages, bytes };
  }

  clear(): void {
    this.turns = [];
    this.head = 0;
    this.tail = 0;
  }
}

/** Returns a message's size for the mailbox limit: the bytes of its top-level blobs. */
export function weightOf(args: unknown): number {
  let bytes = 0;
  if (typeof args === "object" && args !== null) {
    for (const name in args) {
      const value = (args as Record<string, unknown>)[name];
      if (value instanceof Uint8Array) bytes += value.byteLength;
    }
  }
  return bytes;
}

const methods = new Map<string, string>();

/** Returns a message's handler name, such as `onProduce` for `produce`. */
export function methodOf(message: string): string {
  let method = methods.get(message);
  if (method === undefined) {
    method = `on${message.charAt(0).toUpperCase()}${message.slice(1)}`;
    methods.set(message, method);
  }
  return method;
}
