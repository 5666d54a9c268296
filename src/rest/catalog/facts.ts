// One kind of fact about every topic or group, cached for as long as it's costly to load. A small
// cluster is asked on every request. A large one is served from the cache, and reloaded in the
// background when a request finds the cache too old. Nothing runs between requests.

import { ClientError } from "../../../clients/node/src/index.ts";
import {
  clearTimeout,
  monotonicMs,
  pause,
  setTimeout,
  wallMs,
} from "../../../protocol/src/base/timers.ts";
import { isDenial } from "../errors.ts";

export type Loaded<Value> = {
  /** By topic name or group id. */
  readonly values: Map<string, Value>;
  /** Reason why some values are missing. */
  readonly error: ClientError | null;
};

export type Known<Value> = {
  readonly values: ReadonlyMap<string, Value>;
  /** Time of the last load of all values, in milliseconds since 1970. Null if there's none. */
  readonly asOfMs: number | null;
  /** Reason why some or all values are missing. */
  readonly error: ClientError | null;
};

export type Source<Value> = {
  /** Null selects all keys. Omits keys that don't exist. */
  load(keys: readonly string[] | null): Promise<Loaded<Value>>;
  /** The cost of loading and keeping a value, counted in partitions. */
  weightOf(value: Value): number;
  /** Time between two loads of all values, in milliseconds per unit of weight. */
  readonly restMs: number;
  /** Called before cached values are served. Rejects if the cluster is unreachable. */
  checkReachable(): Promise<void>;
  /** The facts that supply the keys. */
  readonly base?: Pick<Facts<unknown>, "isLarge" | "known" | "all">;
};

/** Facts up to this weight aren't served from the cache. */
const SMALL_WEIGHT_MAX = 1_000;
/** Values are no longer served once they're this many rests old. */
const RESTS_MAX = 4;
/** Longest wait for figures that a list can do without, on a small and on a large cluster. */
const SMALL_WAIT_MS = 3_000;
const LARGE_WAIT_MS = 60;
const SORTED_WAIT_MS = 20_000;
const PAGE_KEYS_MAX = 500;
const PAGE_REST_MS = 12;
const PAGE_REST_MS_MIN = 1_000;
/** A broker may learn of a change this long after the controller has acknowledged it. */
const SETTLE_MS = 3_000;
const CHANGED_KEYS_MAX = 1_000;
/** A denied request isn't repeated sooner, because each one adds a line to the audit log. */
const DENIED_MS = 30_000;

export class Facts<Value> {
  readonly #source: Source<Value>;
  #values = new Map<string, Value>();
  #error: ClientError | null = null;
  #weight = 0;
  #version = 0;
  #asOfMs: number | null = null;
  /** Start of the last load of all values. This and the following times are monotonic. */
  #loadedMs = -Infinity;
  #deniedMs = -Infinity;
  /** Keys that were loaded on their own, and when. */
  readonly #refreshedMs = new Map<string, number>();
  /** Keys that were written through the API, and when. */
  readonly #changedMs = new Map<string, number>();
  #loading: Promise<void> | undefined;
  #isScheduled = false;
  #clearCount = 0;

  constructor(source: Source<Value>) {
    this.#source = source;
  }

  get weight(): number {
    return this.#weight;
  }

  /** Changes with a load of all values, a write, or a key that appears or disappears. */
  get version(): number {
    return this.#version;
  }

  get isLarge(): boolean {
    return this.#weight > SMALL_WEIGHT_MAX;
  }

