// A task assigned to this process. It restores its stores, processes records, and tracks the
// offsets to commit. After a failure it restarts from the last commit. The format of the offset
// metadata is at the end of the file.

import { readFetched } from "../../../node/src/fetched-records.ts";
import type { HandedBatches } from "../../../node/src/group/assigned-reader.ts";
import type { OffsetToCommit } from "../../../node/src/group/group-offsets.ts";
import { keyOf } from "../../../node/src/group/topic-partition.ts";
import type { DeliveryCallback } from "../../../node/src/producer-batch.ts";
import type { ChangelogRecord, StoreDefinition } from "../state/store-definition.ts";
import { openReadOnly } from "../state/store-definition.ts";
import { LengthPrefixedReader, LengthPrefixedWriter } from "../state/encoding.ts";
import type { TaskState } from "../state/task-state.ts";
import { StreamsError } from "../streams-error.ts";
import type { RecordQueue } from "../task/record-queue.ts";
import { Silence, Task } from "../task/task.ts";
import { hasChangelog } from "./internal-topics.ts";
import type { Metric } from "./metrics.ts";
import { metricsOf, storeMetrics, TaskMetrics } from "./metrics.ts";
import { stateSumOf, StateUpdater } from "./state-updater.ts";
import type { TaskInput, TaskPlan } from "./task-plan.ts";
import { changelogOf } from "./task-plan.ts";
import type { TaskServices } from "./task-services.ts";

const SAVE_RETRY_MS = 1_000;

type Input = TaskInput & {
  readonly queue: RecordQueue;
  /** Offset after the last record that was added to the queue. */
  position: number | undefined;
  /** End offset of the partition, or Infinity until it's known. */
  endOffset: number;
  committed: number | undefined;
};

export type CommittedOffsets = ReadonlyMap<string, OffsetToCommit>;

export class ActiveTask {
  readonly plan: TaskPlan;
  readonly #services: TaskServices;
  readonly #state: TaskState;
  readonly #inputs = new Map<string, Input>();
  /** First offset fetched from each partition. A rollback returns here if nothing was committed. */
  readonly #firstOffsets = new Map<string, number>();
  /** Next changelog offset of each store that was written to since the last commit. */
  readonly #changelogOffsets = new Map<string, number>();
  readonly #consumed = new Map<string, number>();
  readonly #listeners = new Map<string, DeliveryCallback>();
  readonly #updater: StateUpdater;
  readonly counts = new TaskMetrics();
  #task: Task | undefined;
  #silence: Silence | undefined;
  /** Set if stream time has advanced without records since the last commit. */
  #hasTimePassed = false;
  #saveAtMs = 0;
  /** Time at which the task started waiting for an empty input. */
  #idleSinceMs: number | undefined;
  /** Set if there is work to commit. */
  #isDirty = false;

  constructor(plan: TaskPlan, services: TaskServices) {
    this.plan = plan;
    this.#services = services;
    this.#state = services.openState(plan, (store, record) => this.#log(store, record));
    this.#updater = new StateUpdater(plan, this.#state, services, services.changelogs);
  }

  get isDirty(): boolean {
    return this.#isDirty;
  }

  get running(): Task | undefined {
    return this.#task;
  }

  // ------------------------------------------------------------ restore

  /** Fetch `committed` first, so that the changelog end offsets are at least as recent. */
  restore(committed: CommittedOffsets, done: () => void, failed: (reason: unknown) => void): void {
    this.#updater.restore(committed, done, failed);
  }

  /** Sum of the stores' changelog offsets. */
  get stateSum(): number {
    return stateSumOf(this.plan, this.#state);
  }

  /**
   * True if the stores have rows but the group has no offsets for the inputs that produced them.
   */
  hasLostOffsets(committed: CommittedOffsets): boolean {
    const { inputs, kept } = this.plan;
    if (inputs.some((input) => committed.has(keyOf(input)))) return false;
    return this.#state.hasRows(
      kept.flatMap(({ name, input }) => (input === undefined ? name : [])),
    );
  }

