// Records sizes, rates and lag over time, by sampling the worker's meter every ten seconds.

import { spans, STEP_MS, sumOfCurves } from "../../../protocol/src/kafka/curves.ts";
import type { CurveName, Curves } from "../../../protocol/src/kafka/curves.ts";
import { isInternalTopic } from "../../metadata/topic-names.ts";
import type {
  ActorKind,
  Cast,
  Environment,
  Handlers,
  Outbox,
  ReplyTo,
} from "../../runtime/actor.ts";
import { Pace } from "../../runtime/pace.ts";
import type { Routine } from "../../runtime/routine.ts";
import { ask, giveWay } from "../../runtime/routine.ts";
import type { GroupsReading, PartitionsReading } from "../meter/messages.ts";
import {
  GROUP_CELLS,
  groupCell,
  meterRef,
  numbersOf,
  PARTITION_CELLS,
  partitionCell,
} from "../meter/messages.ts";
import type { SeriesProtocol, SeriesQuestion } from "./messages.ts";
import { seriesKind } from "./messages.ts";
import { SeriesTable } from "./table.ts";

/** Row limits per node, split across its workers. At the limits, the tables take 31 MB. */
const PARTITIONS_MAX = 10_800;
const GROUPS_MAX = 1_200;
/** Key of the row that sums all partitions, even those beyond the limit. */
const TOTAL = "total";
const READ_WITHIN_MS = 8_000;
/** Rows between clock checks. A row takes only a few microseconds. */
const STEPS_UNSEEN = 64;

type Self = SeriesProtocol & { readDue: Cast<Record<string, never>> };

class Series implements Handlers<Self> {
  readonly #out: Outbox<Self>;
  readonly #environment: Environment;
  /** Log size and records written, keyed by `<partition>/<topic>`. */
  readonly #partitions: SeriesTable;
  /** Lag and records read, keyed by group ID. */
  readonly #groups: SeriesTable;
  /** Offsets at the previous step: by topic and partition, and by group. */
  #ends = new Map<string, number[]>();
  #committed = new Map<string, number>();
  #isReading = false;

  constructor(_: Record<string, never>, out: Outbox<Self>, environment: Environment) {
    this.#out = out;
    this.#environment = environment;
    const share = (rows: number): number => Math.ceil(rows / out.workerCount);
    this.#partitions = new SeriesTable(share(PARTITIONS_MAX) + 1, ["last", "sum"]);
    this.#groups = new SeriesTable(share(GROUPS_MAX), ["last", "sum"]);
    this.#readLater();
  }

  /** Schedules a reading for the start of the next step. */
  #readLater(): void {
    const leftMs = STEP_MS - (this.#environment.wallMs() % STEP_MS);
    this.#out.startTimer("read", leftMs, "readDue", {});
  }