  /** The cached values. Doesn't ask the cluster. */
  get known(): Known<Value> {
    return { values: this.#values, asOfMs: this.#asOfMs, error: this.#error };
  }

  get(key: string): Value | undefined {
    return this.#values.get(key);
  }

  /** Returns all values, and waits for them if necessary. Rejects if they can't be loaded. */
  async all(): Promise<Known<Value>> {
    if (this.#isDenied) throw this.#error!;
    const askedMs = monotonicMs();
    if (this.isLarge && askedMs - this.#loadedMs < RESTS_MAX * this.#restMs) {
      await this.#source.checkReachable();
      this.#reloadLater();
    } else await this.#reload();
    if (this.#loadedMs < askedMs) await this.#refresh([...this.#changedMs.keys()]);
    // The cache may have been cleared while this request waited.
    if (this.#loadedMs === -Infinity) await this.#reload();
    return this.known;
  }

  /**
   * Like `all`, for figures that a list can do without: doesn't reject, and doesn't wait long. A
   * list that is sorted or filtered by the figures sets `waits`. A page that shows only a part
   * that rarely changes sets `isIncidental`, and reloads less often.
   */
  async soon({ waits = false, isIncidental = false } = {}): Promise<Known<Value>> {
    const { base } = this.#source;
    if (base?.known.asOfMs === null) await within(SMALL_WAIT_MS, base.all());
    if (waits) await within(SORTED_WAIT_MS, this.all());
    else if (this.isLarge || base?.isLarge === true)
      this.#reloadLater(isIncidental ? RESTS_MAX - 1 : 1);
    else await within(SMALL_WAIT_MS, this.all());
    return this.known;
  }

  /** Call this before reading values after a wait, during which the cache may have been cleared. */
  async ensureLoaded(): Promise<void> {
    if (this.#asOfMs === null) await this.all();
  }

  /** Updates the values of one visible page. Doesn't wait long, and doesn't reject. */
  async freshen(keys: readonly string[]): Promise<void> {
    if (keys.length > PAGE_KEYS_MAX || this.#isDenied) return;
    const weight = this.#weightOf(keys.flatMap((key) => this.#values.get(key) ?? []));
    const dueMs = monotonicMs() - Math.max(PAGE_REST_MS_MIN, weight * PAGE_REST_MS);
    const isDue = (key: string): boolean =>
      this.#changedMs.has(key) || (this.#refreshedMs.get(key) ?? this.#loadedMs) < dueMs;
    await within(LARGE_WAIT_MS, this.#refresh(keys.filter(isDue)));
  }

  /** Makes the next requests load this key again. */
  changed(key: string): void {
    this.#changedMs.set(key, monotonicMs());
    if (this.#changedMs.size > CHANGED_KEYS_MAX) this.clear();
  }

  clear(): void {
    this.#clearCount += 1;
    this.#values = new Map();
    this.#version++;
    this.#weight = 0;
    this.#asOfMs = null;
    this.#loadedMs = -Infinity;
    this.#refreshedMs.clear();
    this.#changedMs.clear();
  }

  get #restMs(): number {
    return this.#weight * this.#source.restMs;
  }

  get #isDenied(): boolean {
    return monotonicMs() - this.#deniedMs < DENIED_MS;
  }

  #weightOf(values: Iterable<Value>): number {
    let weight = 0;
    for (const value of values) weight += this.#source.weightOf(value);
    return weight;
  }

  /** The delay lets the current request finish first. It uses the same connection. */
  #reloadLater(rests = 1): void {
    if (this.#isScheduled || this.#isDenied) return;
    if (monotonicMs() - this.#loadedMs < rests * this.#restMs) return;
    this.#isScheduled = true;
    void pause(LARGE_WAIT_MS)
      .then(() => this.#reload())
      // `#loadAll` has emptied the cache, so the next request runs into the same error.
      .catch(() => {})
      .finally(() => (this.#isScheduled = false));
  }

  #reload(): Promise<void> {
    return (this.#loading ??= this.#loadAll().finally(() => (this.#loading = undefined)));
  }

  async #loadAll(): Promise<void> {
    const [startMs, asOfMs, clearCount] = [monotonicMs(), wallMs(), this.#clearCount];
    const { values, error } = await this.#source.load(null).catch((failure: unknown) => {
      this.clear();
      this.#error = failure instanceof ClientError ? failure : null;
      if (isDenial(failure)) this.#deniedMs = startMs;
      throw failure;
    });
    for (const [key, refreshedMs] of this.#refreshedMs) {
      if (refreshedMs < startMs) this.#refreshedMs.delete(key);
      else copy(key, this.#values, values);
    }
    this.#settle(this.#changedMs.keys(), startMs);
    this.#values = values;
    this.#version++;
    this.#error = error;
    this.#weight = this.#weightOf(values.values());
    this.#asOfMs = asOfMs;
    // A load that overlaps a `clear` may have missed its cause, so the next request loads again.
    this.#loadedMs = clearCount === this.#clearCount ? startMs : -Infinity;
  }

  async #refresh(keys: readonly string[]): Promise<void> {
    if (keys.length === 0) return;
    const startMs = monotonicMs();
    const { values, error } = await this.#source.load(keys);
    for (const key of keys) {
      if (error !== null && !values.has(key)) continue;
      if (startMs < (this.#refreshedMs.get(key) ?? this.#loadedMs)) continue;
      if (this.#changedMs.has(key) || values.has(key) !== this.#values.has(key)) this.#version++;
      copy(key, values, this.#values);
      this.#refreshedMs.set(key, startMs);
    }
    this.#settle(keys, startMs);
  }

  #settle(keys: Iterable<string>, loadedMs: number): void {
    for (const key of keys) {
      if (this.#changedMs.get(key)! + SETTLE_MS < loadedMs) this.#changedMs.delete(key);
    }
  }
}

function copy<Value>(key: string, from: Map<string, Value>, to: Map<string, Value>): void {
  const value = from.get(key);
  if (value === undefined) to.delete(key);
  else to.set(key, value);
}

/** Waits at most `waitMs` for `work`, which then continues. Ignores errors of the cluster. */
async function within(waitMs: number, work: Promise<unknown>): Promise<void> {
  const late = Promise.withResolvers<void>();
  const timer = setTimeout(late.resolve, waitMs);
  try {
    await Promise.race([work, late.promise]);
  } catch (error) {
    if (!(error instanceof ClientError)) throw error;
  } finally {
    clearTimeout(timer);
  }
}
