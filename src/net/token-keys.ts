// Polls a URL or a file for the keys that sign OAuth tokens (JWKS). If a refresh fails, the last
// key set stays in use.

import { promises as files } from "node:fs";
import { clearTimeout, monotonicMs, setTimeout } from "../../protocol/src/base/timers.ts";
import { reasonOf, textOf } from "../../protocol/src/adapters/http-response.ts";

export type TokenKeySource = {
  readonly jwksUrl: string;
  readonly refreshMs: number;
  readonly retryMs: number;
  readonly retryMaxMs: number;
};

const TIMEOUT_MS = 10_000;

type Events = {
  /** Delivers a changed key set, or null if a requested refresh found nothing new. */
  read(text: string | null): void;
  /** Called once for a series of identical failures. */
  failed(reason: string): void;
};

export class TokenKeyFollower {
  readonly #source: TokenKeySource;
  readonly #events: Events;
  #timer: NodeJS.Timeout | undefined;
  #isStopped = false;
  #isRefreshing = false;
  /** Whether a login is waiting for the next refresh. */
  #isAwaited = false;
  #refreshedMs = -Infinity;
  #last: string | undefined;
  /** The error of the last refresh, if it failed. */
  #failure: string | undefined;
  #backoffMs: number;

  constructor(source: TokenKeySource, events: Events) {
    this.#source = source;
    this.#events = events;
    this.#backoffMs = source.retryMs;
    void this.#refresh();
  }

  stop(): void {
    this.#isStopped = true;
    clearTimeout(this.#timer);
  }

  /**
   * Refreshes early because a token has an unknown key. Any client can trigger this, so it fetches
   * at most once every `retryMaxMs`.
   */
  refreshSoon(): void {
    this.#isAwaited = true;
    if (this.#isRefreshing || this.#isStopped) return;
    // Until the first success, a retry is already scheduled.
    if (this.#last === undefined) return;
    const isTooSoon = monotonicMs() - this.#refreshedMs < this.#source.retryMaxMs;
    if (isTooSoon) return this.#reportUnchanged();
    clearTimeout(this.#timer);
    void this.#refresh();
  }

  #reportUnchanged(): void {
    if (this.#isAwaited) this.#events.read(null);
    this.#isAwaited = false;
  }

  async #refresh(): Promise<void> {
    const { jwksUrl, refreshMs, retryMs, retryMaxMs } = this.#source;
    this.#isRefreshing = true;
    let nextMs = refreshMs;
    try {
      const text = await fetchText(jwksUrl);
      if (this.#isStopped) return;
      if (text !== this.#last) {
        this.#isAwaited = false;
        this.#events.read(text);
      }
      this.#last = text;
      this.#failure = undefined;
      this.#backoffMs = retryMs;
    } catch (error) {
      if (this.#isStopped) return;
      const failure = reasonOf(error);
      if (failure !== this.#failure) this.#events.failed(failure);
      this.#failure = failure;
      nextMs = this.#backoffMs;
      this.#backoffMs = Math.min(2 * this.#backoffMs, retryMaxMs);
    }
    this.#isRefreshing = false;
    this.#refreshedMs = monotonicMs();
    if (this.#last !== undefined) this.#reportUnchanged();
    this.#timer = setTimeout(() => void this.#refresh(), Math.max(nextMs, 1)).unref();
  }
}

async function fetchText(url: string): Promise<string> {
  if (url.startsWith("file:")) return await files.readFile(new URL(url), "utf8");
  const response = await fetch(url, {
    redirect: "error",
    signal: AbortSignal.timeout(TIMEOUT_MS),
  });
  if (!response.ok) throw new Error(`HTTP status ${response.status}`);
  const text = await textOf(response);
  if (text === null) throw new Error("the response is too large");
  return text;
}
