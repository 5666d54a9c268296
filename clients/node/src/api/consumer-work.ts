// Runs the `eachMessage` or `eachBatch` handler on fetched batches. After a failure, it retries
// from the failed message for as long as the consumer owns the partition.
//
// Hot path: `eachMessage`.

import type { Clock } from "../../../../protocol/src/ports.ts";
import { ClientError } from "../client-error.ts";
import type { BatchSupply, Task } from "./batch-supply.ts";
import { MessageBatch } from "./message-batch.ts";
import type { ReceivedMessage } from "./received-messages.ts";
import { messagesOf } from "./received-messages.ts";
import type { OffsetInput, TopicOffsets } from "./kafka-transaction.ts";
import { offsetOf, offsetsOf } from "./kafka-transaction.ts";
import type { WorkedOffsets } from "./worked-offsets.ts";

/** Argument of an `eachMessage` handler. */
export type EachMessagePayload = {
  /** Topic name. */
  readonly topic: string;
  /** Partition number. */
  readonly partition: number;
  /** The message to process. */
  readonly message: ReceivedMessage;
  /**
   * Does nothing, because the consumer sends heartbeats in the background. Exists for compatibility
   * with kafkajs.
   */
  readonly heartbeat: () => Promise<void>;
  /** Pauses this partition. Returns a function that resumes it. */
  readonly pause: () => () => void;
};

/** Offsets that are resolved but not committed. Each is the offset of the next message to read. */
export type UncommittedOffsets = {
  /** Offsets by topic and partition. */
  readonly topics: readonly {
    readonly topic: string;
    readonly partitions: readonly { readonly partition: number; readonly offset: number }[];
  }[];
};

/** Argument of an `eachBatch` handler. */
export type EachBatchPayload = {
  /** The messages to process. */
  readonly batch: MessageBatch;
  /** Marks the message at this offset, and all earlier ones, as processed. */
  readonly resolveOffset: (offset: OffsetInput) => void;
  /**
   * Does nothing, because the consumer sends heartbeats in the background. Exists for compatibility
   * with kafkajs.
   */
  readonly heartbeat: () => Promise<void>;
  /** Commits the given offsets. Without them, commits the resolved offsets if a commit is due. */
  readonly commitOffsetsIfNecessary: (offsets?: {
    readonly topics: readonly TopicOffsets[];
  }) => Promise<void>;
  /** Resolved offsets that aren't committed yet, for `commitOffsetsIfNecessary` or `sendOffsets`. */
  readonly uncommittedOffsets: () => UncommittedOffsets;
  /** False once the consumer is stopping. */
  readonly isRunning: () => boolean;
  /**
   * True once the partition has been revoked, paused or repositioned. Skip the rest of the batch.
   */
  readonly isStale: () => boolean;
  /** Pauses this partition. Returns a function that resumes it. */
  readonly pause: () => () => void;
};

export type Handler =
  | { readonly eachMessage: (payload: EachMessagePayload) => Promise<void> | void }
  | {
      readonly eachBatch: (payload: EachBatchPayload) => Promise<void> | void;
      /** Whether to mark the whole batch as processed when the handler returns. */
      readonly resolvesAll: boolean;
    };

/** Throws a `TypeError` unless exactly one handler is set. */
export function handlerOf({
  eachMessage,
  eachBatch,
  eachBatchAutoResolve: resolvesAll = true,
}: {
  readonly eachMessage?: (payload: EachMessagePayload) => Promise<void> | void;
  readonly eachBatch?: (payload: EachBatchPayload) => Promise<void> | void;
  readonly eachBatchAutoResolve?: boolean;
}): Handler {
  if (eachMessage !== undefined && eachBatch === undefined) return { eachMessage };
  if (eachBatch !== undefined && eachMessage === undefined) return { eachBatch, resolvesAll };
  throw new TypeError("run needs either eachMessage or eachBatch");
}

export type WorkOwner = {
  readonly clock: Clock;
  readonly supply: BatchSupply;
  readonly offsets: WorkedOffsets;
  isRunning(): boolean;
  pause(task: Task): () => void;
  /**
   * Resolves when the handler may be retried. `failures` counts consecutive failures at one
   * message.
   */
  failed(reason: unknown, failures: number): Promise<void>;
  ended(task: Task): void;
};

/** Longest time that synchronous handlers may block the event loop. */
const TURN_MS = 15;
/** Number of messages between clock checks. */
const LOOK_EVERY = 16;
const resolved = Promise.resolve();
const heartbeat = (): Promise<void> => resolved;

export class ConsumerWork {
  readonly #owner: WorkOwner;
  #turnMs = 0;

  constructor(owner: WorkOwner) {
    this.#owner = owner;
  }

  /** Processes tasks until the supply stops. */
  async run(handler: Handler): Promise<void> {
    const { supply } = this.#owner;
    for (;;) {
      const task = await supply.take();
      if (task === undefined) return;
      try {
        await this.#work(task, handler);
      } finally {
        this.#owner.ended(task);
      }
    }
  }

