// `kafka.producer()`: messages to topics, one by one or together in transactions.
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

export class KafkaProducer {
  /** Names for `on`. */
  readonly events = producerEvents;
  readonly #listeners: EventListeners<ProducerEvents>;
  readonly #session: Session;
  readonly #options: ProducerOptions;
  #connected: Connected | undefined;
  /** Messages wait for it that were sent before there was a connection. */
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

  /** Looks for a broker, so that a wrong address shows at the start. The first `send` does so, too. */
  async connect(): Promise<void> {
    this.#isDisconnected = false;
    await this.#open();
    this.#listeners.emit(producerEvents.CONNECT, {});
  }

  /**
   * Waits for what has been sent, and closes the connections. With `timeout`: for so many milliseconds; what has no
   * answer by then is refused.
   */
  async disconnect(options: { readonly timeout?: number } = {}): Promise<void> {
    // As a listener it is passed a signal's name or an event.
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

  async [Symbol.asyncDispose](): Promise<void> {
    await this.disconnect();
  }

  /**
   * Resolves when all messages are where `acks` wants them, and tells where. Rejects with a `ClientError`: of the kind
   * `refused` when one was not taken, of the kind `unknown` when nobody can tell.
   */
  send(record: TopicMessages): Promise<RecordMetadata[]> {
    return this.#send("send", record);
  }

  /** The same for several topics. */
  sendBatch(batch: {
    readonly topicMessages: readonly TopicMessages[];
  }): Promise<RecordMetadata[]> {
    return this.#send("sendBatch", batch);
  }

  /** Sends at once what waits for more to join it, and resolves when everything sent so far is settled, well or not. */
  async flush(): Promise<void> {
    await this.#opening;
    await this.#connected?.sender.flush();
  }

  /** Begins a transaction, to be ended by its `commit` or `abort`. One at a time. */
  transaction(): Promise<KafkaTransaction>;
  /** Commits when `work` has ended well, and aborts when it throws, which is thrown on. */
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

  /** Gives what ends the listening. */
  on<Name extends keyof ProducerEvents>(
    name: Name,
    listener: (event: ClientEvent<ProducerEvents, Name>) => void,
  ): () => void {
    return this.#listeners.add(name, listener);
  }

  /** A producer of the same transactional id has begun later: this one can do nothing any more. */
  get isFenced(): boolean {
    return this.#connected?.transactions?.isFenced ?? false;
  }

  #send(method: "send" | "sendBatch", given: object): Promise<RecordMetadata[]> {
    let topics: readonly TopicMessages[];
    try {
      topics = topicsOf(method, given, this.#options);
      if (this.#options.transactionalId !== undefined) {
        throw new TypeError("a transactional producer sends within transaction()");
      }
      if (this.#connected !== undefined && !this.#isDisconnected) {
        return this.#connected.sender.send(topics);
      }
      topics.forEach(checkMessages);
    } catch (reason) {
      return Promise.reject(reason as Error);
    }
    // The caller may use its arrays again.
    const copies = topics.map(({ topic, messages }) => ({ topic, messages: [...messages] }));
    const opened = this.#open();
    const sent = opened.then(({ sender }) => sender.send(copies));
    this.#opening = opened.catch(() => {});
    return sent;
  }

  async #open(): Promise<Connected> {
    if (this.#isDisconnected) {
      const about = "the producer is disconnected: connect() makes it work again";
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
