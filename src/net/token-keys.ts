// The keys that sign tokens, as somebody publishes them: a JWKS at a URL or in a file. It is asked for again and again, and
// the last one that could be read holds.

import { promises as files } from "node:fs";
import { clearTimeout, monotonicMs, setTimeout } from "../../protocol/src/base/timers.ts";
import { reasonOf, textOf } from "../../protocol/src/adapters/fetch-answer.ts";

export type TokenKeySource = {
  readonly jwksUrl: string;
  readonly refreshMs: number;
  readonly retryMs: number;
  readonly retryMaxMs: number;
};

const ANSWER_WITHIN_MS = 10_000;

type Events = {
  /** Null: there was a reason to look, and there is nothing new. */
  read(text: string | null): void;
  /** Not for each time that it fails in the same way. */
  failed(why: string): void;
};

export class TokenKeyFollower {
  readonly #source: TokenKeySource;
  readonly #events: Events;
  #timer: NodeJS.Timeout | undefined;
  #isOver = false;
  #isLooking = false;
  /** Somebody waits for what comes of it. */
  #isAwaited = false;
  #lookedMs = -Infinity;
  #last: string | undefined;
  /** What went wrong the last time, if anything did. */
  #failure: string | undefined;
  #pauseMs: number;

  constructor(source: TokenKeySource, events: Events) {
    this.#source = source;
    this.#events = events;
    this.#pauseMs = source.retryMs;
    void this.#look();
  }

  stop(): void {
    this.#isOver = true;
    clearTimeout(this.#timer);
  }

  /**
   * A token is signed by a key that is not known. Anybody can show one, so the source is not asked for that more often than
   * while it gives no answer at all.
   */
  lookSoon(): void {
    this.#isAwaited = true;
    if (this.#isLooking || this.#isOver) return;
    // Without any keys the next look is near.
    if (this.#last === undefined) return;
    const isTooSoon = monotonicMs() - this.#lookedMs < this.#source.retryMaxMs;
    if (isTooSoon) return this.#tellAwaiting();
    clearTimeout(this.#timer);
    void this.#look();
  }

  #tellAwaiting(): void {
    if (this.#isAwaited) this.#events.read(null);
    this.#isAwaited = false;
  }

  async #look(): Promise<void> {
    const { jwksUrl, refreshMs, retryMs, retryMaxMs } = this.#source;
    this.#isLooking = true;
    let nextMs = refreshMs;
    try {
      const text = await fetchText(jwksUrl);
      if (this.#isOver) return;
      if (text !== this.#last) {
        this.#isAwaited = false;
        this.#events.read(text);
      }
      this.#last = text;
      this.#failure = undefined;
      this.#pauseMs = retryMs;
    } catch (error) {
      if (this.#isOver) return;
      const failure = reasonOf(error);
      if (failure !== this.#failure) this.#events.failed(failure);
      this.#failure = failure;
      nextMs = this.#pauseMs;
      this.#pauseMs = Math.min(2 * this.#pauseMs, retryMaxMs);
    }
    this.#isLooking = false;
    this.#lookedMs = monotonicMs();
    if (this.#last !== undefined) this.#tellAwaiting();
    this.#timer = setTimeout(() => void this.#look(), Math.max(nextMs, 1)).unref();
  }
}

async function fetchText(url: string): Promise<string> {
  if (url.startsWith("file:")) return await files.readFile(new URL(url), "utf8");
  const answer = await fetch(url, {
    redirect: "error",
    signal: AbortSignal.timeout(ANSWER_WITHIN_MS),
  });
  if (!answer.ok) throw new Error(`the answer is ${answer.status}`);
  const text = await textOf(answer);
  if (text === null) throw new Error("the answer is too long");
  return text;
}
