// A task runs one subtopology for one partition number. It takes records from its queues in
// timestamp order, passes each through the operators, and runs their timers. It does no I/O, so
// applications, the test driver and the simulator all run the same code.

import { MinHeap } from "../../../../protocol/src/base/heap.ts";
import type {
  CallRequest,
  Change,
  PunctuationTime,
  Punctuator,
  RecordPlace,
  StreamRecord,
  TimeListener,
  Updates,
} from "../processor.ts";
import type { StoreDefinition } from "../state/store-definition.ts";
import { StreamsError } from "../streams-error.ts";
import type { SourceNode } from "../topology/nodes.ts";
import type { Topology } from "../topology/topology.ts";
import { AsyncCalls } from "./async-calls.ts";
import { RecordCache } from "./record-cache.ts";
import { RecordQueue } from "./record-queue.ts";
import type { NodeHost } from "./running-node.ts";
import { RunningNode, SinkProcessor } from "./running-node.ts";
import type { Failure, SourceRecord, TaskEnvironment } from "./environment.ts";

const SKIP_HINT =
  '. To skip such records, set onFailure: "continue"; to keep them, set deadLetterTopic too';

export class Task implements NodeHost {
  readonly environment: TaskEnvironment;
  /** Open stores, by name. */
  readonly stores = new Map<string, unknown>();
  /** Highest timestamp processed. */
  streamTimeMs: number;
  /** Sum of how far records were behind stream time. */
  latenessMs = 0;
  place: RecordPlace | undefined;
  readonly #topology: Topology;
  readonly #nodes = new Map<string, RunningNode>();
  readonly #queues = new Map<string, RecordQueue>();
  readonly #caches: { flush(): void; clear(): void }[] = [];
  readonly #cachesByStore = new Map<string, unknown>();
  readonly #calls = new Map<RunningNode, AsyncCalls>();
  readonly #byStreamTime = new Punctuations();
  readonly #byWallTime = new Punctuations();
  readonly #keptTimes = new Map<string, () => number | undefined>();
  readonly #timeListeners = new TimeListeners();
  #source: SourceRecord | undefined;

  /** `nodes` are the names of the subtopology's nodes. */
  constructor(topology: Topology, nodes: readonly string[], environment: TaskEnvironment) {
    this.#topology = topology;
    this.environment = environment;
    this.streamTimeMs = environment.streamTimeMs ?? -1;
    for (const name of nodes) this.#addNode(name);
    for (const node of this.#nodes.values()) node.init();
  }

  #addNode(name: string): void {
    const definition = this.#topology.nodes.get(name)!;
    const stores = new Map<string, unknown>();
    if (definition.kind === "processor") {
      for (const store of definition.stores) stores.set(store, this.#openStore(store));
    }
    const processor =
      definition.kind === "processor"
        ? definition.create()
        : definition.kind === "sink"
          ? new SinkProcessor(definition, this.#topology.repartitionTopics, this.environment)
          : passOn();
    const kind = definition.kind === "sink" ? "production" : "processing";
    const node = new RunningNode(name, this, processor, stores, kind);
    this.#nodes.set(name, node);
    if (definition.kind === "source") return;
    for (const parent of definition.parents) this.#nodes.get(parent)!.follow(node);
  }

  #openStore(name: string): unknown {
    if (!this.stores.has(name)) {
      const definition = this.#topology.stores.get(name)!;
      const rows = this.environment.rowsOf(definition);
      this.stores.set(name, definition.open({ rows, streamTimeMs: () => this.streamTimeMs }));
    }
    return this.stores.get(name);
  }

  // ------------------------------------------------------------ records

  /** `topic` is the name in the topology, without the application id. */
  addPartition(topic: string, partition: number, node = this.#sourceOf(topic)): RecordQueue {
    const queue = new RecordQueue(topic, partition, node, {
      failed: (reason, place, source) => {
        this.place = place;
        this.#source = source;
        try {
          this.failed("deserialization", reason, node.name);
        } finally {
          // Reset, so that a later failure, such as in a punctuator, isn't blamed on this record.
          this.place = undefined;
          this.#source = undefined;
        }
      },
      dropped: (reason, place) => this.environment.dropped(reason, node.name, place),
    });
    this.#queues.set(`${topic}-${partition}`, queue);
    return queue;
  }

  #sourceOf(topic: string): SourceNode {
    for (const name of this.#nodes.keys()) {
      const node = this.#topology.nodes.get(name)!;
      if (node.kind === "source" && node.topics.includes(topic)) return node;
    }
    throw new RangeError(`no operator of the task ${this.environment.taskId} reads ${topic}`);
  }

  get queues(): Iterable<RecordQueue> {
    return this.#queues.values();
  }

