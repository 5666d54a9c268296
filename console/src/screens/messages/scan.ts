// Runs a search through a topic. It can be stopped and continued, and it resumes after an outage.

import { signal } from "@preact/signals";
import type { KafkaRecord, RecordSearchEvent } from "../../api/operations.ts";
import type { ApiFailure, ParametersOf } from "../../kit/index.ts";
import { failureFrom, followEvents } from "../../kit/index.ts";

/** The page drops the records that it loaded first beyond this number. */
const RECORDS_MAX = 50_000;

export type ScanState = {
  /** Undefined until the server responds. */
  readonly records: readonly KafkaRecord[] | undefined;
  readonly matched: number;
  readonly scanned: number;
  readonly remaining: number;
  readonly tookMs: number;
  readonly notices: readonly string[];
  readonly status: "running" | "stopped" | "complete";
  readonly error: ApiFailure | undefined;
  readonly failingSinceMs: number | undefined;
};

export class Scan {
  readonly state = signal<ScanState>({
    ...{ records: undefined, matched: 0, scanned: 0, remaining: 0, tookMs: 0, notices: [] },
    ...{ status: "running", error: undefined, failingSinceMs: undefined },
  });
  readonly #parameters: ParametersOf<"searchRecords">;
  readonly #limit: number;
  #cursor: string | undefined;
  #running: AbortController | undefined;

  constructor(parameters: ParametersOf<"searchRecords">, limit: number) {
    this.#parameters = parameters;
    this.#limit = limit;
  }

  /** Looks for the next `limit` records. */
  start(): void {
    this.#running?.abort();
    this.#running = new AbortController();
    const wanted = this.state.peek().matched + this.#limit;
    let [before, startMs] = [this.state.peek(), 0];
    this.#update({ status: "running" });
    void followEvents("searchRecords", {
      signal: this.#running.signal,
      parameters: () => {
        [before, startMs] = [this.state.peek(), performance.now()];
        const limit = Math.max(1, wanted - before.matched);
        return { ...this.#parameters, limit, cursor: this.#cursor };
      },
      onEvent: (event) => this.#take(event, before, performance.now() - startMs),
      onFailure: (failure) => this.#fail(failure),
    });
  }

  stop(status: ScanState["status"] = "stopped"): void {
    this.#running?.abort();
    const { records, error } = this.state.peek();
    this.#update({ status, records: records ?? (error === undefined ? [] : undefined) });
  }

  /** The server counts from the start of each request, so `before` is the state at that time. */
  #take(
    { data, progress, is_last, error }: RecordSearchEvent,
    before: ScanState,
    tookMs: number,
  ): void {
    const { records = [], notices } = this.state.peek();
    this.#cursor = progress.cursor ?? undefined;
    this.#update({
      records: data.length === 0 ? records : [...records, ...data].slice(-RECORDS_MAX),
      matched: before.matched + progress.matched,
      scanned: before.scanned + progress.scanned,
      remaining: progress.total - progress.scanned,
      tookMs: before.tookMs + tookMs,
      notices: [...new Set([...notices, ...progress.notices])],
      ...(error === null && { error: undefined, failingSinceMs: undefined }),
    });
    if (error !== null) this.#fail(failureFrom(error));
    if (progress.cursor === null) this.stop("complete");
    else if (is_last && error === null) this.stop();
  }

  #fail(error: ApiFailure): void {
    this.#update({ error, failingSinceMs: this.state.peek().failingSinceMs ?? Date.now() });
    if (!error.isTemporary) this.stop();
  }

  #update(changes: Partial<ScanState>): void {
    this.state.value = { ...this.state.peek(), ...changes };
  }
}
