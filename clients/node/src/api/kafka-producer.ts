// `kafka.producer()`: sends messages to topics, with or without transactions.
//
//   const producer = kafka.producer();
//   await producer.send({ topic: "orders", messages: [{ key: "ann", value: "3 apples" }] });
//   await producer.disconnect();

import { ClientError } from "../client-error.ts";
import type { ProducerEvents } from "./client-events.ts";
import { producerEvents } from "./client-events.ts";
import type { ClientEvent } from "./event-listeners.ts";
import { EventListeners } from "./event-listeners.ts";
import { checkEntry } from "./given-options.ts";
import type { Cluster } from "../cluster.ts";
import { Producer } from "../producer.ts";
import { TransactionalProducer } from "../transactions/transactional-producer.ts";
import { KafkaTransaction, promised } from "./kafka-transaction.ts";
import { MessageSender } from "./message-sender.ts";
import type { RecordMetadata, TopicMessages } from "./messages-to-send.ts";
import { checkMessages, topicsOf } from "./messages-to-send.ts";
import type { ProducerOptions } from "./producer-options.ts";
import { coreOptionsOf, senderOptionsOf } from "./producer-options.ts";
import type { Session } from "./session.ts";

type Connected = {
  readonly cluster: Cluster;
  readonly sender: MessageSender;
  readonly transactions: TransactionalProducer | undefined;
};

const disconnectRules = {
  timeout: { wanted: "milliseconds", fits: (value: unknown) => !Number.isNaN(Number(value)) },
};

/** Sends messages to topics. Create one with `kafka.producer()`. */
export class KafkaProducer {
  /** Event names for `on`. */
  readonly events = producerEvents;
  readonly #listeners: EventListeners<ProducerEvents>;
  readonly #session: Session;
  readonly #options: ProducerOptions;
  #connected: Connected | undefined;
  /** The pending connection that early `send` calls are waiting for. */
  #opening: Promise<unknown> | undefined;
  #isDisconnected = false;

  /** @internal */
  constructor(session: Session, options: ProducerOptions) {
    this.#session = session;
    this.#options = options;
    this.#listeners = new EventListeners(producerEvents, session.settings.logger);
    session.reported = (request) => {
      const { REQUEST, REQUEST_TIMEOUT } = producerEvents;
      this.#listeners.emit(request.size > 0 ? REQUEST : REQUEST_TIMEOUT, request);
    };
  }

  /**
   * Connects to a broker. Optional, since `send` connects too, but it reveals a wrong address at
   * startup.
   */
  async connect(): Promise<void> {
    this.#isDisconnected = false;
    await this.#open();
    this.#listeners.emit(producerEvents.CONNECT, {});
  }

  /**
   * Waits for pending messages, then closes the connections. `timeout` limits the wait, in
   * milliseconds; messages still pending after that are rejected. Default: no limit.
   */
  async disconnect(options: { readonly timeout?: number } = {}): Promise<void> {
    // When used as a listener, this method receives a signal name or an event.
    if (typeof options === "object") checkEntry("disconnect", options, disconnectRules);
    const { timeout = Infinity } = options;
    this.#isDisconnected = true;
    await this.#within(timeout, this.flush());
    const connected = this.#connected;
    if (connected !== undefined) {
      const { sender, transactions } = connected;
      sender.abandon("stopped", "the producer has been disconnected");
      transactions?.close();
    }
    this.#connected = undefined;
    this.#session.close();
    this.#listeners.emit(producerEvents.DISCONNECT, {});
  }

  /** Calls `disconnect`, for `await using`. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.disconnect();
  }

  /**
   * Sends messages to a topic. Resolves with their partitions and offsets once they're acknowledged
   * as `acks` requires. Rejects with a `ClientError` of kind `refused` if a message was not
   * written, or `unknown` if it may have been.
   */
  send(record: TopicMessages): Promise<RecordMetadata[]> {
    return this.#send("send", record);
  }

  /** Like `send`, for several topics. */
  sendBatch(batch: {
    readonly topicMessages: readonly TopicMessages[];
  }): Promise<RecordMetadata[]> {
    return this.#send("sendBatch", batch);
  }

