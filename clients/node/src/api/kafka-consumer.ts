// `kafka.consumer()`: reads topics as a member of a consumer group.
//
//   const consumer = kafka.consumer({ groupId: "billing" });
//   await consumer.subscribe({ topics: ["orders"] });
//   await consumer.run({ eachMessage: async ({ message }) => console.log(String(message.value)) });
//   // or: for await (const message of consumer) console.log(String(message.value));

import { ClientError } from "../client-error.ts";
import type { Cluster } from "../cluster.ts";
import type { OffsetsInTransaction } from "../group/offsets-in-transaction.ts";
import type { TopicPartition } from "../group/topic-partition.ts";
import type { Task } from "./batch-supply.ts";
import { permanentTopicError, refusedTopic } from "./delivery-failure.ts";
import type { ConsumerEvent, ConsumerEventName, ConsumerEvents } from "./consumer-events.ts";
import { consumerEvents } from "./consumer-events.ts";
import { EventListeners } from "./event-listeners.ts";
import type { ConsumerOptions, PartitionOfTopic } from "./consumer-options.ts";
import type { EachBatchPayload, EachMessagePayload } from "./consumer-work.ts";
import { ConsumerWork, handlerOf, readMessages } from "./consumer-work.ts";
import {
  aBoolean,
  aFunction,
  anOffset,
  anInt32From,
  aPartition,
  aText,
  checkEntries,
  checkEntry,
  checkGiven,
  listOf,
  needed,
} from "./given-options.ts";
import { GroupSession } from "./group-session.ts";
import type { OffsetInput, TopicOffsets } from "./kafka-transaction.ts";
import { offsetOf, offsetsOf } from "./kafka-transaction.ts";
import type { ReceivedMessage } from "./received-messages.ts";
import type { Session } from "./session.ts";
import type { Assignment, SubscribeOptions } from "./subscriptions.ts";
import { Subscriptions } from "./subscriptions.ts";

/** Options for `consumer.run()`. Set either `eachMessage` or `eachBatch`. */
export type RunOptions = {
  /** Handles one message at a time. If it throws, it's called again with the same message. */
  readonly eachMessage?: (payload: EachMessagePayload) => Promise<void> | void;
  /**
   * Handles a batch of messages from one partition. If it throws, it's called again with the
   * unresolved messages.
   */
  readonly eachBatch?: (payload: EachBatchPayload) => Promise<void> | void;
  /**
   * Marks the whole batch as processed when `eachBatch` returns. If `false`, only `resolveOffset`
   * does. Default: `true`.
   */
  readonly eachBatchAutoResolve?: boolean;
  /** Number of partitions to process concurrently. Each partition stays in order. Default: 1. */
  readonly partitionsConsumedConcurrently?: number;
  /**
   * Commits processed offsets automatically. If `false`, use `commitOffsets` or a transaction.
   * Default: `true`.
   */
  readonly autoCommit?: boolean;
  /**
   * Commit interval in milliseconds. Default: commit after each batch, unless `autoCommitThreshold`
   * is set.
   */
  readonly autoCommitInterval?: number | null;
  /**
   * Number of messages after which to commit. Default: commit after each batch, unless
   * `autoCommitInterval` is set.
   */
  readonly autoCommitThreshold?: number | null;
};

const runRules = {
  eachMessage: aFunction,
  eachBatch: aFunction,
  eachBatchAutoResolve: aBoolean,
  partitionsConsumedConcurrently: anInt32From(1),
  autoCommit: aBoolean,
  autoCommitInterval: {
    wanted: "milliseconds",
    fits: (value: unknown) => value === null || Number(value) >= 0,
  },
  autoCommitThreshold: {
    wanted: "a number of messages",
    fits: (value: unknown) => value === null || Number(value) > 0,
  },
};

const assignRules = { topic: needed(aText), partition: needed(aPartition), offset: anOffset };
const offsetRules = { ...assignRules, offset: needed(anOffset) };
const pauseRules = { topic: needed(aText), partitions: listOf(aPartition), partition: aPartition };

/** An offset to commit for one partition. */
export type OffsetToStore = PartitionOfTopic & {
  /** Offset of the next message to read. */
  readonly offset: OffsetInput;
  /** Text to store with the offset. Default: empty. */
  readonly metadata?: string | null;
};

/** Same default as kafkajs. */
const HANDLER_RETRIES = 5;

type Running = {
  readonly session: GroupSession;
  readonly work: ConsumerWork;
  workers: Promise<unknown>;
};

