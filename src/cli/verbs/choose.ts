// Resolves names, patterns and partition lists from the command line to what exists in the cluster.

import { nearestName } from "../../../protocol/src/base/nearest-name.ts";
import { CommandError, usageError } from "../frame/errors.ts";
import { integerOf } from "../frame/given.ts";
import { notOneOf } from "../options.ts";

/**
 * Returns the matching names in the order of `existing`. Throws with a suggestion for an unknown
 * name.
 */
export function chooseNames(
  kind: string,
  words: readonly string[],
  existing: readonly string[],
): readonly string[] {
  const known = new Set(existing);
  for (const word of words) {
    if (known.has(word)) continue;
    if (isPattern(word)) {
      if (existing.some(patternOf([word]))) continue;
      throw new CommandError(
        `no ${kind} matches "${word}"; run '${listCommandOf(kind)}' to see all`,
      );
    }
    const nearest = nearestName(word, existing);
    const hint =
      nearest === undefined
        ? `run '${listCommandOf(kind)}' to see all that you can access`
        : `did you mean "${nearest}"?`;
    throw new CommandError(`${kind} "${word}" not found; ${hint}`);
  }
  return existing.filter(patternOf(words));
}

function listCommandOf(kind: string): string {
  return `gofka ${kind === "application" ? "streams" : `${kind}s`} list`;
}

export type ChosenPartitions = {
  readonly topic: string;
  /** Null means all partitions. */
  readonly partitions: readonly number[] | null;
};

/** Parses `orders` or `orders:0,3`, the syntax of Kafka's tools. */
export function partitionsOf(word: string): ChosenPartitions {
  const colon = word.lastIndexOf(":");
  if (colon < 0) return { topic: word, partitions: null };
  const numbers = word.slice(colon + 1).split(",");
  return {
    topic: word.slice(0, colon),
    partitions: numbers.map((each) => integerOf(`"${word}"`, each, { max: 0x7fff_ffff })),
  };
}

type WithPartitions<P> = { readonly name: string; readonly partitions: readonly P[] };

/**
 * Resolves arguments like `orders`, `ord*` and `orders:0,3`, without duplicates. No arguments means
 * all.
 */
export function choosePartitions<P extends { readonly partition: number }>(
  words: readonly string[],
  topics: readonly WithPartitions<P>[],
): readonly (P & { readonly topic: string })[] {
  const names = topics.map(({ name }) => name);
  const chosen = words.map(partitionsOf);
  const whole = chosen.filter(({ partitions }) => partitions === null).map(({ topic }) => topic);
  const isAll = whole.length > 0 || words.length === 0;
  const wholly = new Set(isAll ? chooseNames("topic", whole, names) : []);
  const partly = new Map<string, Set<number>>();
  for (const { topic: word, partitions } of chosen) {
    for (const name of partitions === null ? [] : chooseNames("topic", [word], names)) {
      partly.set(name, new Set([...(partly.get(name) ?? []), ...partitions!]));
    }
  }
  return topics.flatMap(({ name: topic, partitions }) => {
    const some = partly.get(topic) ?? new Set<number>();
    const missing = [...some].find((id) => !partitions.some(({ partition }) => partition === id));
    if (missing !== undefined) {
      throw new CommandError(
        `${topic} has no partition ${missing}; run 'gofka topics describe ${topic}' to see its partitions`,
      );
    }
    return partitions
      .filter(({ partition }) => wholly.has(topic) || some.has(partition))
      .map((each) => ({ ...each, topic }));
  });
}

/** Parses a comma-separated list of broker IDs. */
export function brokersOf(name: string, text: string): readonly number[] {
  const ids = text.split(",").map((each) => integerOf(name, each.trim(), { max: 0x7fff_ffff }));
  if (new Set(ids).size < ids.length) throw usageError(`${name} lists a broker twice: ${text}`);
  return ids;
}

/**
 * Matches state names case-insensitively. Brokers silently ignore unknown states, so they are
 * rejected here.
 */
export function statesIn(typed: readonly string[], known: readonly string[]): readonly string[] {
  return typed.map((text) => {
    const state = known.find((each) => each.toLowerCase() === text.toLowerCase());
    if (state !== undefined) return state;
    throw usageError(notOneOf("--state", known, text));
  });
}

/** Matches names and shell-style patterns with `*` and `?`. An empty list matches everything. */
export function patternOf(words: readonly string[]): (name: string) => boolean {
  if (words.length === 0) return () => true;
  const exact = new Set(words);
  const patterns = words.filter(isPattern).map((word) => {
    // Collapse runs of `*` to avoid catastrophic backtracking on long names.
    const text = word
      .replace(/[\\^$.|+()[\]{}]/g, "\\$&")
      .replace(/\*+/g, ".*")
      .replaceAll("?", ".");
    return new RegExp(`^${text}$`, "s");
  });
  return (name) => exact.has(name) || patterns.some((pattern) => pattern.test(name));
}

export function isPattern(word: string): boolean {
  return /[*?]/.test(word);
}
