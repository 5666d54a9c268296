// The batch that an `eachBatch` handler receives.

import type { ReceivedMessage } from "./received-messages.ts";

/** Consecutive messages from one partition, as passed to `eachBatch`. */
export class MessageBatch {
  /** Topic name. */
  readonly topic: string;
  /** Partition number. */
  readonly partition: number;
  /** The partition's high watermark when the batch was fetched. */
  readonly highWatermark: number;
  /** Messages in offset order. */
  readonly messages: readonly ReceivedMessage[];

  /** @internal */
  constructor(
    topic: string,
    partition: number,
    highWatermark: number,
    messages: readonly ReceivedMessage[],
  ) {
    this.topic = topic;
    this.partition = partition;
    this.highWatermark = highWatermark;
    this.messages = messages;
  }

  /** True if the batch has no messages. */
  isEmpty(): boolean {
    return this.messages.length === 0;
  }

  /** Offset of the first message, or null if the batch is empty. */
  firstOffset(): number | null {
    return this.messages[0]?.offset ?? null;
  }

  /** Offset of the last message, or `highWatermark - 1` if the batch is empty. */
  lastOffset(): number {
    return this.messages.at(-1)?.offset ?? this.highWatermark - 1;
  }

  /** Number of offsets between the last message and the high watermark. */
  offsetLag(): number {
    return Math.max(0, this.highWatermark - 1 - this.lastOffset());
  }

  /** Like `offsetLag`, counted from the first message. */
  offsetLagLow(): number {
    return Math.max(0, this.highWatermark - 1 - (this.firstOffset() ?? this.lastOffset()));
  }
}
