// What the members of a group subscribe to, and what the catalog of topics has of it: any difference
// makes a new group epoch, and that a new target assignment.

import { fnv1a32 } from "../../../../protocol/src/base/hash.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import { NamePattern } from "../../../base/patterns/pattern.ts";
import type { CatalogTopic, TopicCatalog } from "../messages.ts";
import { compareText } from "./assignors.ts";
import type { Change, EpochReason, Refusal } from "./change.ts";
import { patternRecord, refusal } from "./change.ts";
import type { ConsumerGroup, GroupContext, ResolvedPattern } from "./consumer-group.ts";

/** As in Kafka (`METADATA_REFRESH_INTERVAL_MS`). */
const METADATA_REFRESH_INTERVAL_MS = 3 * 60_000;

export function topicIdsOf(names: readonly string[], topics: TopicCatalog): ReadonlySet<string> {
  const topicIds = new Set<string>();
  for (const name of names) {
    const topic = topics.byName(name);
    if (topic !== undefined) topicIds.add(topic.topicId);
  }
  return topicIds;
}

/** Sorted by name; those that do not exist, or not yet, left out. */
export function subscribedCatalogTopics(
  group: ConsumerGroup,
  topics: TopicCatalog,
): readonly CatalogTopic[] {
  const names = new Set<string>();
  // Most members subscribe to the very same topics; each list is looked at once.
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
 * Changes with every change of a subscribed topic. Kafka takes another hash, so a group that it has
 * left behind gets one new epoch here.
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

/** Cheap unless something may have changed: the subscribed topics are hashed then. */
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

// Subscriptions by pattern (KIP-848): the coordinator matches them against the names of all topics
// and keeps what they matched, for all members that have the same pattern.

/** New topics are looked at this often at most (`REGEX_BATCH_REFRESH_MIN_INTERVAL_MS`). */
const REFRESH_INTERVAL_MIN_MS = 10_000;

/** A pattern that the group has already was found good then. */
export function checkPattern(group: ConsumerGroup, pattern: string): Refusal | undefined {
  if (pattern === "" || group.patterns.has(pattern)) return undefined;
  const compiled = NamePattern.compile(pattern);
  if (compiled instanceof NamePattern) return undefined;
  // Without the place that it is at, as Kafka tells it.
  const [problem] = compiled.problem.split(": `");
  return refusal(
    ErrorCode.INVALID_REGULAR_EXPRESSION,
    `SubscribedTopicRegex \`${pattern}\` is not a valid regular expression: ${problem}.`,
  );
}

/** Called when a member has changed its pattern, after that was written. */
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
 * Matches all patterns anew when topics were added, or after a long time; all at once, so that they
 * cause one rebalance. Whether any of them matches other topics now.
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
    // One that came later has been matched against more topics than the others.
    version = Math.min(version, resolved.version);
  }
  // A clock that has been set back would hide new topics for as long as that.
  if (lastMs > wallMs) return true;
  if (wallMs <= lastMs + REFRESH_INTERVAL_MIN_MS) return false;
  return version < topics.version || wallMs > lastMs + settings.patternRefreshIntervalMs;
}

/** Topics that a heartbeat will match by pattern, if any are to be matched: the new pattern's, or those of all. */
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
  // A pattern out of Kafka's log may be one that is too large here; it matches nothing.
  if (compiled instanceof NamePattern) {
    for (const name of topics.names()) {
      if (!isHidden.has(name) && compiled.matches(name)) matched.push(name);
    }
  }
  return { topics: matched.sort(compareText), version: topics.version, timestampMs: wallMs };
}
