// Resolves names, patterns and partition lists from the command line to what exists in the cluster.

import { nearestName } from "../../../protocol/src/base/nearest-name.ts";
import { Complaint, notUnderstood } from "../frame/exit-codes.ts";
import { wholeNumberOf } from "../frame/given.ts";
import { isPattern, patternOf } from "../frame/pattern.ts";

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
      throw new Complaint(`no ${kind} fits "${word}"; gofka ${kind}s list shows which there are`);
    }
    const nearest = nearestName(word, existing);
    const hint =
      nearest === undefined
        ? `gofka ${kind}s list shows all that you may see`
        : `did you mean "${nearest}"?`;
    throw new Complaint(`there is no ${kind} "${word}"; ${hint}`);
  }
  return existing.filter(patternOf(words));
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
    partitions: numbers.map((each) => wholeNumberOf(`"${word}"`, each, { max: 0x7fff_ffff })),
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
      throw new Complaint(
        `${topic} has no partition ${missing}; gofka topics describe ${topic} shows which there are`,
      );
    }
    return partitions
      .filter(({ partition }) => wholly.has(topic) || some.has(partition))
      .map((each) => ({ ...each, topic }));
  });
}

/** Parses a comma-separated list of broker IDs. */
export function brokersOf(name: string, text: string): readonly number[] {
  const ids = text.split(",").map((each) => wholeNumberOf(name, each.trim(), { max: 0x7fff_ffff }));
  if (new Set(ids).size < ids.length) throw notUnderstood(`${name} names a broker twice: ${text}`);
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
    throw notUnderstood(`--state takes ${known.join(", ")}, not "${text}"`);
  });
}
