// `kafka.consumer()`: the messages of topics, shared with the other members of a group.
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
import { hopelessTopic, refusedTopic } from "./delivery-failure.ts";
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

export type RunOptions = {
  /** Called for one message after the other; one that fails comes again. */
  readonly eachMessage?: (payload: EachMessagePayload) => Promise<void> | void;
  /** Called for what one answer has brought of a partition. */
  readonly eachBatch?: (payload: EachBatchPayload) => Promise<void> | void;
  /** `false`: only what `resolveOffset` was called for counts as worked on. */
  readonly eachBatchAutoResolve?: boolean;
  /** So many partitions are worked on at once; within one, messages stay in order. 1 when left out. */
  readonly partitionsConsumedConcurrently?: number;
  /** `false`: offsets are committed by `commitOffsets`, or in transactions. */
  readonly autoCommit?: boolean;
  /** Commits after so many milliseconds, and after so many messages; both left out: after each batch. */
  readonly autoCommitInterval?: number | null;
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

export type OffsetToStore = PartitionOfTopic & {
  /** Of the next message to be read. */
  readonly offset: OffsetInput;
  readonly metadata?: string | null;
};

/** The default of kafkajs. */
const HANDLER_RETRIES = 5;

type Running = {
  readonly session: GroupSession;
  readonly work: ConsumerWork;
  workers: Promise<unknown>;
};

export class KafkaConsumer implements AsyncIterable<ReceivedMessage> {
  /** Names for `on`. */
  readonly events = consumerEvents;
  readonly #session: Session;
  readonly #options: ConsumerOptions;
  readonly #listeners: EventListeners<ConsumerEvents>;
  readonly #subscriptions = new Subscriptions();
  #running: Running | undefined;
  #stopping: Promise<void> | undefined;
  /** The last messages are being worked on: their handlers may still commit. */
  #ending: GroupSession | undefined;
  /** How often it has been told to stop. */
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

  /** Looks for a broker, so that a wrong address shows at the start. `run` does so, too. */
  async connect(): Promise<void> {
    await this.#session.open();
    this.#listeners.emit(consumerEvents.CONNECT, {});
  }

  /** Stops, and closes the connections. */
  async disconnect(): Promise<void> {
    await this.stop();
    this.#session.close();
    this.#listeners.emit(consumerEvents.DISCONNECT, {});
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.disconnect();
  }

  /** Several calls add up, also while the consumer runs. */
  async subscribe(options: SubscribeOptions): Promise<void> {
    this.#subscriptions.add(options);
    this.#running?.session.core.subscribe(this.#subscriptions.choice);
  }

  /**
   * Reads these partitions, and is no member of the group: others may read them, too. In place of `subscribe`, before
   * `run`.
   */
  assign(partitions: readonly Assignment[]): void {
    checkEntries("assign: partitions", partitions, assignRules);
    if (this.#running !== undefined) throw new TypeError("assign before the consumer runs");
    this.#subscriptions.assign(partitions);
  }

  /**
   * Joins the group, and resolves when the first partitions are there: what is sent from then on arrives; or when the
   * consumer has been stopped before. Rejects with a `ClientError` when the brokers refuse the consumer.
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
   * One message after the other. Each counts as worked on when the next one is asked for; leaving the loop stops the
   * consumer. Throws what ends the consumer.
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

  /** The message that is being worked on is the last one. Commits, if that is wanted, and leaves the group. */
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

  assignment(): PartitionOfTopic[] {
    return this.#running?.session.core.assignment() ?? [];
  }

  /** No more of these topics, or of these partitions of them, until they are resumed. */
  pause(topics: readonly PartitionsOfTopic[]): void {
    this.#mustRun("pause").pause(this.#chosen("pause", topics));
  }

  resume(topics: readonly PartitionsOfTopic[]): void {
    this.#mustRun("resume").resume(this.#chosen("resume", topics));
  }

  paused(): PartitionOfTopic[] {
    return this.#running?.session.core.paused() ?? [];
  }

  /** The next message of the partition is the one with this offset. Throws when the partition is another member's. */
  seek(to: PartitionOfTopic & { readonly offset: OffsetInput }): void {
    checkEntry("seek", to, offsetRules);
    const { topic, offset } = to;
    const partition = Number(to.partition);
    if (this.#mustRun("seek").seek({ topic, partition }, offsetOf(offset))) return;
    throw new ClientError(
      "refused",
      "NOT_ASSIGNED",
      `${topic}-${partition} is not this consumer's: seek in onPartitionsAssigned, or after run()`,
    );
  }

  /** Stores how far the group has read; left out: as far as this consumer has worked. */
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

  /** Gives what ends the listening. */
  on<Name extends ConsumerEventName>(
    name: Name,
    listener: (event: ConsumerEvent<Name>) => void,
  ): () => void {
    return this.#listeners.add(name, listener);
  }

  /** @internal For `sendOffsets` of a transaction. */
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

  /** @internal After a transaction of which nobody knows whether it was committed. */
  async returnToCommitted(partitions: readonly TopicPartition[]): Promise<void> {
    await this.#running?.session.returnToCommitted(partitions);
  }

  // ------------------------------------------------------------ a time in the group

  /** Undefined: it has been stopped meanwhile. */
  async #begin(
    options: RunOptions,
    heardBroken?: (reason: Error) => void,
  ): Promise<Running | undefined> {
    if (this.#subscriptions.isEmpty) {
      throw new TypeError('subscribe first: await consumer.subscribe({ topics: ["orders"] })');
    }
    if (this.#running !== undefined)
      throw new TypeError("the consumer runs already: stop it first");
    const stops = this.#stops;
    await this.#stopping;
    const cluster = await this.#lookAround().catch((reason: unknown) => {
      if (stops === this.#stops) throw reason;
    });
    if (cluster === undefined || stops !== this.#stops) return undefined;
    if (this.#running !== undefined)
      throw new TypeError("the consumer runs already: stop it first");
    const broken = (reason: Error): void => {
      heardBroken?.(reason);
      this.#crashed(reason, heardBroken === undefined);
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

  /** Throws for a topic that may not be read; one that is not there yet is waited for. */
  async #lookAround(): Promise<Cluster> {
    const { names } = this.#subscriptions;
    const cluster = await this.#session.open();
    if (names.length === 0) return cluster;
    await new Promise<void>((resolve) => cluster.refresh(names, () => resolve()));
    for (const name of names) {
      const code = hopelessTopic(cluster, name);
      if (code !== undefined) throw refusedTopic(name, code);
      if (cluster.topic(name) !== undefined) continue;
      this.#session.settings.logger.warn(
        `there is no topic ${name} yet: the consumer waits for it`,
      );
    }
    return cluster;
  }

  /** Resolves when the handler is to be called again. As in kafkajs, a crash comes after the last retry. */
  async #handlerFailed(session: GroupSession, error: Error, failures: number): Promise<void> {
    const { groupId, retry } = this.#options;
    const { logger, retry: defaults } = this.#session.settings;
    logger.error(`a handler of the group ${groupId} failed: ${error.stack ?? error.message}`);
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
    this.#session.settings.logger.error(
      `the consumer has left the group ${groupId}: ${error.message}`,
    );
    const isHeard = this.#listeners.emit(consumerEvents.CRASH, { error, groupId, restart: false });
    // Without this, a program that has no CRASH listener would run on and read nothing.
    if (!isHeard && isThrown) void Promise.reject(error);
  }

  #mustRun(called: string): GroupSession {
    const session = this.#running?.session ?? this.#ending;
    if (session !== undefined) return session;
    throw new ClientError("refused", "stopped", `${called} needs a consumer that runs`);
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

export type PartitionsOfTopic = {
  readonly topic: string;
  /** Default: all partitions. */
  readonly partitions?: readonly number[];
  /** A single partition, as `assignment()` and `paused()` return them. */
  readonly partition?: number;
};

function asError(reason: unknown): Error {
  return reason instanceof Error ? reason : new Error(String(reason));
}
