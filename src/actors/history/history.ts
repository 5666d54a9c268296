// A node's history: a record of what changed and why. Group assignments can be large, so they have
// files and a size limit of their own, and never push out other events.

import type { GroupAssigned, HistoryEvent } from "../../../protocol/src/kafka/history-event.ts";
import type { HistoryFound, HistoryQuery } from "../../../protocol/src/kafka/history-query.ts";
import type {
  ActorKind,
  Cast,
  Environment,
  Handlers,
  Outbox,
  ReplyTo,
} from "../../runtime/actor.ts";
import type { Routine } from "../../runtime/routine.ts";
import { askAll, askEffect } from "../../runtime/routine.ts";
import type { Curves } from "../../../protocol/src/kafka/curves.ts";
import { sumOfCurves } from "../../../protocol/src/kafka/curves.ts";
import { SerialQueue } from "../../runtime/serial-queue.ts";
import { seriesRef } from "../series/messages.ts";
import { EventLog } from "./event-log.ts";
import type { HistoryBounds } from "./history-file.ts";
import { HistoryFile, historyBounds } from "./history-file.ts";
import type { HistoryProtocol, HistorySettings } from "./messages.ts";
import { historyKind } from "./messages.ts";
import { assignmentSearch, eventSearch } from "./search.ts";

const SEARCHES_WAITING_MAX = 16;
const CURVES_WITHIN_MS = 5_000;
/** Size limit of the assignments, relative to that of the other events. */
const ASSIGNMENTS_SHARE = 1 / 4;

type Self = HistoryProtocol & { writeDue: Cast<Record<string, never>> };

export class History implements Handlers<Self> {
  readonly #out: Outbox<Self>;
  readonly #environment: Environment;
  readonly #events: EventLog<HistoryEvent>;
  /** Opened on first use, so a node without groups has no directory for it. */
  readonly #assignments: EventLog<GroupAssigned>;
  readonly #writes: SerialQueue;
  readonly #searches: SerialQueue;
  #isDue = false;

  constructor(
    { directory }: HistorySettings,
    out: Outbox<Self>,
    environment: Environment,
    bounds: HistoryBounds = historyBounds,
  ) {
    this.#out = out;
    this.#environment = environment;
    const writeIn = this.#writeIn.bind(this);
    this.#events = new EventLog(new HistoryFile(directory, bounds), out, writeIn);
    // Earlier releases ignore any partition of the history's name, so a downgrade is safe.
    const assignments = new HistoryFile(
      directory.replace(/0$/, "1"),
      { ...bounds, bytesMax: bounds.bytesMax * ASSIGNMENTS_SHARE },
      { hasOffsets: false },
    );
    this.#assignments = new EventLog(assignments, out, writeIn);
    this.#writes = new SerialQueue(out);
    this.#searches = new SerialQueue(out);
    this.#writes.enter(() => this.#events.open());
  }

  onNoted({ events }: Self["noted"]["args"]): void {
    const nowMs = this.#environment.wallMs();
    this.#events.add(events.map((each) => (each.atMs > 0 ? each : { ...each, atMs: nowMs })));
  }

  onAssigned(assignment: GroupAssigned): void {
    this.#assignments.add([assignment]);
  }

  // ------------------------------------------------------------ writing

  #writeIn(ms: number): void {
    if (this.#isDue) return;
    this.#isDue = true;
    this.#out.startTimer("write", ms, "writeDue", {});
  }

  onWriteDue(): void {
    this.#isDue = false;
    this.#writes.enter(() => this.#write());
  }

  onFlush(_: Self["flush"]["args"], replyTo: ReplyTo<null>): void {
    const write = this.#write.bind(this);
    const out = this.#out;
    this.#writes.enter(function* () {
      yield* write();
      out.reply(replyTo, null);
    });
  }

  *#write(): Routine<void> {
    yield* this.#events.write();
    if (this.#assignments.hasUnwritten) yield* this.#assignments.write();
  }

  // ------------------------------------------------------------ searching

  onFind(query: HistoryQuery, replyTo: ReplyTo<HistoryFound>): void {
    const out = this.#out;
    // Searches run one at a time, since each may scan the whole history.
    if (this.#searches.waiting >= SEARCHES_WAITING_MAX) {
      return out.reply(replyTo, { events: [], isCut: true, sinceMs: null });
    }
    const search = this.#search.bind(this);
    const enter = (): void =>
      this.#searches.enter(function* () {
        out.reply(replyTo, yield* search(query));
      });
    const assignments = this.#assignments;
    if (query.assignment !== true || assignments.isOpen) return enter();
    // Opening truncates a torn write, so it must not overlap with writing.
    this.#writes.enter(function* () {
      yield* assignments.open();
      enter();
    });
  }

  *#search(query: HistoryQuery): Routine<HistoryFound> {
    const clock = query.clock === true && { nowMs: this.#environment.wallMs() };
    const found = yield* this.#events.find(eventSearch(query));
    const curves = yield* this.#curves(query);
    return { ...found, ...clock, ...(curves && { curves }), ...(yield* this.#assignment(query)) };
  }

  *#assignment({
    assignment: isWanted,
    group,
    toMs = Infinity,
  }: HistoryQuery): Routine<Partial<HistoryFound>> {
    if (isWanted !== true || group === undefined) return {};
    const { events, sinceMs } = yield* this.#assignments.find(assignmentSearch(group, toMs));
    const [assignment] = events;
    return {
      ...(assignment && { assignment }),
      ...(sinceMs !== null && { assignmentsSinceMs: sinceMs }),
    };
  }

  /** Sums the curves from all workers that have partitions. */
  *#curves({ topic, group, total, curves: span }: HistoryQuery): Routine<Curves | undefined> {
    const about = group !== undefined ? { group } : topic !== undefined ? { topic } : {};
    if (span === undefined || ((group ?? topic) === undefined && total !== true)) return undefined;
    const { workerCount } = this.#out;
    const asked = Array.from({ length: workerCount }, (_, index) =>
      askEffect(seriesRef(index), "read", { ...about, span }, CURVES_WITHIN_MS),
    );
    const replies = yield* askAll<Curves | null>(asked);
    return sumOfCurves(
      replies.flatMap((each) => (each.ok && each.value !== null ? each.value : [])),
    );
  }
}

export const historyActor: ActorKind<Self, HistorySettings> = {
  kind: historyKind,
  create: (settings, out, environment) => new History(settings, out, environment),
  placeOn: (_key, _workerCount, metadataWorkerIndex) => metadataWorkerIndex,
  // Casts are never rejected. The actor limits its own queue of events.
  mailbox: { messagesMax: 10_000_000, bytesMax: 1024 * 1024 * 1024 },
};