  onReadDue(): void {
    this.#readLater();
    if (this.#isReading) return;
    this.#isReading = true;
    this.#out.run(this.#note());
  }

  *#note(): Routine<void> {
    const step = Math.floor(this.#environment.wallMs() / STEP_MS) - 1;
    const meter = meterRef(this.#out.workerIndex);
    const partitions = yield* ask(meter, "readPartitions", {}, READ_WITHIN_MS);
    if ((yield* this.#inTurns(this.#partitions.begin(step))) && partitions.ok) {
      yield* this.#inTurns(this.#notePartitions(partitions.value), STEPS_UNSEEN);
    }
    // Reading 10,000 groups would allocate enough to cause a full garbage collection in each step.
    const only = { groupIds: [...this.#groups.keys()], othersMax: this.#groups.freeRows };
    const groups = yield* ask(meter, "readGroups", { only }, READ_WITHIN_MS);
    if ((yield* this.#inTurns(this.#groups.begin(step))) && groups.ok) {
      yield* this.#inTurns(this.#noteGroups(groups.value), STEPS_UNSEEN);
    }
    if (step % spans.hour.steps === 0) {
      for (const table of [this.#partitions, this.#groups]) {
        yield* this.#inTurns(table.forgetSilent(), STEPS_UNSEEN);
      }
    }
    this.#isReading = false;
  }

  /**
   * Runs `work`, yielding to other actors regularly. Checks the clock every `stepsUnseen` steps.
   */
  *#inTurns<T>(work: Generator<undefined, T>, stepsUnseen = 1): Routine<T> {
    const pace = new Pace(this.#environment, stepsUnseen);
    for (;;) {
      const next = work.next();
      if (next.done === true) return next.value;
      if (pace.isDue()) yield* giveWay();
    }
  }

  /** Records the partitions that are led here. */
  *#notePartitions({ topics, cells }: PartitionsReading): Generator<undefined, void> {
    const numbers = numbersOf(cells);
    const ends = new Map<string, number[]>();
    const total = { bytes: 0, records: 0 };
    // Reserve the row before the partitions fill the table.
    if (numbers.length > 0) this.#partitions.note(TOTAL, NaN, NaN);
    for (let row = 0; row < numbers.length; row += PARTITION_CELLS) {
      if (numbers[row + partitionCell.isLeader] !== 1) continue;
      const topic = topics[numbers[row + partitionCell.topic]!]!;
      const partition = numbers[row + partitionCell.partition]!;
      const end = numbers[row + partitionCell.logEndOffset]!;
      const before = this.#ends.get(topic)?.[partition];
      const records = before === undefined ? NaN : Math.max(end - before, 0);
      const bytes = numbers[row + partitionCell.sizeBytes]!;
      this.#partitions.note(`${partition}/${topic}`, bytes, records);
      if (!ends.has(topic)) ends.set(topic, []);
      ends.get(topic)![partition] = end;
      if (!isInternalTopic(topic)) {
        total.bytes += bytes;
        total.records += records || 0;
      }
      yield;
    }
    if (numbers.length > 0) this.#partitions.note(TOTAL, total.bytes, total.records);
    this.#ends = ends;
  }

  *#noteGroups({ groups, cells }: GroupsReading): Generator<undefined, void> {
    const numbers = numbersOf(cells);
    const sums = new Map<number, { lag: number; committed: number }>();
    for (let row = 0; row < numbers.length; row += GROUP_CELLS) {
      const group = numbers[row + groupCell.group]!;
      const sum = sums.get(group) ?? { lag: 0, committed: 0 };
      sums.set(group, sum);
      sum.lag += Math.max(numbers[row + groupCell.lag]!, 0);
      sum.committed += numbers[row + groupCell.committedOffset]!;
      yield;
    }
    const committedNow = new Map<string, number>();
    for (const [place, { lag, committed }] of sums) {
      const { groupId } = groups[place]!;
      const before = this.#committed.get(groupId);
      const read = before === undefined ? NaN : Math.max(committed - before, 0);
      if (this.#groups.note(groupId, lag, read)) committedNow.set(groupId, committed);
      yield;
    }
    this.#committed = committedNow;
  }

  onRead(question: SeriesQuestion, replyTo: ReplyTo<Curves | null>): void {
    const { topic, group } = question;
    const curves =
      group === undefined
        ? this.#ofTopic(topic, question)
        : this.#of(this.#groups, group, ["lag", "read"], question);
    this.#out.reply(replyTo, curves ?? null);
  }

  #ofTopic(topic: string | undefined, question: SeriesQuestion): Curves | undefined {
    const own =
      topic === undefined
        ? [TOTAL]
        : [...this.#partitions.keys()].filter((key) => key.endsWith(`/${topic}`));
    return sumOfCurves(
      own.flatMap((key) => this.#of(this.#partitions, key, ["bytes", "records"], question) ?? []),
    );
  }

  #of(
    table: SeriesTable,
    key: string,
    [first, second]: readonly [CurveName, CurveName],
    { span }: SeriesQuestion,
  ): Curves | undefined {
    const values = table.read(key, 0, span);
    if (values === undefined) return undefined;
    const untilMs = table.untilMs(span);
    return { span, untilMs, values: { [first]: values, [second]: table.read(key, 1, span)! } };
  }
}

export const seriesActor: ActorKind<Self, Record<string, never>> = {
  kind: seriesKind,
  create: (settings, out, environment) => new Series(settings, out, environment),
  placeOn: (key) => Number(key),
  mailbox: { messagesMax: 10_000, bytesMax: 64 * 1024 * 1024 },
};
