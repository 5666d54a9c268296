// Tracks the messages of one `send` across partitions and batches, and settles its promise.
//
// Hot path: allocates one ticket per `send`, and one `PartitionShare` per partition it writes to.

import type { ClientError } from "../client-error.ts";
import type { DeliveryReport, DeliveryCallback } from "../producer-batch.ts";
import type { RecordMetadata } from "./messages-to-send.ts";

export type TicketOwner = {
  /** Called whenever `count` messages have succeeded or failed. Returns the error for a failure. */
  settled(delivery: DeliveryReport, share: PartitionShare, count: number): ClientError | undefined;
  /** Called once all messages are settled. */
  ended(ticket: SendTicket): void;
};

export class SendTicket {
  readonly promise: Promise<RecordMetadata[]>;
  readonly #owner: TicketOwner;
  readonly #placed: PartitionShare[] = [];
  #left: number;
  #failure: ClientError | undefined;
  #resolve!: (placed: RecordMetadata[]) => void;
  #reject!: (failure: ClientError) => void;

  constructor(owner: TicketOwner, messages: number) {
    this.#owner = owner;
    this.#left = messages;
    this.promise = new Promise((resolve, reject) => {
      this.#resolve = resolve;
      this.#reject = reject;
    });
    if (messages === 0) this.#resolve([]);
  }

  settle(delivery: DeliveryReport, share: PartitionShare, count: number): void {
    const failure = this.#owner.settled(delivery, share, count);
    if (failure !== undefined) this.#failure ??= failure;
    else if (delivery.kind === "ok" && !share.isPlaced) {
      share.isPlaced = true;
      share.baseOffset = delivery.offset;
      this.#placed.push(share);
    }
    this.#count(count);
  }

  /** Fails `count` messages without sending them. */
  refuse(failure: ClientError, count: number): void {
    this.#failure ??= failure;
    this.#count(count);
  }

  #count(count: number): void {
    this.#left -= count;
    if (this.#left > 0) return;
    this.#owner.ended(this);
    if (this.#failure !== undefined) return this.#reject(this.#failure);
    this.#resolve(
      this.#placed.map(({ topicName, partition, baseOffset }) => {
        return { topicName, partition, baseOffset };
      }),
    );
  }
}

/** The part of a `send` that goes to one partition. */
export class PartitionShare {
  readonly topicName: string;
  readonly partition: number;
  baseOffset = -1;
  isPlaced = false;
  readonly onDelivery: DeliveryCallback;

  constructor(ticket: SendTicket, topicName: string, partition: number) {
    this.topicName = topicName;
    this.partition = partition;
    this.onDelivery = (delivery, count) => ticket.settle(delivery, this, count);
  }
}
