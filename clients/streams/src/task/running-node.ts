// A topology node running in a task. It passes records to its processor, serves as the processor's
// context, and forwards the results. The processor for sinks is here too.

import { aNumberFrom, checkEntry, oneOf } from "../../../node/src/api/given-options.ts";
import type {
  CallRequest,
  OperatorContext,
  Processor,
  PunctuationTime,
  Punctuator,
  RecordPlace,
  Schedule,
  StreamRecord,
  Updates,
  TimeListener,
} from "../processor.ts";
import type { StoreDefinition } from "../state/store-definition.ts";
import type { RepartitionTopic, SinkNode } from "../topology/nodes.ts";
import type { Failure, TaskEnvironment } from "./environment.ts";

/** The task that a node runs in. */
export interface NodeHost {
  readonly environment: TaskEnvironment;
  readonly place: RecordPlace | undefined;
  readonly streamTimeMs: number;
  /** Returns to drop the record, or throws to stop the application. */
  failed(kind: Failure["kind"], reason: unknown, operator: string): void;
  updatesFrom<K, V>(
    node: RunningNode,
    isCached: boolean,
    store: StoreDefinition | undefined,
  ): Updates<K, V>;
  updatesOf<K, V>(store: StoreDefinition): Updates<K, V> | undefined;
  call(node: RunningNode, request: CallRequest): void;
  keepTime(name: string, timeOf: () => number | undefined): number | undefined;
  waitForTime(operator: string, listener: TimeListener): void;
  sendDeadLetter(reason: Error, operator: string): void;
  /** Resolves a store's name, which may be a legacy name. */
  storeNameOf(name: string): string;
  globalStore(name: string): unknown;
  schedule(
    time: PunctuationTime,
    startMs: number | undefined,
    everyMs: number,
    call: Punctuator,
  ): () => void;
}

const scheduleRules = {
  everyMs: aNumberFrom(0),
  time: oneOf("stream", "wall-clock"),
  startMs: aNumberFrom(0),
};

export class RunningNode implements OperatorContext {
  readonly name: string;
  readonly #host: NodeHost;
  readonly #processor: Processor;
  readonly #stores: ReadonlyMap<string, unknown>;
  readonly #failureKind: Failure["kind"];
  readonly #children: RunningNode[] = [];
  /** Fast path for the usual case of a single child. */
  #only: RunningNode | undefined;

  constructor(
    name: string,
    host: NodeHost,
    processor: Processor,
    stores: ReadonlyMap<string, unknown>,
    failureKind: Failure["kind"] = "processing",
  ) {
    this.name = name;
    this.#host = host;
    this.#processor = processor;
    this.#stores = stores;
    this.#failureKind = failureKind;
  }

  follow(child: RunningNode): void {
    this.#children.push(child);
    this.#only = this.#children.length === 1 ? child : undefined;
  }

  init(): void {
    this.#processor.init?.(this);
  }

  close(): void {
    this.#processor.close?.();
  }

  receive(record: StreamRecord): void {
    try {
      this.#processor.process(record);
    } catch (reason) {
      this.#host.failed(this.#failureKind, reason, this.name);
    }
  }

  // ------------------------------------------------------------ processor context

  forward(record: StreamRecord, child?: string): void {
    if (child !== undefined) return this.#childNamed(child).receive(record);
    if (this.#only !== undefined) return this.#only.receive(record);
    for (const each of this.#children) each.receive(record);
  }

  #childNamed(name: string): RunningNode {
    const child = this.#children.find((each) => each.name === name);
    if (child !== undefined) return child;
    const names = this.#children.map((each) => each.name).join(", ") || "nothing";
    throw new RangeError(`${this.name} forwards to ${name}, but is followed by ${names}`);
  }

  store<S>(definition: StoreDefinition<S>): S {
    const name = this.#host.storeNameOf(definition.name);
    const store = this.#stores.get(name) ?? this.#host.globalStore(name);
    if (store === undefined) {
      throw new RangeError(
        `${this.name} isn't connected to the store ${definition.name}; add it to the processor's stores`,
      );
    }
    // Safe: this definition's `open` created the store.
    return store as S;
  }

  updates<K, V>(isCached: boolean, store?: StoreDefinition): Updates<K, V> {
    return this.#host.updatesFrom(this, isCached, store);
  }

  updatesOf<K, V>(store: StoreDefinition): Updates<K, V> | undefined {
    return this.#host.updatesOf(store);
  }

  schedule(when: Schedule, punctuator: Punctuator): () => void {
    checkEntry("schedule", when, scheduleRules);
    const { everyMs, time, startMs } = when;
    return this.#host.schedule(time, startMs, everyMs, this.#guarded(punctuator));
  }

  waitForTime({ dueMs, pass }: TimeListener): void {
    this.#host.waitForTime(this.name, { dueMs, pass: this.#guarded(pass) });
  }

  #guarded(call: Punctuator): Punctuator {
    return (timestampMs) => {
      try {
        call(timestampMs);
      } catch (reason) {
        this.#host.failed("punctuation", reason, this.name);
      }
    };
  }

  call(request: CallRequest): void {
    this.#host.call(this, request);
  }

  keepTime(name: string, timeOf: () => number | undefined): number | undefined {
    return this.#host.keepTime(this.#host.storeNameOf(name), timeOf);
  }

  get emitIntervalMs(): number {
    return this.#host.environment.emitIntervalMs ?? 0;
  }

  drop(reason: string): void {
    this.#host.environment.dropped(reason, this.name, this.place);
  }

  sendDeadLetter(reason: Error): void {
    this.#host.sendDeadLetter(reason, this.name);
  }

  commit(): void {
    this.#host.environment.commitWanted();
  }

  get applicationId(): string {
    return this.#host.environment.applicationId;
  }

  get taskId(): string {
    return this.#host.environment.taskId;
  }

  get place(): RecordPlace | undefined {
    return this.#host.place;
  }

  get streamTimeMs(): number {
    return this.#host.streamTimeMs;
  }

  get wallTimeMs(): number {
    return this.#host.environment.wallTimeMs();
  }
}

/** Serializes records and sends them to their topics. */
export class SinkProcessor implements Processor {
  readonly #node: SinkNode;
  readonly #environment: TaskEnvironment;
  /** Full topic name, or undefined if it's chosen per record. */
  readonly #topic: string | undefined;

  constructor(
    node: SinkNode,
    ownTopics: ReadonlyMap<string, RepartitionTopic>,
    environment: TaskEnvironment,
  ) {
    this.#node = node;
    this.#environment = environment;
    const { topic } = node;
    if (typeof topic !== "string") return;
    this.#topic = ownTopics.has(topic) ? `${environment.applicationId}-${topic}` : topic;
  }

  process(record: StreamRecord): void {
    const { key: keySerde, value: valueSerde, partitionOf, topic: topicOf } = this.#node;
    const { collector } = this.#environment;
    const topic = this.#topic ?? (typeof topicOf === "string" ? topicOf : topicOf(record));
    const { key, value, timestamp, headers } = record;
    const bytes = key === null ? null : keySerde.serialize(key);
    const partitionBytes = key === null ? undefined : keySerde.partitionBytes?.(key);
    const outgoing = {
      topic,
      key: bytes,
      value: value === null ? null : valueSerde.serialize(value),
      timestamp,
      headers,
      ...(partitionBytes && { partitionBytes }),
    };
    const partitions = partitionOf?.(record, topic, collector.partitionCount(topic));
    if (partitions === undefined) return collector.send(outgoing);
    for (const partition of typeof partitions === "number" ? [partitions] : partitions) {
      collector.send({ ...outgoing, partition });
    }
  }
}
