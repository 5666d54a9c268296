// A group consumer's subscription: topic names, a pattern that the client matches against
// periodically refreshed metadata, or a pattern that the coordinator matches.

import type { TimerHandle } from "../../../../protocol/src/ports.ts";
import type { Cluster } from "../cluster.ts";

/** `serverPattern` uses RE2/J syntax (KIP-848). */
export type SubscriptionChoice =
  | readonly string[]
  | RegExp
  | { readonly matches: (name: string) => boolean }
  | { readonly serverPattern: string };

/** Refresh interval while a subscribed topic doesn't exist. */
const MISSING_AGAIN_MS = 1_000;
/** Patterns never match internal topics (`exclude.internal.topics`). */
const internalTopics: ReadonlySet<string> = new Set(["__consumer_offsets", "__transaction_state"]);

export class Subscription {
  private readonly cluster: Cluster;
  private readonly maxAgeMs: number;
  private readonly alsoWatched: () => readonly string[];
  private readonly refreshed: () => void;
  private choice: SubscriptionChoice = [];
  private names: readonly string[] = [];
  /** False until the client has matched its pattern against the topics for the first time. */
  isKnown = true;
  private timer: TimerHandle | undefined;
  private turn = 0;

  /** Calls `refreshed` after each metadata refresh. */
  constructor(
    cluster: Cluster,
    maxAgeMs: number,
    alsoWatched: () => readonly string[],
    refreshed: () => void,
  ) {
    this.cluster = cluster;
    this.maxAgeMs = maxAgeMs;
    this.alsoWatched = alsoWatched;
    this.refreshed = refreshed;
  }

  /** Sorted, without duplicates. */
  get topics(): readonly string[] {
    return this.names;
  }

  /** Null unless the coordinator matches the pattern. */
  get serverPattern(): string | null {
    return "serverPattern" in this.choice ? this.choice.serverPattern : null;
  }

  choose(choice: SubscriptionChoice): void {
    this.choice = choice;
    this.isKnown = matcherOf(choice) === undefined;
    if ("serverPattern" in choice) this.names = [];
    else if (matcherOf(choice) === undefined)
      this.names = [...new Set(choice as readonly string[])].sort();
    this.refresh();
  }

  stop(): void {
    this.turn += 1;
    if (this.timer !== undefined) this.cluster.ports.clock.stopTimer(this.timer);
    this.timer = undefined;
  }

  private refresh(attempt = 1): void {
    this.stop();
    const { turn, choice } = this;
    const matches = matcherOf(choice);
    const wanted =
      matches !== undefined ? null : [...new Set([...this.names, ...this.alsoWatched()])];
    this.cluster.refresh(wanted, (outcome) => {
      if (turn !== this.turn) return;
      if (!outcome.ok) {
        return this.cluster.backOff(attempt, () => {
          if (turn === this.turn) this.refresh(attempt + 1);
        });
      }
      if (matches !== undefined) this.match(matches);
      this.waitForNext();
      this.refreshed();
    });
  }

  private match(matches: (name: string) => boolean): void {
    const names = this.cluster.topicNames().filter((name) => !internalTopics.has(name));
    this.names = names.filter(matches).sort();
    this.isKnown = true;
  }

  private waitForNext(): void {
    const isMissing = this.names.some((name) => this.cluster.topic(name) === undefined);
    const delayMs = isMissing ? Math.min(MISSING_AGAIN_MS, this.maxAgeMs) : this.maxAgeMs;
    this.timer = this.cluster.ports.clock.startTimer(delayMs, () => this.refresh());
  }
}

/** Returns undefined for topic names and server-side patterns. */
function matcherOf(choice: SubscriptionChoice): ((name: string) => boolean) | undefined {
  // Use `search`: with the g flag, `test` would resume where the last match ended.
  if (choice instanceof RegExp) return (name) => name.search(choice) >= 0;
  return "matches" in choice ? choice.matches : undefined;
}