  /** Commits if due, and yields to the event loop every `TURN_MS`. */
  async rest(): Promise<void> {
    const { clock, offsets } = this.#owner;
    offsets.commitIfDue(false);
    if (clock.monotonicMs() - this.#turnMs < TURN_MS) return;
    await new Promise<void>((resolve) => clock.soon(resolve));
    this.#turnMs = clock.monotonicMs();
  }

  async #work(task: Task, handler: Handler): Promise<void> {
    const messages = readMessages(task);
    let failures = 0;
    let failedAt = -1;
    while (!task.isStale) {
      try {
        if ("eachMessage" in handler) await this.#eachMessage(task, messages, handler.eachMessage);
        else await this.#eachBatch(task, messages, handler);
        if (!task.isStale) this.#finish(task);
        return;
      } catch (reason) {
        if (task.isStale) return;
        failures = task.next === failedAt ? failures + 1 : 1;
        failedAt = task.next;
        await this.#owner.failed(reason, failures);
      }
    }
  }

  #finish(task: Task): void {
    const { batches, key } = task;
    if (task.next < batches.nextOffset) {
      // Also advance past offsets that hold no messages.
      task.next = batches.nextOffset;
      this.#owner.offsets.workedTo(batches, key, task.next, 0);
    }
    this.#owner.offsets.commitIfDue(true);
  }

  async #eachMessage(
    task: Task,
    messages: readonly ReceivedMessage[],
    eachMessage: (payload: EachMessagePayload) => Promise<void> | void,
  ): Promise<void> {
    const { offsets } = this.#owner;
    const { batches, key } = task;
    const { topic, partition } = batches;
    const pause = (): (() => void) => this.#owner.pause(task);
    for (let at = firstFrom(messages, task.next); at < messages.length; at++) {
      const message = messages[at]!;
      const working = eachMessage({ topic, partition, message, heartbeat, pause });
      if (working !== undefined) await working;
      task.next = message.offset + 1;
      if (task.counts) offsets.workedTo(batches, key, task.next);
      if (at % LOOK_EVERY === 0) await this.rest();
      if (task.isStale) return;
    }
  }

  async #eachBatch(
    task: Task,
    messages: readonly ReceivedMessage[],
    { eachBatch, resolvesAll }: Extract<Handler, { eachBatch: unknown }>,
  ): Promise<void> {
    const { offsets } = this.#owner;
    const { batches, key } = task;
    const left =
      task.next > batches.fetchOffset ? messages.slice(firstFrom(messages, task.next)) : messages;
    if (left.length === 0) return;
    const resolveOffset = (offset: OffsetInput): void => {
      const next = offsetOf(offset) + 1;
      if (!task.counts || next <= task.next) return;
      const count = next - task.next;
      task.next = next;
      offsets.workedTo(batches, key, next, count);
    };
    const { topic, partition, highWatermark } = batches;
    const from = task.next;
    /** True once `isStale` or `isRunning` has signaled the handler to stop. */
    let wasSignaled = false;
    const signal = (isToLeave: boolean): boolean => {
      wasSignaled ||= isToLeave;
      return isToLeave;
    };
    await eachBatch({
      batch: new MessageBatch(topic, partition, highWatermark, left),
      resolveOffset,
      heartbeat,
      commitOffsetsIfNecessary: async (given) =>
        await (given ? offsets.commit(true, offsetsOf(given.topics)) : offsets.commitOnRequest()),
      uncommittedOffsets: () => uncommittedIn(offsets),
      isRunning: () => !signal(!this.#owner.isRunning()),
      isStale: () => signal(task.isStale),
      pause: () => this.#owner.pause(task),
    });
    const lastOffset = left.at(-1)!.offset;
    // If the batch went stale but the handler never noticed, it still processed the whole batch.
    const isWhole = !task.isStale || !(task.comesAgain || wasSignaled || task.next > from);
    if (resolvesAll && isWhole) resolveOffset(lastOffset);
    await this.rest();
    // Redeliver the messages that the handler didn't resolve.
    if (!task.isStale && task.next <= lastOffset) task.isStale = task.comesAgain = true;
  }
}

function uncommittedIn(offsets: WorkedOffsets): UncommittedOffsets {
  const topics = [...Map.groupBy(offsets.uncommitted(), ({ topic }) => topic)];
  return {
    topics: topics.map(([topic, places]) => ({
      topic,
      partitions: places.map(({ partition, offset }) => ({ partition, offset })),
    })),
  };
}

export function readMessages(task: Task): readonly ReceivedMessage[] {
  const messages = messagesOf(task.batches);
  if (messages !== undefined) return messages;
  const { topic, partition, fetchOffset } = task.batches;
  const about = `${topic}-${partition} has corrupt records at or after offset ${fetchOffset}`;
  throw new ClientError("refused", "CORRUPT_MESSAGE", about);
}

function firstFrom(messages: readonly ReceivedMessage[], offset: number): number {
  if ((messages[0]?.offset ?? offset) >= offset) return 0;
  const found = messages.findIndex((each) => each.offset >= offset);
  return found < 0 ? messages.length : found;
}
