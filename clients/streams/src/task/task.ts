// A part of a topology at work for one partition number: it takes the records of its partitions by their timestamps,
// leads each through the operators, and tells how far it has come. It does no I/O, so that the runtime, the test driver
// and the simulator run the same code.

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
  /** By name; what processors call their store. */
  readonly stores = new Map<string, unknown>();
  /** The latest timestamp that was processed. */
  streamTimeMs: number;
  /** How far records were behind it, added up. */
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

  /** `nodes`: those of its subtopology. */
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

  /** `topic`: without the application's id if it is one of its own. */
  addPartition(topic: string, partition: number, node = this.#sourceOf(topic)): RecordQueue {
    const queue = new RecordQueue(topic, partition, node, {
      failed: (reason, place, source) => {
        this.place = place;
        this.#source = source;
        try {
          this.failed("deserialization", reason, node.name);
        } finally {
          // It is not to blame for what comes next, such as a timer of a processor.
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

  /** The record with the least timestamp at the head of a queue. False: there is none. */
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

  /** When somebody next wants to be called; Infinity: nobody does. */
  get nextWallTimeMs(): number {
    return this.#byWallTime.nextMs;
  }

  waitForTime(operator: string, listener: TimeListener): void {
    this.#timeListeners.add(operator, listener);
  }

  /** The stream time at which something next happens by itself; Infinity: nothing does. */
  get dueMs(): number {
    return Math.min(this.#timeListeners.dueMs, this.#byStreamTime.nextMs);
  }

  /** Stream time goes on to here without a record. `operators`: only for these. */
  passTime(streamTimeMs: number, operators?: ReadonlySet<string>): void {
    this.streamTimeMs = Math.max(this.streamTimeMs, streamTimeMs);
    this.#timeListeners.pass(this.streamTimeMs, () => this.flush(), operators);
    this.punctuateStreamTime();
  }

  // ------------------------------------------------------------ commits

  /** Before a commit: what waits in caches goes on, those of earlier operators first. */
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
    // Whoever names the store knows what is in it.
    return this.#cachesByStore.get(name) as Updates<K, V> | undefined;
  }

  // ------------------------------------------------------------ functions that take their time

  call(node: RunningNode, { concurrency, timeoutMs, ...call }: CallRequest): void {
    let calls = this.#calls.get(node);
    if (calls === undefined) {
      const { wallTimeMs, monotonicMs = wallTimeMs, callEnded } = this.environment;
      calls = new AsyncCalls({ concurrency, timeoutMs }, monotonicMs, () => callEnded?.());
      this.#calls.set(node, calls);
    }
    calls.add({ ...call, cause: { place: this.place, source: this.#source } });
  }

  /** Of records that were taken, and have not come to their end. */
  get callsInFlight(): number {
    let count = 0;
    for (const calls of this.#calls.values()) count += calls.inFlight;
    return count;
  }

  /** Records have to wait until some calls have ended. */
  get isBlocked(): boolean {
    for (const calls of this.#calls.values()) if (calls.isFull) return true;
    return false;
  }

  /** What has ended goes on. False: nothing has. */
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

  /** For its next life, beside its place in its input. */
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

  // ------------------------------------------------------------ what goes wrong

  sendDeadLetter(reason: Error, operator: string): void {
    const { place } = this;
    const source = this.#source;
    this.environment.sendDeadLetter?.({ reason, kind: "processing", operator, place, source });
  }

  failed(kind: Failure["kind"], reason: unknown, operator: string): void {
    // One that an operator further on has met, and that was judged there.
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

// Calls that are due as time goes on. After a jump there is one call, not one for each interval that was skipped.

type Due = { readonly everyMs: number; readonly call: Punctuator; isEnded: boolean };

class Punctuations {
  readonly #due = new MinHeap<Due>();

  /** Returns what ends it. */
  add(firstMs: number, everyMs: number, call: Punctuator): () => void {
    if (!(everyMs >= 1))
      throw new RangeError(`a schedule needs at least 1 ms between two calls, not ${everyMs}`);
    const due: Due = { everyMs, call, isEnded: false };
    this.#due.push(firstMs, due);
    return () => {
      due.isEnded = true;
    };
  }

  /** Infinity: nothing will be. */
  get nextMs(): number {
    return this.#due.peekKey() ?? Infinity;
  }

  /** True when something was called. */
  run(nowMs: number): boolean {
    let hasRun = false;
    for (;;) {
      const dueMs = this.#due.peekKey();
      if (dueMs === undefined || dueMs > nowMs) return hasRun;
      const due = this.#due.pop()!;
      if (due.isEnded) continue;
      const missed = Math.floor((nowMs - dueMs) / due.everyMs);
      // Before the call, which may end it.
      this.#due.push(dueMs + (missed + 1) * due.everyMs, due);
      due.call(nowMs);
      hasRun = true;
    }
  }
}

// The operators of a task that hold something back until time has gone on, in the order in which records reach them.

type NamedTimeListener = TimeListener & { readonly operator: string };

class TimeListeners {
  readonly #timeListeners: NamedTimeListener[] = [];

  add(operator: string, { dueMs, pass }: TimeListener): void {
    this.#timeListeners.push({ operator, dueMs, pass });
  }

  /** The stream time at which the first of them has something; Infinity: none has. */
  get dueMs(): number {
    return this.#timeListeners.reduce((least, { dueMs }) => Math.min(least, dueMs()), Infinity);
  }

  /** `settle`: what earlier ones have sent reaches the next one first. */
  pass(streamTimeMs: number, settle: () => void, operators: ReadonlySet<string> | undefined): void {
    for (const { operator, pass } of this.#timeListeners) {
      if (operators?.has(operator) === false) continue;
      settle();
      pass(streamTimeMs);
    }
  }
}

// What time it is for a task that nothing comes for. Once its input has been silent for so long, time goes on with the
// clock from where the last record has left it. So it stays that much behind the clock, and a record that was held up for
// less is not late.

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

  /** Something has come. */
  end(): void {
    this.#sinceMs = this.#nowMs();
    this.#streamTimeMs = this.#task.streamTimeMs;
  }

  /** The stream time by now, if something is due by then. */
  get dueTimeMs(): number | undefined {
    const silentMs = this.#nowMs() - this.#sinceMs - this.#afterMs;
    if (silentMs < 0 || this.#streamTimeMs < 0) return undefined;
    const timeMs = this.#streamTimeMs + Math.floor(silentMs);
    return this.#task.dueMs <= timeMs ? timeMs : undefined;
  }
}