  /** Starts processing. The stores must be restored. */
  run(committed: CommittedOffsets): void {
    const before = this.plan.inputs.map((input) => committed.get(keyOf(input)));
    const timesMs = before.map((each) => partitionTimeOf(each?.metadata));
    const isFirstRun = before.every((each) => each === undefined);
    const keptTimes = isFirstRun ? undefined : keptTimesOf(before.map((each) => each?.metadata));
    const { topology } = this.#services;
    const environment = this.#services.environmentOf(this, this.#state);
    const streamTimeMs = Math.max(-1, ...timesMs);
    const task = new Task(topology, this.plan.subtopology.nodes, {
      ...environment,
      streamTimeMs,
      keptTimes,
    });
    this.plan.inputs.forEach((input, at) => {
      const queue = task.addPartition(input.ownName, input.partition);
      queue.resume(timesMs[at]!);
      const offset = committed.get(keyOf(input))?.offset;
      const endOffset = Infinity;
      this.#inputs.set(keyOf(input), {
        ...input,
        queue,
        position: undefined,
        committed: offset,
        endOffset,
      });
    });
    this.#task = task;
    const silentAfterMs = this.#services.silentAfterMs(this.plan);
    this.#silence = new Silence(task, silentAfterMs, () => this.#services.monotonicMs());
  }

  // ------------------------------------------------------------ records

  /** True if the partition's queue has room for more records. */
  takes(key: string): boolean {
    const input = this.#inputs.get(key);
    return input !== undefined && input.queue.size < this.#services.bufferedRecordsMax;
  }

  take({ parts, fetchOffset, nextOffset, endOffset, ...place }: HandedBatches): void {
    const key = keyOf(place);
    // Record it even if the task was rolled back in the meantime: reading restarts here.
    if (!this.#firstOffsets.has(key)) this.#firstOffsets.set(key, fetchOffset);
    const input = this.#inputs.get(key);
    if (input === undefined) return;
    for (const { batches, aborted } of parts) {
      const read = readFetched(batches, fetchOffset, aborted, true);
      if (read.damaged) {
        throw new StreamsError(
          `can't read ${key} at offset ${read.nextOffset}: the batch is corrupt`,
        );
      }
      input.queue.add(read.records);
      const { topic } = input;
      this.#consumed.set(topic, (this.#consumed.get(topic) ?? 0) + read.records.length);
    }
    input.position = nextOffset;
    input.endOffset = endOffset;
  }

  /** Sets the partition's end offset, unless a fetch has already reported it. */
  endsAt(key: string, endOffset: number): void {
    const input = this.#inputs.get(key);
    if (input?.endOffset === Infinity) input.endOffset = endOffset;
  }

  get hasWork(): boolean {
    const task = this.#task;
    if (task === undefined || !this.#state.hasRoom) return false;
    return task.hasRecords && !task.isBlocked && !this.#waitsForOtherInputs();
  }

  /** True while async calls are in flight. */
  get waitsForCalls(): boolean {
    return (this.#task?.callsInFlight ?? 0) > 0;
  }

  finishCalls(): void {
    if (this.#task?.finishCalls() === true) this.#hasWorked();
  }

  #hasWorked(): void {
    this.#isDirty = true;
    this.#silence?.end();
  }

  /** Processes at most `max` records and returns the count. */
  process(max: number): number {
    const task = this.#task;
    if (task === undefined || !this.#hasRoom()) return 0;
    let count = 0;
    const { latenessMs } = task;
    while (count < max && !task.isBlocked && !this.#waitsForOtherInputs() && task.processNext()) {
      task.punctuateStreamTime();
      count += 1;
    }
    this.counts.countProcessed(count, task.latenessMs - latenessMs);
    if (count > 0) this.#hasWorked();
    return count;
  }

  punctuate(): void {
    if (this.#task?.punctuateWallTime() === true) this.#isDirty = true;
  }

  // ------------------------------------------------------------ silence

  /** Stream time to advance to, if the input has been silent long enough and something is due. */
  get silentTimeMs(): number | undefined {
    const task = this.#task;
    if (task === undefined || task.hasRecords || this.waitsForCalls) return undefined;
    return this.#silence?.dueTimeMs;
  }

  /** True if all records before `offset` have been fetched. */
  hasReached(key: string, offset: number): boolean {
    const input = this.#inputs.get(key);
    return input !== undefined && (this.#positionOf(input) ?? -1) >= offset;
  }

  passTime(streamTimeMs: number): void {
    this.#isDirty = true;
    this.#hasTimePassed = true;
    this.#task?.passTime(streamTimeMs);
  }

  #positionOf(input: Input): number | undefined {
    return input.position ?? this.#services.positionOf(input);
  }

  /** Retries saving the state, since a full disk may have space again. */
  #hasRoom(): boolean {
    if (this.#state.hasRoom) return true;
    const nowMs = this.#services.monotonicMs();
    if (nowMs < this.#saveAtMs) return false;
    this.#saveAtMs = nowMs + SAVE_RETRY_MS;
    this.#state.save();
    return this.#state.hasRoom;
  }

  /**
   * Records are processed in timestamp order, so an unfetched record may be due before the buffered
   * ones.
   */
  #waitsForOtherInputs(): boolean {
    const { maxTaskIdleMs } = this.#services;
    if (this.#inputs.size < 2 || maxTaskIdleMs < 0) return false;
    let isOneEmpty = false;
    for (const input of this.#inputs.values()) {
      if (input.queue.size > 0) continue;
      isOneEmpty = true;
      const position = this.#positionOf(input) ?? -1;
      if (position < input.endOffset) return true;
    }
    if (!isOneEmpty || maxTaskIdleMs === 0) {
      this.#idleSinceMs = undefined;
      return false;
    }
    const nowMs = this.#services.monotonicMs();
    this.#idleSinceMs ??= nowMs;
    return nowMs < this.#idleSinceMs + maxTaskIdleMs;
  }

  /** Offset to resume from, or undefined if the partition has never been read. */
  startOffsetOf(key: string, committed: CommittedOffsets): number | undefined {
    return committed.get(key)?.offset ?? this.#firstOffsets.get(key);
  }

  // ------------------------------------------------------------ commits

  /** Flushes the caches downstream and to the changelogs. */
  flush(): void {
    this.#task?.flush();
    this.#state.flush();
  }

  offsets(): OffsetToCommit[] {
    const keptTimes = this.#task?.keptTimes;
    return [...this.#inputs.values()].flatMap((input) => {
      const { topic, partition, queue, committed } = input;
      const offset = offsetToCommit(input) ?? committed;
      const isChanged = offset !== committed || this.#hasTimePassed;
      if (offset === undefined || !isChanged) return [];
      return [{ topic, partition, offset, metadata: offsetMetadata(queue.takenTimeMs, keptTimes) }];
    });
  }

  /** Call after the offsets are committed. Makes the state changes final. */
  committed(): void {
    const { topology } = this.#services;
    for (const [store, source] of topology.sourceChangelogs) {
      const input = [...this.#inputs.values()].find(({ ownName }) => ownName === source);
      const offset = input && offsetToCommit(input);
      if (offset !== undefined) this.#changelogOffsets.set(store, offset);
    }
    this.#state.commit(this.#changelogOffsets);
    this.#changelogOffsets.clear();
    for (const input of this.#inputs.values())
      input.committed = offsetToCommit(input) ?? input.committed;
    this.#hasTimePassed = false;
    this.#isDirty = false;
  }

  get committedOffsets(): OffsetToCommit[] {
    return [...this.#inputs.values()].flatMap(({ topic, partition, committed: offset }) =>
      offset === undefined ? [] : [{ topic, partition, offset }],
    );
  }

  /** Discards all work since the last commit. */
  drop(): void {
    this.#updater.stop();
    try {
      this.#task?.close();
    } catch {
      // The error was either reported already or will occur again.
    }
    this.#task = undefined;
    this.#inputs.clear();
    this.#changelogOffsets.clear();
    this.#state.discard();
    this.#isDirty = false;
  }

  /** Call after a commit or after `drop`. */
  close(): void {
    this.#updater.stop();
    const task = this.#task;
    this.#task = undefined;
    this.#inputs.clear();
    try {
      task?.close();
    } finally {
      this.#state.close();
    }
  }

  /** Read-only view for queries. Undefined if the task isn't running or has no such store. */
  store<S>(definition: StoreDefinition<S>): S | undefined {
    const task = this.#task;
    if (task === undefined || !this.plan.stores.some(({ name }) => name === definition.name))
      return undefined;
    return openReadOnly(definition, this.#state.rowsOf(definition), task.streamTimeMs);
  }

  metrics(threadId: string): Metric[] {
    const own = this.counts.metrics(threadId, this.plan.id, this.#updater.recordsLeft);
    const topics = [...this.#consumed].flatMap(([topic, count]) => {
      const tags = { "thread-id": threadId, "task-id": this.plan.id, "topic-name": topic };
      return metricsOf("stream-topic-metrics", tags, { "records-consumed-total": count });
    });
    return [...own, ...storeMetrics(threadId, this.plan.id, this.#state.usage), ...topics];
  }

  // ------------------------------------------------------------ changelogs

  #log(store: string, { key, value, timestamp: ownMs }: ChangelogRecord): void {
    const { topology, applicationId, collector } = this.#services;
    const definition = topology.stores.get(store)!;
    if (!hasChangelog(topology, definition)) return;
    const { headers = [], isStampedWhenSent } = definition.changelog ?? {};
    const timestamp =
      isStampedWhenSent === true ? otherThan(ownMs, this.#services.wallMs()) : ownMs;
    const topic = changelogOf(applicationId, store);
    const { partition } = this.plan;
    collector.send({ topic, partition, key, value, timestamp, headers }, this.#listenerOf(store));
  }

  #listenerOf(store: string): DeliveryCallback {
    let listener = this.#listeners.get(store);
    if (listener === undefined) {
      listener = this.#services.collector.listenerFor((offset, count) => {
        const known = this.#changelogOffsets.get(store) ?? 0;
        this.#changelogOffsets.set(store, Math.max(known, offset + count));
      });
      this.#listeners.set(store, listener);
    }
    return listener;
  }
}

function otherThan(ownMs: number, nowMs: number): number {
  return nowMs === ownMs ? nowMs + 1 : nowMs;
}

/**
 * Offset after the last processed record. With an empty queue, it also skips offsets without
 * records, such as transaction markers.
 */
function offsetToCommit({ queue, position }: Input): number | undefined {
  return queue.size === 0 ? (position ?? queue.nextOffset) : queue.nextOffset;
}

// Offset metadata holds the partition time and the times that operators keep, so a task can resume
// its stream time on another instance. The format is Java's, in base64: a version byte and an
// int64, then optionally a count followed by that many pairs of a name and an int64.

type KeptTimes = ReadonlyMap<string, number>;

const PLAIN = 1;
const WITH_TIMES = 2;
/** Size of the version and the partition time. */
const BYTES_MIN = 9;
/** Default of the broker's `offset.metadata.max.bytes`. Longer metadata is rejected. */
const LENGTH_MAX = 4096;

export function offsetMetadata(partitionTimeMs: number, kept: KeptTimes = new Map()): string {
  const plain = encodeMetadata(partitionTimeMs, new Map());
  if (kept.size === 0) return plain;
  const whole = encodeMetadata(partitionTimeMs, kept);
  return whole.length > LENGTH_MAX ? plain : whole;
}

function encodeMetadata(partitionTimeMs: number, kept: KeptTimes): string {
  const version = Uint8Array.of(kept.size === 0 ? PLAIN : WITH_TIMES);
  const writer = new LengthPrefixedWriter().raw(version).int64(partitionTimeMs);
  if (kept.size > 0) writer.int32(kept.size);
  for (const [name, timeMs] of kept) writer.counted(Buffer.from(name)).int64(timeMs);
  return Buffer.from(writer.done()).toString("base64");
}

/** Returns -1 if unknown. Other clients may have committed any metadata. */
export function partitionTimeOf(metadata: string | undefined): number {
  const read = Buffer.from(metadata ?? "", "base64");
  if (read.length < BYTES_MIN) return -1;
  const timeMs = Number(read.readBigInt64BE(1));
  return Number.isSafeInteger(timeMs) ? Math.max(-1, timeMs) : -1;
}

/** Returns the latest time across partitions for each name. */
export function keptTimesOf(metadata: Iterable<string | undefined>): KeptTimes {
  const latest = new Map<string, number>();
  for (const each of metadata) {
    for (const [name, timeMs] of timesIn(Buffer.from(each ?? "", "base64"))) {
      latest.set(name, Math.max(timeMs, latest.get(name) ?? -1));
    }
  }
  return latest;
}

function timesIn(read: Buffer): [name: string, timeMs: number][] {
  if (read.length < BYTES_MIN || read[0] !== WITH_TIMES) return [];
  const times: [string, number][] = [];
  try {
    const reader = new LengthPrefixedReader(read.subarray(BYTES_MIN));
    if (reader.isAtEnd) return [];
    for (let left = reader.int32(); left > 0; left -= 1) {
      times.push([Buffer.from(reader.bytes() ?? []).toString(), reader.int64()]);
    }
  } catch {
    return [];
  }
  return times.filter(([, timeMs]) => Number.isSafeInteger(timeMs));
}
