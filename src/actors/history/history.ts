// A node's history: a record of what changed and why. Events are written in small batches. A full
// or failing disk never stops the node: the newest events stay in memory until they can be written,
// and older ones are dropped.

import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import type { HistoryEvent } from "../../../protocol/src/kafka/history-event.ts";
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
import { askAll, askEffect, attempt } from "../../runtime/routine.ts";
import type { Curves } from "../../../protocol/src/kafka/curves.ts";
import { sumOfCurves } from "../../../protocol/src/kafka/curves.ts";
import { SerialQueue } from "../../runtime/serial-queue.ts";
import { seriesRef } from "../series/messages.ts";
import type { HistoryBounds } from "./history-file.ts";
import { HistoryFile, historyBounds } from "./history-file.ts";
import type { HistoryProtocol, HistorySettings } from "./messages.ts";
import { historyKind } from "./messages.ts";
import { findEvents } from "./search.ts";

/** Events that are written together compress better. */
const WRITE_AFTER_MS = 200;
const AGAIN_AFTER_MS = 10_000;
const BATCH_CHARACTERS = 256 * 1024;
/** Limit on unwritten events. Beyond it, the oldest are dropped. */
const WAITING_CHARACTERS_MAX = 4 * 1024 * 1024;
const SEARCHES_WAITING_MAX = 16;
const CURVES_WITHIN_MS = 5_000;

type Self = HistoryProtocol & { writeDue: Cast<Record<string, never>> };
/** An event and its JSON text. */
export type PendingEvent = { readonly event: HistoryEvent; readonly text: string };

export class History implements Handlers<Self> {
  readonly #out: Outbox<Self>;
  readonly #environment: Environment;
  readonly #file: HistoryFile;
  readonly #writes: SerialQueue;
  readonly #searches: SerialQueue;
  #waiting: PendingEvent[] = [];
  #characters = 0;
  #isDue = false;
  #lost = 0;
  /** Set so that only the first of consecutive failures is logged. */
  #isFailing = false;

  constructor(
    { directory }: HistorySettings,
    out: Outbox<Self>,
    environment: Environment,
    bounds: HistoryBounds = historyBounds,
  ) {
    this.#out = out;
    this.#environment = environment;
    this.#file = new HistoryFile(directory, bounds);
    this.#writes = new SerialQueue(out);
    this.#searches = new SerialQueue(out);
    this.#writes.enter(() => this.#open());
  }

  onNoted({ events }: Self["noted"]["args"]): void {
    const nowMs = this.#environment.wallMs();
    for (const each of events) {
      if (this.#file.has(each)) continue;
      const event = each.atMs > 0 ? each : { ...each, atMs: nowMs };
      const text = JSON.stringify(event);
      this.#waiting.push({ event, text });
      this.#characters += text.length;
    }
    this.#forgetOldest();
    this.#writeIn(this.#isFailing ? AGAIN_AFTER_MS : WRITE_AFTER_MS);
  }

  #forgetOldest(): void {
    let gone = 0;
    while (this.#characters > WAITING_CHARACTERS_MAX && gone < this.#waiting.length) {
      this.#characters -= this.#waiting[gone++]!.text.length;
    }
    if (gone === 0) return;
    this.#waiting = this.#waiting.slice(gone);
    this.#lost += gone;
  }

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

  // ------------------------------------------------------------ writing

  *#open(): Routine<void> {
    const opened = yield* attempt(this.#file.open());
    if (!opened.ok) return this.#failed(opened);
    this.#isFailing = false;
    const fresh = this.#waiting.filter(({ event }) => !this.#file.has(event));
    this.#waiting = fresh;
    this.#characters = fresh.reduce((sum, { text }) => sum + text.length, 0);
  }

  *#write(): Routine<void> {
    if (!this.#file.isOpen) yield* this.#open();
    while (this.#file.isOpen && this.#waiting.length > 0) {
      const batch = this.#nextBatch();
      const events = batch.map(({ event }) => event);
      const texts = batch.map(({ text }) => text);
      const written = yield* attempt(this.#file.append(events, texts));
      const outcome = written.ok ? written.value : written;
      if (!outcome.ok) return this.#failed(outcome);
      // During the write, new events may have been added and the oldest dropped.
      const done = new Set(batch);
      this.#waiting = this.#waiting.filter((each) => !done.has(each));
      this.#characters = this.#waiting.reduce((sum, { text }) => sum + text.length, 0);
      this.#isFailing = false;
    }
    if (this.#lost === 0) return;
    this.#out.log("warn", "dropped history events that couldn't be written", {
      events: this.#lost,
    });
    this.#lost = 0;
  }

  #nextBatch(): readonly PendingEvent[] {
    let characters = 0;
    const end = this.#waiting.findIndex(({ text }) => {
      characters += text.length;
      return characters > BATCH_CHARACTERS;
    });
    return end < 0 ? this.#waiting : this.#waiting.slice(0, Math.max(end, 1));
  }

  #failed(fault: Outcome<unknown> & { ok: false }): void {
    if (!this.#isFailing) {
      this.#out.log("warn", "cannot write the history; its newest events are kept in memory", {
        fault: fault.fault,
        detail: fault.detail,
      });
    }
    this.#isFailing = true;
    this.#writeIn(AGAIN_AFTER_MS);
  }

  // ------------------------------------------------------------ searching

  onFind(query: HistoryQuery, replyTo: ReplyTo<HistoryFound>): void {
    const out = this.#out;
    // Searches run one at a time, since each may scan the whole history.
    if (this.#searches.waiting >= SEARCHES_WAITING_MAX) {
      return out.reply(replyTo, { events: [], isCut: true, sinceMs: null });
    }
    const search = this.#search.bind(this);
    this.#searches.enter(function* () {
      out.reply(replyTo, yield* search(query));
    });
  }

  *#search(query: HistoryQuery): Routine<HistoryFound> {
    const waiting = this.#waiting.map(({ event }) => event);
    const found = yield* findEvents(query, this.#file.segments, waiting);
    const curves = yield* this.#curves(query);
    return curves === undefined ? found : { ...found, curves };
  }

  /** Sums the curves from all workers that have partitions. */
  *#curves({ topic, group, curves: span }: HistoryQuery): Routine<Curves | undefined> {
    if (span === undefined || (topic === undefined && group === undefined)) return undefined;
    const about = group === undefined ? { topic: topic ?? "" } : { group };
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