  /**
   * Sends lingering batches now, and resolves once all messages sent so far have succeeded or
   * failed.
   */
  async flush(): Promise<void> {
    await this.#opening;
    await this.#connected?.sender.flush();
  }

  /**
   * Starts a transaction, which you end with `commit` or `abort`. Requires `transactionalId`. Only
   * one can be open at a time.
   */
  transaction(): Promise<KafkaTransaction>;
  /** Runs `work` in a transaction. Commits if it succeeds; aborts and rethrows if it throws. */
  transaction<T>(work: (transaction: KafkaTransaction) => Promise<T> | T): Promise<T>;
  async transaction<T>(
    work?: (transaction: KafkaTransaction) => Promise<T> | T,
  ): Promise<T | KafkaTransaction> {
    const { sender, transactions, cluster } = await this.#open();
    if (transactions === undefined) {
      throw new TypeError("transactions need kafka.producer({ transactionalId })");
    }
    await promised((done) => transactions.begin(done));
    const transaction = new KafkaTransaction(cluster, transactions, sender, this.#options);
    if (work === undefined) return transaction;
    let result: T;
    try {
      result = await work(transaction);
    } catch (reason) {
      await transaction.abortAfter(reason);
      throw reason;
    }
    if (transaction.isActive()) await transaction.commit();
    return result;
  }

  /** Adds an event listener. Returns a function that removes it. */
  on<Name extends keyof ProducerEvents>(
    name: Name,
    listener: (event: ClientEvent<ProducerEvents, Name>) => void,
  ): () => void {
    return this.#listeners.add(name, listener);
  }

  /**
   * True once a newer producer with the same `transactionalId` has replaced this one, or a
   * transaction has timed out. A fenced producer can't send again.
   */
  get isFenced(): boolean {
    return this.#connected?.transactions?.isFenced ?? false;
  }

  #send(method: "send" | "sendBatch", given: object): Promise<RecordMetadata[]> {
    let topics: readonly TopicMessages[];
    try {
      topics = topicsOf(method, given, this.#options);
      if (this.#options.transactionalId !== undefined) {
        throw new TypeError("a transactional producer can only send within transaction()");
      }
      if (this.#connected !== undefined && !this.#isDisconnected) {
        return this.#connected.sender.send(topics);
      }
      topics.forEach(checkMessages);
    } catch (reason) {
      return Promise.reject(reason as Error);
    }
    // Copy the arrays, because the caller may reuse them.
    const copies = topics.map(({ topic, messages }) => ({ topic, messages: [...messages] }));
    const opened = this.#open();
    const sent = opened.then(({ sender }) => sender.send(copies));
    this.#opening = opened.catch(() => {});
    return sent;
  }

  async #open(): Promise<Connected> {
    if (this.#isDisconnected) {
      const about = "the producer is disconnected: call connect() to use it again";
      throw new ClientError("refused", "stopped", about);
    }
    const cluster = await this.#session.open();
    this.#connected ??= this.#begin(cluster);
    return this.#connected;
  }

  #begin(cluster: Cluster): Connected {
    const options = this.#options;
    const { settings } = this.#session;
    const core = coreOptionsOf(options, settings);
    const { transactionalId, transactionTimeout = 60_000 } = options;
    if (transactionalId === undefined) {
      const sender = new MessageSender(
        cluster,
        new Producer(cluster, core),
        senderOptionsOf(options, settings),
      );
      return { cluster, sender, transactions: undefined };
    }
    const { acks: _acks, idempotent: _idempotent, ...producing } = core;
    const transactions = new TransactionalProducer(cluster, {
      ...producing,
      transactionalId,
      transactionTimeoutMs: transactionTimeout,
    });
    const settled = transactions.settle.bind(transactions);
    const sender = new MessageSender(
      cluster,
      transactions.producer,
      senderOptionsOf(options, settings, settled),
    );
    return { cluster, sender, transactions };
  }

  async #within(timeoutMs: number, ending: Promise<void>): Promise<void> {
    if (timeoutMs === Infinity) return await ending;
    const { clock } = this.#session.settings.ports;
    await new Promise<void>((resolve) => {
      const tooLate = clock.startTimer(timeoutMs, resolve);
      void ending.then(() => {
        clock.stopTimer(tooLate);
        resolve();
      });
    });
  }
}
