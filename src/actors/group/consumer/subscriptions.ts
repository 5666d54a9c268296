// Resolves the members' subscriptions against the topic catalog. Any change in the subscribed
// topics bumps the group epoch, which leads to a new target assignment.

import { fnv1a32 } from "../../../../protocol/src/base/hash.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import { NamePattern } from "../../../base/patterns/pattern.ts";
import type { CatalogTopic, TopicCatalog } from "../messages.ts";
import { compareText } from "./assignors.ts";
import type { Change, EpochReason, Refusal } from "./change.ts";
import { patternRecord, refusal } from "./change.ts";
import type { ConsumerGroup, GroupContext, ResolvedPattern } from "./consumer-group.ts";

/** Same as Kafka's `METADATA_REFRESH_INTERVAL_MS`. */
const METADATA_REFRESH_INTERVAL_MS = 3 * 60_000;

export function topicIdsOf(names: readonly string[], topics: TopicCatalog): ReadonlySet<string> {
  const topicIds = new Set<string>();
  for (const name of names) {
    const topic = topics.byName(name);
    if (topic !== undefined) topicIds.add(topic.topicId);
  }
  return topicIds;
}

/** Returns the subscribed topics that exist, sorted by name. */
export function subscribedCatalogTopics(
  group: ConsumerGroup,
  topics: TopicCatalog,
): readonly CatalogTopic[] {
  const names = new Set<string>();
  // Most members have the same subscription, so process each distinct one only once.
  const seen = new Set<string>();
  for (const member of group.members.values()) {
    const list = `${member.subscribedTopicNames.join(",")}/${member.subscribedTopicRegex}`;
    if (seen.has(list)) continue;
    seen.add(list);
    for (const name of group.subscribedTopics(member)) names.add(name);
  }
  const found = [...names].sort(compareText).map((name) => topics.byName(name));
  return found.filter((topic) => topic !== undefined);
}

/**
 * Detects changes in the subscribed topics. Kafka uses a different hash, so a group migrated from
 * Kafka gets one extra epoch bump.
 */
export function hashOf(topics: readonly CatalogTopic[]): bigint {
  if (topics.length === 0) return 0n;
  const text = topics
    .map(({ name, topicId, partitionCount }) => `${name} ${topicId} ${partitionCount}`)
    .join("\n");
  const high = BigInt(fnv1a32(text));
  const low = BigInt(fnv1a32(`${topics.length}\n${text}\n`));
  return BigInt.asIntN(64, (high << 32n) | low);
}

/** Hashes the subscribed topics only if there's a reason or a metadata refresh is due. */
export function bumpEpochIfNeeded(
  change: Change,
  reason: EpochReason | undefined,
  { topics, nowMs }: GroupContext,
): void {
  const { group } = change;
  if (reason === undefined && !group.isMetadataRefreshDue(nowMs)) return;
  const hash = hashOf(subscribedCatalogTopics(group, topics));
  group.scheduleMetadataRefresh(nowMs + METADATA_REFRESH_INTERVAL_MS);
  if (reason === undefined && hash === group.metadataHash) return;
  change.bumpEpoch(hash, reason ?? { cause: "topics changed", member: undefined });
}

// ------------------------------------------------------------ patterns
//
// The coordinator matches each pattern against all topic names and stores the result, which all
// members with that pattern share.

/** Minimum time between refreshes (Kafka's `REGEX_BATCH_REFRESH_MIN_INTERVAL_MS`). */
const REFRESH_INTERVAL_MIN_MS = 10_000;

/** Patterns that the group already has were validated when they were added. */
export function checkPattern(group: ConsumerGroup, pattern: string): Refusal | undefined {
  if (pattern === "" || group.patterns.has(pattern)) return undefined;
  const compiled = NamePattern.compile(pattern);
  if (compiled instanceof NamePattern) return undefined;
  // Drop the position, to match Kafka's message.
  const [problem] = compiled.problem.split(": `");
  return refusal(
    ErrorCode.INVALID_REGULAR_EXPRESSION,
    `SubscribedTopicRegex \`${pattern}\` is not a valid regular expression: ${problem}.`,
  );
}

/** Call after writing a member whose pattern has changed. */
export function switchPattern(
  change: Change,
  oldPattern: string,
  newPattern: string,
  context: GroupContext,
): void {
  dropIfUnused(change, oldPattern);
  if (newPattern === "" || change.group.patterns.has(newPattern)) return;
  change.write(patternRecord(newPattern, resolve(newPattern, context)));
}

export function dropIfUnused(change: Change, pattern: string): void {
  const { group } = change;
  if (!group.patterns.has(pattern) || group.isPatternUsed(pattern)) return;
  change.write({ kind: "pattern", pattern, value: null });
}

/**
 * Resolves all patterns again if the catalog changed or the refresh interval has passed. Doing them
 * together causes a single rebalance. Returns true if any result changed.
 */
export function refreshPatterns(change: Change, context: GroupContext): boolean {
  const { group } = change;
  if (group.patterns.size === 0 || !isRefreshDue(group, context)) return false;
  let isDifferent = false;
  for (const [pattern, old] of [...group.patterns]) {
    const resolved = resolve(pattern, context);
    isDifferent ||= resolved.topics.join() !== old.topics.join();
    change.write(patternRecord(pattern, resolved));
  }
  return isDifferent;
}

function isRefreshDue(group: ConsumerGroup, { settings, topics, wallMs }: GroupContext): boolean {
  let lastMs = 0;
  let version = Infinity;
  for (const resolved of group.patterns.values()) {
    lastMs = Math.max(lastMs, resolved.timestampMs);
    // Use the oldest version, since patterns added later were matched against a newer catalog.
    version = Math.min(version, resolved.version);
  }
  // If the clock was set back, new topics would stay hidden until it caught up.
  if (lastMs > wallMs) return true;
  if (wallMs <= lastMs + REFRESH_INTERVAL_MIN_MS) return false;
  return version < topics.version || wallMs > lastMs + settings.patternRefreshIntervalMs;
}

/**
 * Returns the topics that this heartbeat would match: for a new pattern, and for all if a refresh
 * is due.
 */
export function topicsToMatch(
  group: ConsumerGroup | undefined,
  newPattern: string | null,
  context: GroupContext,
): readonly string[] {
  const known = group?.patterns ?? new Map<string, ResolvedPattern>();
  const patterns = group !== undefined && isRefreshDue(group, context) ? [...known.keys()] : [];
  if (newPattern !== null && newPattern !== "" && !known.has(newPattern)) patterns.push(newPattern);
  return [...new Set(patterns.flatMap((pattern) => resolve(pattern, context).topics))];
}

function resolve(pattern: string, { topics, hidden, wallMs }: GroupContext): ResolvedPattern {
  const compiled = NamePattern.compile(pattern);
  const matched: string[] = [];
  const isHidden = new Set(hidden);
  // A pattern from a log that Kafka wrote may be too large to compile here. It matches nothing.
  if (compiled instanceof NamePattern) {
    for (const name of topics.names()) {
      if (!isHidden.has(name) && compiled.matches(name)) matched.push(name);
    }
  }
  return { topics: matched.sort(compareText), version: topics.version, timestampMs: wallMs };
}