  get hasRecords(): boolean {
    for (const queue of this.#queues.values()) if (queue.size > 0) return true;
    return false;
  }

  /** Processes the queue head with the lowest timestamp. Returns false if all queues are empty. */
  processNext(): boolean {
    let next: RecordQueue | undefined;
    let leastMs = Infinity;
    for (const queue of this.#queues.values()) {
      const timestamp = queue.head?.record.timestamp ?? Infinity;
      if (timestamp >= leastMs) continue;
      next = queue;
      leastMs = timestamp;
    }
    const head = next?.take();
    if (next === undefined || head === undefined) return false;
    const { topic, partition, node } = next;
    this.place = { topic, partition, offset: head.source.offset };
    this.#source = head.source;
    const { timestamp } = head.record;
    if (timestamp >= this.streamTimeMs) this.streamTimeMs = timestamp;
    else this.latenessMs += this.streamTimeMs - timestamp;
    this.#nodes.get(node.name)!.receive(head.record);
    this.place = undefined;
    this.#source = undefined;
    return true;
  }

  // ------------------------------------------------------------ time

  schedule(
    time: PunctuationTime,
    startMs: number | undefined,
    everyMs: number,
    call: Punctuator,
  ): () => void {
    if (time === "stream") return this.#byStreamTime.add(startMs ?? 0, everyMs, call);
    const firstMs = startMs ?? this.environment.wallTimeMs() + everyMs;
    return this.#byWallTime.add(firstMs, everyMs, call);
  }

  punctuateStreamTime(): boolean {
    return this.streamTimeMs >= 0 && this.#byStreamTime.run(this.streamTimeMs);
  }

  punctuateWallTime(): boolean {
    return this.#byWallTime.run(this.environment.wallTimeMs());
  }

  /** Time of the next wall-clock punctuation, or Infinity. */
  get nextWallTimeMs(): number {
    return this.#byWallTime.nextMs;
  }

  waitForTime(operator: string, listener: TimeListener): void {
    this.#timeListeners.add(operator, listener);
  }

  /** Stream time at which the next result or punctuation is due, or Infinity. */
  get dueMs(): number {
    return Math.min(this.#timeListeners.dueMs, this.#byStreamTime.nextMs);
  }

  /** Advances stream time without a record, for all operators or only the given ones. */
  passTime(streamTimeMs: number, operators?: ReadonlySet<string>): void {
    this.streamTimeMs = Math.max(this.streamTimeMs, streamTimeMs);
    this.#timeListeners.pass(this.streamTimeMs, () => this.flush(), operators);
    this.punctuateStreamTime();
  }

  // ------------------------------------------------------------ commits

  /** Flushes the caches before a commit, upstream ones first. */
  flush(): void {
    for (const cache of this.#caches) cache.flush();
  }

  updatesFrom<K, V>(
    node: RunningNode,
    isCached: boolean,
    store: StoreDefinition | undefined,
  ): Updates<K, V> {
    const forward = (update: StreamRecord<K, Change<V>>): void => node.forward(update);
    const budget = this.environment.cache?.results;
    if (!isCached || budget === undefined) return { forward };
    const updates = new RecordCache<K, V>(forward, budget);
    this.#caches.push(updates);
    if (store !== undefined) this.#cachesByStore.set(store.name, updates);
    return updates;
  }

  updatesOf<K, V>({ name }: StoreDefinition): Updates<K, V> | undefined {
    // Safe: the caller knows the store's types.
    return this.#cachesByStore.get(name) as Updates<K, V> | undefined;
  }

  // ------------------------------------------------------------ async calls

  call(node: RunningNode, { concurrency, timeoutMs, ...call }: CallRequest): void {
    let calls = this.#calls.get(node);
    if (calls === undefined) {
      const { wallTimeMs, monotonicMs = wallTimeMs, callEnded } = this.environment;
      calls = new AsyncCalls({ concurrency, timeoutMs }, monotonicMs, () => callEnded?.());
      this.#calls.set(node, calls);
    }
    calls.add({ ...call, cause: { place: this.place, source: this.#source } });
  }

  get callsInFlight(): number {
    let count = 0;
    for (const calls of this.#calls.values()) count += calls.inFlight;
    return count;
  }

  /** True if records must wait for async calls to finish. */
  get isBlocked(): boolean {
    for (const calls of this.#calls.values()) if (calls.isFull) return true;
    return false;
  }

  /** Forwards the results of finished calls. Returns false if there were none. */
  finishCalls(): boolean {
    let hasEnded = false;
    for (const [node, calls] of this.#calls) {
      for (const call of calls.take()) {
        hasEnded = true;
        this.place = call.cause.place;
        this.#source = call.cause.source;
        if (call.ok) call.ended(call.result);
        else this.failed("processing", call.reason, node.name);
      }
    }
    this.place = undefined;
    this.#source = undefined;
    return hasEnded;
  }

  keepTime(name: string, timeOf: () => number | undefined): number | undefined {
    this.#keptTimes.set(name, timeOf);
    const { keptTimes } = this.environment;
    return keptTimes === undefined ? -1 : keptTimes.get(name);
  }

  /** Operator times to commit with the offsets, for the task's next run. */
  get keptTimes(): ReadonlyMap<string, number> {
    const kept = new Map<string, number>();
    for (const [name, timeOf] of this.#keptTimes) {
      const timeMs = timeOf();
      if (timeMs !== undefined) kept.set(name, timeMs);
    }
    return kept;
  }

  storeNameOf(name: string): string {
    return this.#topology.storeNameOf(name);
  }

  globalStore(name: string): unknown {
    return this.environment.globalStores?.get(name);
  }

  close(): void {
    for (const cache of this.#caches) cache.clear();
    for (const calls of this.#calls.values()) calls.drop();
    for (const node of this.#nodes.values()) node.close();
  }

  // ------------------------------------------------------------ errors

  sendDeadLetter(reason: Error, operator: string): void {
    const { place } = this;
    const source = this.#source;
    this.environment.sendDeadLetter?.({ reason, kind: "processing", operator, place, source });
  }

  failed(kind: Failure["kind"], reason: unknown, operator: string): void {
    // A downstream operator has already applied the error policy.
    if (reason instanceof StreamsError) throw reason;
    const { place } = this;
    const verdict = this.environment.failed({
      reason,
      kind,
      operator,
      place,
      source: this.#source,
    });
    if (verdict === "continue") return this.environment.dropped("it failed", operator, place);
    const where = place && ` with the record ${place.topic}-${place.partition}@${place.offset}`;
    const message = reason instanceof Error ? reason.message : String(reason);
    const hint = place === undefined ? "" : SKIP_HINT;
    throw new StreamsError(`${operator} failed${where ?? ""}: ${message}${hint}`, {
      cause: reason,
    });
  }
}

function passOn(): { init(context: RunningNode): void; process(record: StreamRecord): void } {
  let node: RunningNode | undefined;
  return {
    init: (context) => {
      node = context;
    },
    process: (record) => node!.forward(record),
  };
}

type Due = { readonly everyMs: number; readonly call: Punctuator; isEnded: boolean };

/** Scheduled punctuators. After a jump in time each runs once, not once per missed interval. */
class Punctuations {
  readonly #due = new MinHeap<Due>();

  /** Returns a function that cancels the schedule. */
  add(firstMs: number, everyMs: number, call: Punctuator): () => void {
    if (!(everyMs >= 1))
      throw new RangeError(`a schedule needs at least 1 ms between two calls, not ${everyMs}`);
    const due: Due = { everyMs, call, isEnded: false };
    this.#due.push(firstMs, due);
    return () => {
      due.isEnded = true;
    };
  }

  /** Infinity if nothing is scheduled. */
  get nextMs(): number {
    return this.#due.peekKey() ?? Infinity;
  }

  /** Returns true if any punctuator ran. */
  run(nowMs: number): boolean {
    let hasRun = false;
    for (;;) {
      const dueMs = this.#due.peekKey();
      if (dueMs === undefined || dueMs > nowMs) return hasRun;
      const due = this.#due.pop()!;
      if (due.isEnded) continue;
      const missed = Math.floor((nowMs - dueMs) / due.everyMs);
      // Reschedule first, since the call may cancel it.
      this.#due.push(dueMs + (missed + 1) * due.everyMs, due);
      due.call(nowMs);
      hasRun = true;
    }
  }
}

type NamedTimeListener = TimeListener & { readonly operator: string };

/** Operators that hold back output until stream time advances, in topological order. */
class TimeListeners {
  readonly #timeListeners: NamedTimeListener[] = [];

  add(operator: string, { dueMs, pass }: TimeListener): void {
    this.#timeListeners.push({ operator, dueMs, pass });
  }

  /** Earliest stream time at which one has output, or Infinity. */
  get dueMs(): number {
    return this.#timeListeners.reduce((least, { dueMs }) => Math.min(least, dueMs()), Infinity);
  }

  /** `settle` flushes upstream output before each operator's time advances. */
  pass(streamTimeMs: number, settle: () => void, operators: ReadonlySet<string> | undefined): void {
    for (const { operator, pass } of this.#timeListeners) {
      if (operators?.has(operator) === false) continue;
      settle();
      pass(streamTimeMs);
    }
  }
}

/**
 * Advances the stream time of a task without input. After `afterMs` of silence, stream time follows
 * the clock from where the last record left it. It stays `afterMs` behind, so a record delayed by
 * less than that isn't late.
 */
export class Silence {
  readonly #task: Task;
  readonly #afterMs: number;
  readonly #nowMs: () => number;
  #sinceMs = 0;
  #streamTimeMs = -1;

  constructor(task: Task, afterMs: number, nowMs: () => number) {
    this.#task = task;
    this.#afterMs = afterMs;
    this.#nowMs = nowMs;
    this.end();
  }

  /** Call when a record has been processed. */
  end(): void {
    this.#sinceMs = this.#nowMs();
    this.#streamTimeMs = this.#task.streamTimeMs;
  }

  /** The advanced stream time, or undefined if nothing is due by then. */
  get dueTimeMs(): number | undefined {
    const silentMs = this.#nowMs() - this.#sinceMs - this.#afterMs;
    if (silentMs < 0 || this.#streamTimeMs < 0) return undefined;
    const timeMs = this.#streamTimeMs + Math.floor(silentMs);
    return this.#task.dueMs <= timeMs ? timeMs : undefined;
  }
}
