// Combines a consumer's `subscribe` calls into one group subscription.

import type { SubscriptionChoice } from "../group/subscription.ts";
import type { PartitionOfTopic } from "./consumer-options.ts";
import type { Rule, Rules } from "./given-options.ts";
import { aFlag, checkEntry, leftOut, namesOf, slipFor } from "./given-options.ts";
import type { OffsetInput } from "./kafka-transaction.ts";
import { offsetOf } from "./kafka-transaction.ts";

/** Options for `consumer.subscribe()`. */
export type SubscribeOptions = {
  /** Topic names, or regular expressions that match them. */
  readonly topics?: readonly (string | RegExp)[];
  /** A single topic name or regular expression. */
  readonly topic?: string | RegExp;
  /**
   * Starts at the earliest message if the group has no committed offset. Applies to all of the
   * consumer's topics. Default: `false`.
   */
  readonly fromBeginning?: boolean;
};

/**
 * A partition for `consumer.assign()`. `offset` defaults to the group's committed offset, then to
 * `offsetReset`.
 */
export type Assignment = PartitionOfTopic & { readonly offset?: OffsetInput };

const aTopic: Rule = {
  wanted: "a name or a regular expression",
  fits: (value) => value instanceof RegExp || (typeof value === "string" && value !== ""),
};
const byAssign = leftOut("use assign to read single partitions");
const subscribeRules: Rules = {
  topics: namesOf(aTopic),
  topic: aTopic,
  fromBeginning: aFlag,
  offsetReset: slipFor("fromBeginning"),
  partition: byAssign,
  // Allow a number: that's the partition count in a topic description.
  partitions: { ...byAssign, fits: (value) => !Array.isArray(value) },
};

export class Subscriptions {
  /** Set by `assign`, which replaces subscriptions. */
  assigned: readonly Assignment[] | undefined;
  readonly #names = new Set<string>();
  readonly #patterns: RegExp[] = [];
  isFromBeginning = false;

  add(options: SubscribeOptions): void {
    checkEntry("subscribe", options, subscribeRules);
    const { topics, topic, fromBeginning } = options;
    if (this.assigned !== undefined)
      throw new TypeError("subscribe() can't be used after assign()");
    const given = [...(topics ?? []), ...(topic ? [topic] : [])];
    if (given.length === 0)
      throw new TypeError('subscribe needs topics, as in { topics: ["orders"] }');
    for (const each of given) {
      if (each instanceof RegExp) this.#patterns.push(each);
      else this.#names.add(each);
    }
    this.isFromBeginning ||= fromBeginning ?? false;
  }

  assign(partitions: readonly Assignment[]): void {
    if (!this.isEmpty)
      throw new TypeError("assign() can be called only once, and not after subscribe()");
    if (partitions.length === 0) throw new TypeError("assign needs partitions");
    for (const { offset } of partitions) if (offset !== undefined) offsetOf(offset);
    this.assigned = partitions.map((each) => ({ ...each, partition: Number(each.partition) }));
  }

  get isEmpty(): boolean {
    return this.assigned === undefined && this.#names.size === 0 && this.#patterns.length === 0;
  }

  get names(): readonly string[] {
    return [...new Set(this.assigned?.map(({ topic }) => topic) ?? this.#names)];
  }

  get choice(): SubscriptionChoice {
    if (this.#patterns.length === 0) return this.names;
    // Use `search`: with the g flag, `test` would resume where the last match ended.
    const matches = (name: string): boolean =>
      this.#names.has(name) || this.#patterns.some((pattern) => name.search(pattern) >= 0);
    return { matches };
  }
}