/** Reads topics as a member of a consumer group. Create one with `kafka.consumer()`. */
export class KafkaConsumer implements AsyncIterable<ReceivedMessage> {
  /** Event names for `on`. */
  readonly events = consumerEvents;
  readonly #session: Session;
  readonly #options: ConsumerOptions;
  readonly #listeners: EventListeners<ConsumerEvents>;
  readonly #subscriptions = new Subscriptions();
  #running: Running | undefined;
  #stopping: Promise<void> | undefined;
  /** The session that is stopping. Its last handlers may still commit. */
  #ending: GroupSession | undefined;
  /** Number of `stop` calls, used to detect one during startup. */
  #stops = 0;

  /** @internal */
  constructor(session: Session, options: ConsumerOptions) {
    this.#session = session;
    this.#options = options;
    this.#listeners = new EventListeners(consumerEvents, session.settings.logger);
    session.reported = (request) => {
      const { REQUEST, REQUEST_TIMEOUT } = consumerEvents;
      this.#listeners.emit(request.size > 0 ? REQUEST : REQUEST_TIMEOUT, request);
    };
  }

  /**
   * Connects to a broker. Optional, since `run` connects too, but it reveals a wrong address at
   * startup.
   */
  async connect(): Promise<void> {
    await this.#session.open();
    this.#listeners.emit(consumerEvents.CONNECT, {});
  }

  /**
   * Stops the consumer and closes its connections. Don't await it inside a handler, because it
   * waits for that handler.
   */
  async disconnect(): Promise<void> {
    await this.stop();
    this.#session.close();
    this.#listeners.emit(consumerEvents.DISCONNECT, {});
  }

  /** Calls `disconnect`, for `await using`. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.disconnect();
  }

  /**
   * Adds topics to the subscription. You can call it repeatedly, even while the consumer is
   * running.
   */
  async subscribe(options: SubscribeOptions): Promise<void> {
    this.#subscriptions.add(options);
    this.#running?.session.core.subscribe(this.#subscriptions.choice);
  }

  /**
   * Reads specific partitions without joining the group, so other consumers may read them too. Call
   * it instead of `subscribe`, before `run`.
   */
  assign(partitions: readonly Assignment[]): void {
    checkEntries("assign: partitions", partitions, assignRules);
    if (this.#running !== undefined) throw new TypeError("call assign() before run()");
    this.#subscriptions.assign(partitions);
  }

  /**
   * Joins the group and starts calling the handler. Resolves once the first partitions and their
   * start offsets are known, so no message sent after that is missed. Also resolves if the consumer
   * is stopped first. Rejects with a `ClientError` if the brokers reject the consumer.
   */
  async run(options: RunOptions): Promise<void> {
    checkGiven("run", options, runRules);
    const handler = handlerOf(options);
    const running = await this.#begin(options);
    if (running === undefined) return;
    const workers = Array.from({ length: options.partitionsConsumedConcurrently ?? 1 }, () =>
      running.work.run(handler).catch((reason: unknown) => running.session.fail(asError(reason))),
    );
    running.workers = Promise.all(workers);
    try {
      await running.session.ready;
    } catch (reason) {
      await this.stop();
      throw reason;
    }
  }

  /**
   * Iterates over messages with `for await`. A message is marked as processed when you request the
   * next one. Leaving the loop stops the consumer. Throws if the consumer fails.
   */
  async *[Symbol.asyncIterator](): AsyncGenerator<ReceivedMessage, void, void> {
    let broken: Error | undefined;
    const running = await this.#begin({}, (reason) => (broken = reason));
    if (running === undefined) return;
    const { session, work } = running;
    session.ready.catch((reason: unknown) => {
      broken = asError(reason);
      session.supply.stop();
    });
    try {
      for (;;) {
        const task = await session.supply.take();
        if (task === undefined) break;
        try {
          yield* this.#iterate(session, work, task);
        } finally {
          session.ended(task);
        }
      }
    } finally {
      await this.stop();
    }
    if (broken !== undefined) throw broken;
  }

  async *#iterate(session: GroupSession, work: ConsumerWork, task: Task) {
    const { batches, key } = task;
    let count = 0;
    for (const message of readMessages(task)) {
      if (task.isStale) return;
      yield message;
      task.next = message.offset + 1;
      if (task.counts) session.offsets.workedTo(batches, key, task.next);
      if (++count % 16 === 0) await work.rest();
    }
    if (task.isStale) return;
    task.next = batches.nextOffset;
    session.offsets.workedTo(batches, key, task.next, 0);
    session.offsets.commitIfDue(true);
  }

