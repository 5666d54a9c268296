// The test driver. It runs the same task code as an application, on in-memory queues.

import { cacheBudgets } from "../state/cache-budget.ts";
import type { Rule } from "../../../node/src/api/given-options.ts";
import {
  aNumberFrom,
  anObject,
  anything,
  aText,
  checkGiven,
} from "../../../node/src/api/given-options.ts";
import type { RecordHeader, StreamRecord } from "../processor.ts";
import type { Serde } from "../serdes.ts";
import type { ChangelogRecord, StoreDefinition } from "../state/store-definition.ts";
import { MemoryBackend } from "../state/backend.ts";
import { TaskState } from "../state/task-state.ts";
import type { RecordQueue } from "../task/record-queue.ts";
import type { OutgoingStreamRecord, TaskEnvironment } from "../task/environment.ts";
import type { ErrorOptions } from "../task/error-policy.ts";
import { aVerdict, errorPolicy } from "../task/error-policy.ts";
import { Silence, Task } from "../task/task.ts";
import type { PatternScope } from "../topology/patterns.ts";
import { patternsOf, sourcesMatching } from "../topology/patterns.ts";
import type { Topology } from "../topology/topology.ts";
import { checkTopology } from "../topology/topology.ts";

/**
 * Options of `TopologyTestDriver`. Without `onFailure`, a failing record makes the driver throw.
 */
export type TestDriverOptions = ErrorOptions & {
  /** Prefix of the internal topics. Default: `"test"`. */
  readonly applicationId?: string;
  /** Initial wall-clock time in milliseconds. Default: 0. */
  readonly wallTimeMs?: number;
  /**
   * Size of the cache of table updates in bytes. Default: 0, which forwards every update
   * immediately.
   */
  readonly cacheBytesMax?: number;
  /**
   * Minimum wall-clock time in milliseconds between checks for final window results. Default: 0.
   */
  readonly emitIntervalMs?: number;
  /**
   * Time in milliseconds without input after which stream time follows the wall clock. Default:
   * never.
   */
  readonly silentAfterMs?: number;
  /** Number of records between automatic commits. Default: 1. */
  readonly commitEvery?: number;
};

const rules: Readonly<Record<keyof TestDriverOptions, Rule>> = {
  applicationId: aText,
  wallTimeMs: aNumberFrom(0),
  cacheBytesMax: aNumberFrom(0),
  emitIntervalMs: aNumberFrom(0),
  silentAfterMs: aNumberFrom(0),
  commitEvery: aNumberFrom(1),
  onFailure: aVerdict("continue", "fail"),
  deadLetterTopic: aText,
};

const recordRules: Readonly<Record<keyof PipedRecord, Rule>> = {
  key: anything,
  value: anything,
  timestamp: {
    wanted: "a number of milliseconds since 1970",
    fits: (value) => typeof value === "number",
  },
  headers: anObject,
};

export type PipedRecord<K = unknown, V = unknown> = {
  /** Record key. Default: `null`. */
  readonly key?: K | null;
  /** Record value. `null` deletes the row in a table. */
  readonly value: V | null;
  /** Timestamp in milliseconds since 1970. Default: the driver's wall-clock time. */
  readonly timestamp?: number;
  /** Record headers. Default: none. */
  readonly headers?: readonly RecordHeader[];
};

export type Serdes<K, V> = { readonly key: Serde<K>; readonly value: Serde<V> };

/**
 * Runs a topology synchronously, without a broker. Its wall clock moves only when you advance it.
 *
 *     const driver = new TopologyTestDriver(topology);
 *     driver.pipe("words", { key: "a", value: "hello hello" });
 *     assert.deepEqual(driver.read("counts").map(({ value }) => value), [1, 2]);
 */
export class TopologyTestDriver {
  readonly #topology: Topology;
  readonly #scope: PatternScope;
  readonly #state: TaskState;
  readonly #environment: TaskEnvironment;
  #task: Task;
  /** Fills the global tables. */
  readonly #globalTask: Task;
  readonly #queues = new Map<string, RecordQueue>();
  /** Unread output, by topic. */
  readonly #written = new Map<string, OutgoingStreamRecord[]>();
  #toFeedBack: OutgoingStreamRecord[] = [];
  readonly #nextOffsets = new Map<string, number>();
  /** Callbacks that wait for an async call to finish. */
  readonly #waiting: (() => void)[] = [];
  readonly #commitEvery: number;
  readonly #silentAfterMs: number;
  #silence: Silence;
  #uncommittedCount = 0;
  #wallTimeMs: number;
  /** Number of dropped records, such as late ones or those without a key. */
  droppedCount = 0;

