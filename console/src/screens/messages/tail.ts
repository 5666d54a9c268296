// Follows a topic's new records. While it's paused, it holds no connection.

import { signal } from "@preact/signals";
import type { KafkaRecord, RecordTailEvent } from "../../api/operations.ts";
import type { ApiFailure, ParametersOf } from "../../kit/index.ts";
import { failureFrom, followEvents } from "../../kit/index.ts";

const RECORDS_MAX = 5_000;
/** Existing records to start with. */
const FIRST_RECORDS = 20;
const RATE_WINDOW_MS = 3_000;

export type TailState = {
  /** Newest first. Undefined until the server responds. */
  readonly records: readonly KafkaRecord[] | undefined;
  /** New records, without those that the tail started with. */
  readonly received: number;
  /** Records that the server passed over, because they came faster than anyone can read. */
  readonly skipped: number;
  readonly perSecond: number;
  readonly notices: readonly string[];
  readonly error: ApiFailure | undefined;
  readonly failingSinceMs: number | undefined;
};

export class Tail {
  readonly state = signal<TailState>({
    ...{ records: undefined, received: 0, skipped: 0, perSecond: 0, notices: [] },
    ...{ error: undefined, failingSinceMs: undefined },
  });
  readonly #parameters: ParametersOf<"tailRecords">;
  #cursor: string | undefined;
  /** Records since the rate was last computed. Undefined before a connection's first event. */
  #counted: number | undefined;

  constructor(parameters: ParametersOf<"tailRecords">) {
    this.#parameters = parameters;
  }

  /** Continues after the last record. Returns a function that pauses. */
  follow(): () => void {
    const running = new AbortController();
    void followEvents("tailRecords", {
      signal: running.signal,
      parameters: () => {
        this.#counted = undefined;
        const start =
          this.#cursor === undefined ? { last: FIRST_RECORDS } : { cursor: this.#cursor };
        return { ...this.#parameters, ...start };
      },
      onEvent: (event) => {
        const failure = event.error && failureFrom(event.error);
        if (failure === null) this.#take(event);
        else this.#fail(failure);
        if (failure?.isTemporary === false) running.abort();
      },
      onFailure: (failure) => this.#fail(failure),
    });
    const timer = setInterval(() => {
      const perSecond = Math.round(((this.#counted ?? 0) * 10_000) / RATE_WINDOW_MS) / 10;
      this.#counted &&= 0;
      this.state.value = { ...this.state.peek(), perSecond };
    }, RATE_WINDOW_MS);
    return () => {
      running.abort();
      clearInterval(timer);
    };
  }

  #take({ data, skipped, cursor, notices }: RecordTailEvent): void {
    const state = this.state.peek();
    const isFirst = state.records === undefined;
    this.#cursor = cursor;
    this.#counted = this.#counted === undefined ? 0 : this.#counted + data.length + skipped;
    this.state.value = {
      ...{ ...state, notices, error: undefined, failingSinceMs: undefined },
      records: [...data.toReversed(), ...(state.records ?? [])].slice(0, RECORDS_MAX),
      received: isFirst ? 0 : state.received + data.length,
      skipped: isFirst ? 0 : state.skipped + skipped,
    };
  }

  #fail(error: ApiFailure): void {
    const state = this.state.peek();
    this.state.value = { ...state, error, failingSinceMs: state.failingSinceMs ?? Date.now() };
  }
}
