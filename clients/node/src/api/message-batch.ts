// What `eachBatch` is given: the messages that one answer of a broker has brought of a partition.

import type { ReceivedMessage } from "./received-messages.ts";

export class MessageBatch {
  readonly topic: string;
  readonly partition: number;
  /** Behind the last message that consumers could read when the batch came. */
  readonly highWatermark: number;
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

  isEmpty(): boolean {
    return this.messages.length === 0;
  }

  firstOffset(): number | null {
    return this.messages[0]?.offset ?? null;
  }

  lastOffset(): number {
    return this.messages.at(-1)?.offset ?? this.highWatermark - 1;
  }

  /** How many offsets the partition went on behind the batch when it came. */
  offsetLag(): number {
    return Math.max(0, this.highWatermark - 1 - this.lastOffset());
  }

  /** The same, counted from the batch's first message. */
  offsetLagLow(): number {
    return Math.max(0, this.highWatermark - 1 - (this.firstOffset() ?? this.lastOffset()));
  }
}
