// Keeps the responses that screens show up to date. Components that ask for the same URL share one
// query, which refreshes while at least one of them is on a visible page.

import { signal } from "@preact/signals";
import { useLayoutEffect, useMemo, useRef } from "preact/hooks";
import type { ApiFailure, BodyOf, OperationId, ParametersOf, ResponseOf } from "./client.ts";
import { asFailure, call, urlOf } from "./client.ts";
import { isPageVisible } from "./visibility.ts";

export type Query<Data> = {
  /** The last response. Stays while refreshing, and during an outage. */
  readonly data: Data | undefined;
  /** Set if the last attempt failed. */
  readonly error: ApiFailure | undefined;
  /** Time of the first of the failed attempts. */
  readonly failingSinceMs: number | undefined;
  readonly refresh: () => void;
};

export type QueryOptions<Body = undefined> = {
  /** Refresh interval in milliseconds. Default: 5,000. `Infinity`: only after a write. */
  readonly everyMs?: number;
  /** Default: 20,000. */
  readonly timeoutMs?: number;
  /** Returns the previous parameters' data until the new data arrives. */
  readonly keepsPrevious?: boolean;
  /** For a POST that only reads, such as a preview. */
  readonly body?: Body;
};

const UNUSED_QUERIES_MAX = 100;
const RETRY_MS = 2_000;
const NOTICE_GAP_MS = 1_000;
/** A query pauses for this multiple of its last duration, so slow ones can't load the cluster. */
const PAUSE_FACTOR = 5;

type State = Omit<Query<unknown>, "refresh">;
const EMPTY: State = { data: undefined, error: undefined, failingSinceMs: undefined };

class SharedQuery {
  readonly state = signal(EMPTY);
  users = 0;
  readonly #load: (signal: AbortSignal) => Promise<unknown>;
  readonly #everyMs: number;
  readonly #timeoutMs: number;
  #running: AbortController | undefined;
  #timer: number | undefined;
  #endedMs = -Infinity;
  #tookMs = 0;
  #isOutdated = true;

  constructor(load: (signal: AbortSignal) => Promise<unknown>, options: QueryOptions<unknown>) {
    this.#load = load;
    this.#everyMs = options.everyMs ?? 5_000;
    this.#timeoutMs = options.timeoutMs ?? 20_000;
  }

  /** Returns a function that ends the use. */
  use(): () => void {
    if (this.users++ === 0) this.refresh();
    return () => {
      if (--this.users === 0) this.#stop();
    };
  }

  /** Loads now. A request in flight is dropped, because it may predate a write. */
  readonly refresh = (): void => {
    this.#stop();
    if (this.users > 0) void this.#run();
  };

  /** Loads soon, but no more often than the cluster can bear. */
  markOutdated(): void {
    if (this.#everyMs === Infinity) return;
    this.#isOutdated = true;
    this.schedule();
  }

  schedule(): void {
    clearTimeout(this.#timer);
    if (this.users === 0 || this.#running !== undefined || document.hidden) return;
    const pauseMs = this.state.peek().error?.isTemporary
      ? RETRY_MS
      : Math.max(this.#isOutdated ? NOTICE_GAP_MS : this.#everyMs, this.#tookMs * PAUSE_FACTOR);
    if (pauseMs === Infinity) return;
    this.#timer = setTimeout(this.refresh, this.#endedMs + pauseMs - performance.now());
  }

  #stop(): void {
    clearTimeout(this.#timer);
    this.#running?.abort();
    this.#running = undefined;
  }

  async #run(): Promise<void> {
    const running = (this.#running = new AbortController());
    const [startMs, sentMs] = [performance.now(), Date.now()];
    this.#isOutdated = false;
    const ended = AbortSignal.any([running.signal, AbortSignal.timeout(this.#timeoutMs)]);
    const next = await this.#load(ended).then(
      (data): State => ({ ...EMPTY, data }),
      (thrown: unknown): State => {
        const error = asFailure(thrown);
        const { data, failingSinceMs = sentMs } = this.state.peek();
        return { data: error.isTemporary ? data : undefined, error, failingSinceMs };
      },
    );
    if (running.signal.aborted) return;
    this.#running = undefined;
    this.#endedMs = performance.now();
    this.#tookMs = this.#endedMs - startMs;
    this.state.value = next;
    this.schedule();
  }
}

const queries = new Map<string, SharedQuery>();

isPageVisible.subscribe(() => {
  for (const query of queries.values()) query.schedule();
});

function sharedQuery(key: string, create: () => SharedQuery): SharedQuery {
  const query = queries.get(key) ?? create();
  // The map's order is the order of last use.
  queries.delete(key);
  const unused = [...queries].filter(([, { users }]) => users === 0);
  for (const [oldest] of unused.slice(0, -UNUSED_QUERIES_MAX)) queries.delete(oldest);
  queries.set(key, query);
  return query;
}

/** Reads an operation, and keeps reading it. With `parameters` null, it reads nothing. */
export function useQuery<Id extends OperationId>(
  id: Id,
  parameters: ParametersOf<Id> | null,
  options: QueryOptions<BodyOf<Id>> = {},
): Query<ResponseOf<Id>> {
  const key = parameters && JSON.stringify([id, urlOf(id, parameters), parameters, options]);
  const query = useMemo(() => {
    if (key === null) return undefined;
    const load = (signal: AbortSignal) => call(id, parameters!, options.body, signal);
    return sharedQuery(key, () => new SharedQuery(load, options));
  }, [key]);
  useLayoutEffect(() => query?.use(), [query]);
  const state = query?.state.value ?? EMPTY;
  const previous = useRef<unknown>(undefined);
  const isWaiting = query !== undefined && state.data === undefined && state.error === undefined;
  if (!isWaiting || options.keepsPrevious !== true) previous.current = state.data;
  const data = previous.current as ResponseOf<Id> | undefined;
  return { ...state, data, refresh: () => query?.refresh() };
}

/** Refreshes the queries in use now, and forgets the others. */
export function refreshQueries(): void {
  for (const [key, query] of queries) {
    if (query.users === 0) queries.delete(key);
    else query.refresh();
  }
}

export function markQueriesOutdated(): void {
  for (const query of queries.values()) query.markOutdated();
}

/** Calls an operation that writes. Refreshes the page's queries even if it fails partway. */
export function mutate<Id extends OperationId>(
  id: Id,
  parameters: ParametersOf<Id>,
  body?: BodyOf<Id>,
): Promise<ResponseOf<Id>> {
  return call(id, parameters, body).finally(refreshQueries);
}
