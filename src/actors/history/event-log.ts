// Writes events to one set of history files, in small batches. A full or failing disk never stops
// the node: the newest events stay in memory until they can be written, and older ones are dropped.

import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import type { Outbox } from "../../runtime/actor.ts";
import type { Routine } from "../../runtime/routine.ts";
import { attempt } from "../../runtime/routine.ts";
import type { HistoryFile, StoredEvent } from "./history-file.ts";
import type { Found, Search } from "./search.ts";
import { findEvents } from "./search.ts";

/** Events that are written together compress better. */
const WRITE_AFTER_MS = 200;
const AGAIN_AFTER_MS = 10_000;
const BATCH_CHARACTERS = 256 * 1024;
/** Limit on unwritten events. Beyond it, the oldest are dropped. */
const WAITING_CHARACTERS_MAX = 4 * 1024 * 1024;

/** An event and its JSON text. */
type PendingEvent<Event> = { readonly event: Event; readonly text: string };

export class EventLog<Event extends StoredEvent> {
  readonly #file: HistoryFile;
  readonly #out: Pick<Outbox<never>, "log">;
  /** Asks the owner to call `write` after a delay. */
  readonly #writeIn: (ms: number) => void;
  #waiting: PendingEvent<Event>[] = [];
  #characters = 0;
  #lost = 0;
  /** Set so that only the first of consecutive failures is logged. */
  #isFailing = false;

  constructor(file: HistoryFile, out: Pick<Outbox<never>, "log">, writeIn: (ms: number) => void) {
    this.#file = file;
    this.#out = out;
    this.#writeIn = writeIn;
  }

  get isOpen(): boolean {
    return this.#file.isOpen;
  }

  get hasUnwritten(): boolean {
    return this.#waiting.length > 0;
  }

  add(events: readonly Event[]): void {
    for (const event of events) {
      if (this.#file.has(event)) continue;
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

  *open(): Routine<void> {
    const opened = yield* attempt(this.#file.open());
    if (!opened.ok) return this.#failed(opened);
    this.#isFailing = false;
    const fresh = this.#waiting.filter(({ event }) => !this.#file.has(event));
    this.#waiting = fresh;
    this.#characters = fresh.reduce((sum, { text }) => sum + text.length, 0);
  }

  *write(): Routine<void> {
    if (!this.#file.isOpen) yield* this.open();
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

  #nextBatch(): readonly PendingEvent<Event>[] {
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

  *find(search: Search<Event>): Routine<Found<Event>> {
    const waiting = this.#waiting.map(({ event }) => event);
    return yield* findEvents(search, this.#file.segments, waiting);
  }
}
