// Runs a topology without a broker: records go in, and what comes of them can be read at once. The clock stands still
// until it is moved. The code is the one that an application runs.
//
//   const driver = new TopologyTestDriver(topology);
//   driver.pipe("words", { key: "a", value: "hello hello" });
//   assert.deepEqual(driver.read("counts").map(({ value }) => value), [1, 2]);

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

/** Where nobody says what becomes of a record that fails, the driver throws. */
export type TestDriverOptions = ErrorOptions & {
  readonly applicationId?: string;
  /** What the clock shows at first. */
  readonly wallTimeMs?: number;
  /** Without one each update goes on at once. */
  readonly cacheBytesMax?: number;
  /** Final results of windows are looked for no more often than this; left out: whenever time goes on. */
  readonly emitIntervalMs?: number;
  /** When nothing was piped for so long, time goes on with the clock, and windows close; left out: never. */
  readonly silentAfterMs?: number;
  /** After so many records, and when `commit` is called; left out: after each. */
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
  readonly key?: K | null;
  readonly value: V | null;
  /** Left out: what the clock shows. */
  readonly timestamp?: number;
  readonly headers?: readonly RecordHeader[];
};

export type Serdes<K, V> = { readonly key: Serde<K>; readonly value: Serde<V> };

export class TopologyTestDriver {
  readonly #topology: Topology;
  readonly #scope: PatternScope;
  readonly #state: TaskState;
  readonly #environment: TaskEnvironment;
  #task: Task;
  /** Fills the global tables. */
  readonly #globalTask: Task;
  readonly #queues = new Map<string, RecordQueue>();
  /** What was written and not read, by topic. */
  readonly #written = new Map<string, OutgoingStreamRecord[]>();
  #toFeedBack: OutgoingStreamRecord[] = [];
  readonly #nextOffsets = new Map<string, number>();
  /** Until a function has ended. */
  readonly #waiting: (() => void)[] = [];
  readonly #commitEvery: number;
  readonly #silentAfterMs: number;
  #silence: Silence;
  #uncommittedCount = 0;
  #wallTimeMs: number;
  /** Records that were not processed, for whatever reason. */
  droppedCount = 0;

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

  /** A task for the global tables, or for everything else. */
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

  /** Stops and starts the application: stores keep what is in them, and processors lose what they keep elsewhere. */
  restart(): void {
    const { streamTimeMs, keptTimes } = this.#task;
    this.#task.close();
    this.#task = this.#start(false, { streamTimeMs, keptTimes });
    this.#silence = this.#listen();
  }

  /** Everything that comes of it has been written when this returns. */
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

  /** The same, and waits for functions that take their time. */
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
   * What was written there since it was last read; with the serdes of whoever wrote it, unless others are given. A record
   * that gets its timestamp only when it is sent has `NaN`.
   */
  read<K = unknown, V = unknown>(topic: string, serdes?: Serdes<K, V>): StreamRecord<K, V>[] {
    const written = this.#written.get(topic) ?? [];
    this.#written.delete(topic);
    const { key: keySerde, value: valueSerde } = serdes ?? this.#serdesOf<K, V>(topic);
    return written.map(({ key, value, timestamp, headers }) => ({
      // Who reads a topic with null keys or values says so in its types.
      key: (key === null ? null : keySerde.deserialize(key)) as K,
      value: (value === null ? null : valueSerde.deserialize(value)) as V,
      timestamp,
      headers,
    }));
  }

  /** Topics with something to read, the application's own ones too. */
  get writtenTopics(): string[] {
    return [...this.#written.keys()].sort();
  }

  advanceWallClock(byMs: number): void {
    this.#wallTimeMs += byMs;
    this.#task.punctuateWallTime();
    this.#commit();
    this.#work();
    const streamTimeMs = this.#silence.dueTimeMs;
    if (streamTimeMs !== undefined) this.#passTime(streamTimeMs);
  }

  /** In an application each part of the topology has its own time: what one sends is not late for the next. */
  #passTime(streamTimeMs: number): void {
    for (const { nodes, isGlobal } of this.#topology.subtopologies()) {
      if (isGlobal) continue;
      this.#task.passTime(streamTimeMs, new Set(nodes));
      this.#commit();
      this.#work();
    }
  }

  /** What the processors call this store. */
  store<S>(definition: StoreDefinition<S>): S {
    return this.storeNamed(definition.name) as S;
  }

  /** Of a store that an operator has made for itself. */
  storeNamed(name: string): unknown {
    const stores = new Map([...this.#globalTask.stores, ...this.#task.stores]);
    const store = stores.get(name);
    if (store !== undefined) return store;
    const names = [...stores.keys()].join(", ") || "none";
    throw new RangeError(`the topology has no store named ${name}; it has ${names}`);
  }

  close(): void {
    this.#task.close();
  }

  /** What waits in caches goes on. */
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

  /** What the topology reads itself. */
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
    throw new RangeError(`the topology does not read ${topic}, only ${topics}`);
  }

  #serdesOf<K, V>(topic: string): Serdes<K, V> {
    for (const node of this.#topology.nodes.values()) {
      if (node.kind === "sink" && node.topic === topic) return node as unknown as Serdes<K, V>;
    }
    throw new RangeError(
      `nothing names ${topic} as its topic: say how to read it, as { key, value }`,
    );
  }
}