  /**
   * Waits for running handlers, commits if `autoCommit` is on, and leaves the group. Don't await it
   * inside a handler.
   */
  async stop(): Promise<void> {
    this.#stops += 1;
    const running = this.#running;
    if (running !== undefined) {
      this.#running = undefined;
      this.#ending = running.session;
      this.#stopping = running.session.close().then(async () => {
        await running.workers;
        this.#ending = undefined;
        this.#listeners.emit(consumerEvents.STOP, {});
      });
    }
    await this.#stopping;
  }

  // ------------------------------------------------------------ partitions

  /** Returns the partitions currently assigned to this consumer. */
  assignment(): PartitionOfTopic[] {
    return this.#running?.session.core.assignment() ?? [];
  }

  /** Stops reading these topics or partitions until you call `resume`. */
  pause(topics: readonly PartitionsOfTopic[]): void {
    this.#mustRun("pause").pause(this.#chosen("pause", topics));
  }

  /** Resumes reading paused topics or partitions. */
  resume(topics: readonly PartitionsOfTopic[]): void {
    this.#mustRun("resume").resume(this.#chosen("resume", topics));
  }

  /** Returns the paused partitions. */
  paused(): PartitionOfTopic[] {
    return this.#running?.session.core.paused() ?? [];
  }

  /**
   * Continues reading a partition at the given offset. Throws if the partition isn't assigned to
   * this consumer.
   */
  seek(to: PartitionOfTopic & { readonly offset: OffsetInput }): void {
    checkEntry("seek", to, offsetRules);
    const { topic, offset } = to;
    const partition = Number(to.partition);
    if (this.#mustRun("seek").seek({ topic, partition }, offsetOf(offset))) return;
    throw new ClientError(
      "refused",
      "NOT_ASSIGNED",
      `${topic}-${partition} is not assigned to this consumer: seek in onPartitionsAssigned or after run()`,
    );
  }

  /** Commits offsets for the group. Default: everything this consumer has processed. */
  async commitOffsets(offsets?: readonly OffsetToStore[]): Promise<void> {
    checkEntries("commitOffsets: offsets", offsets ?? [], offsetRules);
    const { offsets: worked } = this.#mustRun("commitOffsets");
    await worked.commit(
      true,
      offsets?.map(({ topic, partition, offset, metadata }) => ({
        ...{ topic, partition: Number(partition), offset: offsetOf(offset) },
        ...(typeof metadata === "string" ? { metadata } : {}),
      })),
    );
  }

  // ------------------------------------------------------------ events

  /** Adds an event listener. Returns a function that removes it. */
  on<Name extends ConsumerEventName>(
    name: Name,
    listener: (event: ConsumerEvent<Name>) => void,
  ): () => void {
    return this.#listeners.add(name, listener);
  }

  /** @internal Used by a transaction's `sendOffsets`. */
  offsetsForTransaction(topics: readonly TopicOffsets[] | undefined): OffsetsInTransaction {
    const { core, offsets } = this.#mustRun("sendOffsets");
    const chosen = topics === undefined ? offsets.uncommitted() : offsetsOf(topics);
    const read = core.forTransaction(chosen);
    return {
      ...read,
      committed: () => {
        read.committed();
        offsets.markCommitted(chosen);
      },
    };
  }

  /** @internal Called after a transaction with an unknown outcome. */
  async returnToCommitted(partitions: readonly TopicPartition[]): Promise<void> {
    await this.#running?.session.returnToCommitted(partitions);
  }

  // ------------------------------------------------------------ group sessions

  /** Returns undefined if the consumer was stopped in the meantime. */
  async #begin(
    options: RunOptions,
    onBroken?: (reason: Error) => void,
  ): Promise<Running | undefined> {
    if (this.#subscriptions.isEmpty) {
      throw new TypeError('subscribe first: await consumer.subscribe({ topics: ["orders"] })');
    }
    if (this.#running !== undefined)
      throw new TypeError("the consumer is already running: stop it first");
    const stops = this.#stops;
    await this.#stopping;
    const cluster = await this.#checkTopics().catch((reason: unknown) => {
      if (stops === this.#stops) throw reason;
    });
    if (cluster === undefined || stops !== this.#stops) return undefined;
    if (this.#running !== undefined)
      throw new TypeError("the consumer is already running: stop it first");
    const broken = (reason: Error): void => {
      onBroken?.(reason);
      this.#crashed(reason, onBroken === undefined);
    };
    const session = new GroupSession(
      cluster,
      this.#options,
      this.#subscriptions,
      this.#listeners,
      broken,
    );
    const { autoCommit = true, autoCommitInterval, autoCommitThreshold } = options;
    session.offsets.plan = {
      isAutomatic: autoCommit,
      intervalMs: autoCommitInterval ?? undefined,
      messages: autoCommitThreshold ?? undefined,
    };
    const work = new ConsumerWork({
      clock: cluster.ports.clock,
      supply: session.supply,
      offsets: session.offsets,
      isRunning: () => this.#running?.session === session,
      pause: ({ batches }) => {
        session.pause([batches]);
        return () => session.resume([batches]);
      },
      failed: (reason, failures) => this.#handlerFailed(session, asError(reason), failures),
      ended: (task) => session.ended(task),
    });
    this.#running = { session, work, workers: Promise.resolve() };
    return this.#running;
  }

  /**
   * Connects and fetches metadata. Throws for an unauthorized or invalid topic, but only warns
   * about a missing one.
   */
  async #checkTopics(): Promise<Cluster> {
    const { names } = this.#subscriptions;
    const cluster = await this.#session.open();
    if (names.length === 0) return cluster;
    await new Promise<void>((resolve) => cluster.refresh(names, () => resolve()));
    for (const name of names) {
      const code = permanentTopicError(cluster, name);
      if (code !== undefined) throw refusedTopic(name, code);
      if (cluster.topic(name) !== undefined) continue;
      this.#session.settings.logger.warn(
        `topic ${name} doesn't exist yet; the consumer will wait for it`,
      );
    }
    return cluster;
  }

  /**
   * Resolves when it's time to retry the handler. As in kafkajs, `CRASH` follows the last retry.
   */
  async #handlerFailed(session: GroupSession, error: Error, failures: number): Promise<void> {
    const { groupId, retry } = this.#options;
    const { logger, retry: defaults } = this.#session.settings;
    logger.error(`a handler failed in group ${groupId}: ${error.stack ?? error.message}`);
    session.offsets.commitIfDue(true);
    const attempts = Math.trunc(retry?.retries ?? defaults.retries ?? HANDLER_RETRIES) + 1;
    if (failures % attempts === 0) {
      // `restartOnFailure` may wait for `stop()`, which waits for this function.
      const restarts = await Promise.race([this.#restartsAfter(error), session.closing]);
      if (this.#running?.session !== session) return;
      if (restarts !== true) return this.#crashed(error, false);
      this.#listeners.emit(consumerEvents.CRASH, { error, groupId, restart: true });
    }
    const cluster = await this.#session.open();
    await new Promise<void>((resolve) => cluster.backOff(failures + 1, resolve));
  }

  async #restartsAfter(error: Error): Promise<boolean> {
    const { logger, retry: defaults } = this.#session.settings;
    const restartOnFailure = this.#options.retry?.restartOnFailure ?? defaults.restartOnFailure;
    try {
      return restartOnFailure === undefined || Boolean(await restartOnFailure(error));
    } catch (reason) {
      logger.error(`restartOnFailure failed, so the consumer restarts: ${asError(reason).message}`);
      return true;
    }
  }

  #crashed(error: Error, isThrown: boolean): void {
    const { groupId } = this.#options;
    void this.stop();
    this.#session.settings.logger.error(`the consumer left group ${groupId}: ${error.message}`);
    const hasListener = this.#listeners.emit(consumerEvents.CRASH, {
      error,
      groupId,
      restart: false,
    });
    // Without this, an application with no CRASH listener would keep running and read nothing.
    if (!hasListener && isThrown) void Promise.reject(error);
  }

  #mustRun(called: string): GroupSession {
    const session = this.#running?.session ?? this.#ending;
    if (session !== undefined) return session;
    throw new ClientError("refused", "stopped", `${called} needs a running consumer`);
  }

  #chosen(method: string, topics: readonly PartitionsOfTopic[]): TopicPartition[] {
    checkEntries(`${method}: topics`, topics, pauseRules);
    return this.assignment().filter((each) =>
      topics.some(({ topic, partition, partitions }) => {
        const named = partitions ?? [partition ?? each.partition];
        return topic === each.topic && named.map(Number).includes(each.partition);
      }),
    );
  }
}

/** Partitions to pause or resume. */
export type PartitionsOfTopic = {
  /** Topic name. */
  readonly topic: string;
  /** Partition numbers. Default: all partitions. */
  readonly partitions?: readonly number[];
  /** A single partition, as `assignment()` and `paused()` return them. */
  readonly partition?: number;
};

function asError(reason: unknown): Error {
  return reason instanceof Error ? reason : new Error(String(reason));
}