  /** Starts the topology. Throws if an option is invalid. */
  constructor(topology: Topology, options: TestDriverOptions = {}) {
    checkTopology(topology);
    checkGiven("new TopologyTestDriver()", options, rules);
    const { applicationId = "test", wallTimeMs = 0, cacheBytesMax = 0 } = options;
    const { emitIntervalMs = 0 } = options;
    const cache = cacheBudgets(cacheBytesMax);
    this.#topology = topology;
    this.#scope = { applicationId, deadLetterTopic: options.deadLetterTopic };
    this.#wallTimeMs = wallTimeMs;
    this.#commitEvery = options.commitEvery ?? 1;
    this.#silentAfterMs = options.silentAfterMs ?? Infinity;
    this.#state = new TaskState({
      stores: [...topology.stores.values()],
      backend: new MemoryBackend(),
      changed: (store, record) => this.#changed(store, record),
      cache,
    });
    this.#environment = {
      applicationId,
      taskId: "0_0",
      collector: { send: (record) => this.#take(record), partitionCount: () => 1 },
      wallTimeMs: () => this.#wallTimeMs,
      rowsOf: (store) => this.#state.rowsOf(store),
      cache,
      emitIntervalMs,
      ...errorPolicy(options, (record) => this.#take(record)),
      callEnded: () => {
        for (const wake of this.#waiting.splice(0)) wake();
      },
      dropped: () => (this.droppedCount += 1),
      commitWanted: () => {},
    };
    this.#globalTask = this.#start(true, { cache: undefined });
    this.#task = this.#start(false);
    this.#silence = this.#listen();
  }

  /** Creates the task for the global tables, or the one for everything else. */
  #start(isGlobal: boolean, more: Partial<TaskEnvironment> = {}): Task {
    const topology = this.#topology;
    const globals = topology.subtopologies().filter((part) => part.isGlobal);
    const globalNodes = new Set(globals.flatMap((part) => part.nodes));
    const nodes = [...topology.nodes.keys()].filter((name) => globalNodes.has(name) === isGlobal);
    const globalStores = isGlobal ? undefined : this.#globalTask.stores;
    const own = globalStores === undefined ? more : { ...more, globalStores };
    const task = new Task(topology, nodes, { ...this.#environment, ...own });
    for (const name of nodes) {
      const node = topology.nodes.get(name)!;
      if (node.kind !== "source") continue;
      const matched = [...this.#queues].filter(([, queue]) => queue.node === node);
      for (const topic of node.pattern === undefined
        ? node.topics
        : matched.map(([each]) => each)) {
        const queue = task.addPartition(topic, 0, node);
        queue.resume(this.#queues.get(topic)?.timeMs ?? -1);
        this.#queues.set(topic, queue);
      }
    }
    return task;
  }

  #listen(): Silence {
    return new Silence(this.#task, this.#silentAfterMs, () => this.#wallTimeMs);
  }

  /** Simulates a restart. Stores keep their rows, and processors lose any other state. */
  restart(): void {
    const { streamTimeMs, keptTimes } = this.#task;
    this.#task.close();
    this.#task = this.#start(false, { streamTimeMs, keptTimes });
    this.#silence = this.#listen();
  }

  /**
   * Sends a record to an input topic and processes it. The results are readable when this returns.
   */
  pipe(topic: string, record: PipedRecord): void {
    const { node } = this.#queueOf(topic);
    checkGiven(`pipe("${topic}", record)`, record, recordRules);
    const { key = null, value, timestamp = this.#wallTimeMs, headers = [] } = record;
    this.#add(topic, {
      topic,
      key: key === null ? null : node.key.serialize(key),
      value: value === null ? null : node.value.serialize(value),
      timestamp,
      headers,
    });
    this.#work();
    this.#silence.end();
  }

  /** Like `pipe`, and also waits for `mapAsync` and `forEachAsync` calls. */
  async pipeAsync(topic: string, record: PipedRecord): Promise<void> {
    this.pipe(topic, record);
    while (this.#task.callsInFlight > 0) {
      if (!this.#task.finishCalls()) {
        await new Promise<void>((wake) => this.#waiting.push(wake));
        continue;
      }
      this.#commit();
      this.#work();
    }
  }

  /**
   * Returns the records written to a topic since the last `read`. Uses the sink's serdes unless you
   * pass others. Records that get their timestamp only when sent have `NaN`.
   */
  read<K = unknown, V = unknown>(topic: string, serdes?: Serdes<K, V>): StreamRecord<K, V>[] {
    const written = this.#written.get(topic) ?? [];
    this.#written.delete(topic);
    const { key: keySerde, value: valueSerde } = serdes ?? this.#serdesOf<K, V>(topic);
    return written.map(({ key, value, timestamp, headers }) => ({
      // Callers that expect null keys or values include null in K or V.
      key: (key === null ? null : keySerde.deserialize(key)) as K,
      value: (value === null ? null : valueSerde.deserialize(value)) as V,
      timestamp,
      headers,
    }));
  }

  /** Topics with unread records, including internal topics. */
  get writtenTopics(): string[] {
    return [...this.#written.keys()].sort();
  }

  /**
   * Advances the wall clock by `byMs` milliseconds, runs the punctuators that are due, and commits.
   */
  advanceWallClock(byMs: number): void {
    this.#wallTimeMs += byMs;
    this.#task.punctuateWallTime();
    this.#commit();
    this.#work();
    const streamTimeMs = this.#silence.dueTimeMs;
    if (streamTimeMs !== undefined) this.#passTime(streamTimeMs);
  }

  /**
   * Advances one subtopology at a time, as in an application, so that one's output isn't late for
   * the next.
   */
  #passTime(streamTimeMs: number): void {
    for (const { nodes, isGlobal } of this.#topology.subtopologies()) {
      if (isGlobal) continue;
      this.#task.passTime(streamTimeMs, new Set(nodes));
      this.#commit();
      this.#work();
    }
  }

  /** Returns the store that processors see for this definition. */
  store<S>(definition: StoreDefinition<S>): S {
    return this.storeNamed(definition.name) as S;
  }

  /** Returns a store by name, such as the one behind `count({ store: "words" })`. */
  storeNamed(name: string): unknown {
    const stores = new Map([...this.#globalTask.stores, ...this.#task.stores]);
    const store = stores.get(name);
    if (store !== undefined) return store;
    const names = [...stores.keys()].join(", ") || "none";
    throw new RangeError(`the topology has no store named ${name}; it has ${names}`);
  }

  /** Closes the processors, except those of global stores. */
  close(): void {
    this.#task.close();
  }

  /** Commits, which flushes the caches. */
  commit(): void {
    do {
      this.#commit();
      this.#work();
    } while (this.#uncommittedCount > 0);
  }

  #work(): void {
    while (this.#globalTask.processNext() || this.#task.processNext()) {
      this.#task.punctuateStreamTime();
      this.#uncommittedCount += 1;
      if (this.#uncommittedCount >= this.#commitEvery) this.#commit();
      else this.#feedBack();
    }
  }

  #commit(): void {
    this.#uncommittedCount = 0;
    this.#task.flush();
    this.#state.flush();
    this.#state.commit(new Map());
    this.#feedBack();
  }

  #changed(store: string, record: ChangelogRecord): void {
    const changelog = this.#topology.stores.get(store)?.changelog;
    if (changelog === undefined) return;
    const topic = `${this.#scope.applicationId}-${store}-changelog`;
    const { headers = [], isStampedWhenSent } = changelog;
    const timestamp = isStampedWhenSent === true ? NaN : record.timestamp;
    this.#take({ topic, ...record, timestamp, headers });
  }

  #take(record: OutgoingStreamRecord): void {
    const written = this.#written.get(record.topic);
    if (written === undefined) this.#written.set(record.topic, [record]);
    else written.push(record);
    this.#toFeedBack.push(record);
  }

  /** Delivers output to the topics that the topology itself reads. */
  #feedBack(): void {
    const records = this.#toFeedBack;
    this.#toFeedBack = [];
    const prefix = `${this.#scope.applicationId}-`;
    for (const record of records) {
      const own = record.topic.startsWith(prefix) ? record.topic.slice(prefix.length) : "";
      const topic = this.#topology.repartitionTopics.has(own) ? own : record.topic;
      if (this.#findQueue(topic) !== undefined) this.#add(topic, record);
    }
  }

  #add(topic: string, { key, value, timestamp, headers }: OutgoingStreamRecord): void {
    const offset = this.#nextOffsets.get(topic) ?? 0;
    this.#nextOffsets.set(topic, offset + 1);
    this.#queueOf(topic).add([{ offset, key, value, timestamp, headers }]);
  }

  /** A topic that matches a pattern gets its queue with its first record. */
  #findQueue(topic: string): RecordQueue | undefined {
    if (!this.#queues.has(topic)) {
      const [source] = sourcesMatching(this.#topology, topic, this.#scope);
      if (source !== undefined) this.#queues.set(topic, this.#task.addPartition(topic, 0, source));
    }
    return this.#queues.get(topic);
  }

  #queueOf(topic: string): RecordQueue {
    const queue = this.#findQueue(topic);
    if (queue !== undefined) return queue;
    const topics = [...this.#queues.keys(), ...patternsOf(this.#topology)].join(", ");
    throw new RangeError(`the topology doesn't read ${topic}; it reads ${topics}`);
  }

  #serdesOf<K, V>(topic: string): Serdes<K, V> {
    for (const node of this.#topology.nodes.values()) {
      if (node.kind === "sink" && node.topic === topic) return node as unknown as Serdes<K, V>;
    }
    throw new RangeError(`no sink names the topic ${topic}; pass { key, value } serdes to read it`);
  }
}
