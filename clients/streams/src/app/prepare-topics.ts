// Prepares the topics before an application runs: checks that its inputs exist and are
// co-partitioned, chooses the naming scheme, and creates missing internal topics. Afterward,
// `PatternWatch` detects changes in the set of inputs.

import { describeError, ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  MetadataRequest,
  MetadataResponse,
} from "../../../../protocol/src/kafka/messages/03-metadata.ts";
import type { CreateTopicsResponse } from "../../../../protocol/src/kafka/messages/19-create-topics.ts";
import type { TopicPlan } from "../../../node/src/admin.ts";
import { Admin } from "../../../node/src/admin.ts";
import type { Cluster } from "../../../node/src/cluster.ts";
import { Subscription } from "../../../node/src/group/subscription.ts";
import { StreamsError } from "../streams-error.ts";
import { withLegacyNames } from "../topology/legacy-names.ts";
import { patternsOf, sourcesMatching, withMatchingTopics } from "../topology/patterns.ts";
import type { Topology } from "../topology/topology.ts";
import type { InternalTopic } from "./internal-topics.ts";
import { internalTopicNamesOf, internalTopicsOf } from "./internal-topics.ts";
import type { ResolvedSettings } from "./settings.ts";
import type { PartitionCounts } from "./task-plan.ts";
import { fullNameOf, partitionCountsOf, sourceTopicsOf } from "./task-plan.ts";

export type PreparedTopics = {
  /** The topology to run, with the chosen names and the topics that its patterns match. */
  readonly topology: Topology;
  readonly counts: PartitionCounts;
  /** Internal topics with their required configs. */
  readonly topics: readonly InternalTopic[];
  readonly warnings: readonly string[];
};

type Done = (prepared: PreparedTopics | StreamsError) => void;

/** Not every broker knows a new topic immediately. */
const ATTEMPTS_MAX = 6;
const LETTER_ATTEMPTS_MAX = 3;
const metadataApi = { request: MetadataRequest, response: MetadataResponse };

export class TopicPreparation {
  readonly #cluster: Cluster;
  readonly #original: Topology;
  /** Recomputed in each attempt. */
  #topology: Topology;
  readonly #settings: ResolvedSettings;
  readonly #done: Done;
  #unreachableSinceMs: number | undefined;

  constructor(cluster: Cluster, topology: Topology, settings: ResolvedSettings, done: Done) {
    this.#cluster = cluster;
    this.#original = topology;
    this.#topology = topology;
    this.#settings = settings;
    this.#done = done;
  }

  /** Retries on errors, since metadata may be briefly out of date. */
  run(attempt = 1): void {
    this.#cluster.refresh(null, (outcome) => {
      if (!outcome.ok) return this.#wait(`the cluster isn't responding: ${outcome.detail}`);
      this.#unreachableSinceMs = undefined;
      try {
        this.#make(attempt);
      } catch (reason) {
        if (!(reason instanceof StreamsError)) throw reason;
        this.#retry(attempt, reason.message);
      }
    });
  }

  /** Retries until `taskTimeoutMs`, since the cluster was reachable a moment ago. */
  #wait(message: string): void {
    const nowMs = this.#cluster.ports.clock.monotonicMs();
    this.#unreachableSinceMs ??= nowMs;
    const isLate = nowMs - this.#unreachableSinceMs > this.#settings.taskTimeoutMs;
    if (isLate || this.#cluster.isClosed) return this.#done(new StreamsError(message));
    this.#cluster.backOff(ATTEMPTS_MAX, () => this.run());
  }

  #retry(attempt: number, message: string): void {
    if (attempt >= ATTEMPTS_MAX || this.#cluster.isClosed)
      return this.#done(new StreamsError(message));
    this.#cluster.backOff(attempt, () => this.run(attempt + 1));
  }

  #make(attempt: number): void {
    const { applicationId, topicConfigs, replicationFactor } = this.#settings;
    const countOf = (topic: string): number | undefined =>
      this.#cluster.topic(topic)?.partitions.size;
    const exists = (topic: string): boolean => countOf(topic) !== undefined;
    const { topology: named, warning } = chooseNames(this.#original, this.#settings, exists);
    const topology = withMatchingTopics(named, this.#cluster.topicNames(), this.#settings);
    this.#topology = topology;
    const ownCountOf = (topic: string): number | undefined =>
      countOf(fullNameOf(this.#topology, applicationId, topic));
    const counts = partitionCountsOf(this.#topology, countOf, ownCountOf);
    const wanted = internalTopicsOf(this.#topology, applicationId, counts, topicConfigs);
    const missing = wanted.filter((topic) => !this.#topicExists(topic));
    const plans = missing.map((topic) => ({ ...topic, replicationFactor }));
    if (plans.length > 0) return this.#create(plans, attempt);
    const sinks = this.#missingSinks();
    const letters = this.#missingLetters();
    const names = [...sinks, ...letters];
    // A missing dead-letter topic matters only once a record fails.
    const shouldRequest = sinks.length > 0 || (letters.length > 0 && attempt < LETTER_ATTEMPTS_MAX);
    if (shouldRequest) return this.#requestAutoCreation(names, attempt);
    const warnings = letters.map(
      (name) =>
        `the dead-letter topic ${name} doesn't exist; create it, or the application can't commit once a record fails`,
    );
    warnings.push(
      ...(warning === undefined ? this.#unused() : [warning]),
      ...this.#unequal(counts),
    );
    this.#done({ topology, counts, topics: wanted, warnings });
  }

  /** Throws if the topic exists with the wrong partition count. */
  #topicExists({ name, partitions }: InternalTopic): boolean {
    const count = this.#cluster.topic(name)?.partitions.size;
    if (count === undefined || count === partitions) return count !== undefined;
    throw new StreamsError(
      `the internal topic ${name} has ${count} partitions but needs ${partitions}, because its inputs have changed since it was created. Reset the application, or give it another applicationId`,
    );
  }

  #create(plans: readonly TopicPlan[], attempt: number): void {
    new Admin(this.#cluster).createTopics(plans, (outcome) => {
      const rejection = outcome.ok ? rejectionIn(outcome.value) : undefined;
      if (rejection !== undefined) return this.#done(new StreamsError(rejection));
      // Check again. Another instance may have created some of the topics in the meantime.
      this.#retry(
        attempt,
        outcome.ok
          ? "the internal topics were created but don't appear in the metadata"
          : outcome.detail,
      );
    });
  }

  /** Output topics that don't exist. The cluster may create them automatically. */
  #missingSinks(): string[] {
    return [...this.#topology.nodes.values()].flatMap((node) => {
      if (node.kind !== "sink" || typeof node.topic !== "string") return [];
      const isOwn = this.#topology.repartitionTopics.has(node.topic);
      return isOwn || this.#cluster.topic(node.topic) !== undefined ? [] : [node.topic];
    });
  }

  #missingLetters(): string[] {
    const { deadLetterTopic: name } = this.#settings;
    return name === undefined || this.#cluster.topic(name) !== undefined ? [] : [name];
  }

  #requestAutoCreation(names: readonly string[], attempt: number): void {
    const topics = names.map((name) => ({ name }));
    this.#cluster.callAny(metadataApi, { topics, allowAutoTopicCreation: true }, () => {
      this.#retry(
        attempt,
        `the application writes to ${names.join(", ")}, which the cluster doesn't have; create the missing topics or correct the names`,
      );
    });
  }

  #unused(): string[] {
    const { applicationId } = this.#settings;
    const names = new Set(internalTopicNamesOf(this.#topology, applicationId));
    const prefix = `${applicationId}-`;
    return this.#cluster
      .topicNames()
      .filter((name) => name.startsWith(prefix) && /-(changelog|repartition)$/.test(name))
      .filter((name) => !names.has(name))
      .map(
        (name) =>
          `the topic ${name} isn't used by this topology, and may hold state that the application is missing. Generated names change when operators are added or removed: to continue with that state, give its name to the operator's store or topic`,
      );
  }

  #unequal(counts: PartitionCounts): string[] {
    return this.#topology.merged.flatMap((sources) => {
      const topics = sourceTopicsOf(this.#topology, sources);
      if (new Set(topics.map((topic) => counts.get(topic))).size <= 1) return [];
      const listed = topics.map((topic) => `${topic} (${counts.get(topic)})`).join(", ");
      return `these topics are aggregated together but have different partition counts, so one key may get several results: ${listed}. Put a repartition() before the aggregation`;
    });
  }
}

/** Returns undefined if every topic exists now or a retry may succeed. */
function rejectionIn({ topics }: CreateTopicsResponse): string | undefined {
  for (const { name, errorCode, errorMessage } of topics) {
    const isRetriable = errorCode === ErrorCode.NONE || describeError(errorCode).retriable;
    if (isRetriable || errorCode === ErrorCode.TOPIC_ALREADY_EXISTS) continue;
    const message = errorMessage ?? describeError(errorCode).name;
    return `can't create the internal topic ${name}: ${message}`;
  }
  return undefined;
}

type ChosenNames = {
  readonly topology: Topology;
  /** Set if there is state under both naming schemes. */
  readonly warning?: string;
};

/**
 * Chooses between the generated names of Kafka Streams and those of Gofka 0.1.0, based on which
 * topics exist. All instances see the same topics and make the same choice, so both versions can
 * share a group.
 */
export function chooseNames(
  topology: Topology,
  { applicationId, generatedNames }: Pick<ResolvedSettings, "applicationId" | "generatedNames">,
  exists: (topic: string) => boolean,
): ChosenNames {
  if (generatedNames === "kafka") return { topology };
  const legacy = withLegacyNames(topology);
  if (legacy === undefined) return { topology };
  if (generatedNames === "legacy") return { topology: legacy };
  const [kafkaTopics, legacyTopics] = [
    internalTopicNamesOf(topology, applicationId),
    internalTopicNamesOf(legacy, applicationId),
  ];
  const kafkaOnly = kafkaTopics.filter((topic) => !legacyTopics.includes(topic));
  const legacyOnly = legacyTopics.filter((topic) => !kafkaTopics.includes(topic));
  // The topics are the same. A store without a changelog may still be on disk under its legacy
  // name.
  if (legacyOnly.length === 0) return { topology: legacy };
  // A single legacy name proves nothing: it may be the Kafka name of an operator that was removed.
  const [ofKafka, ofLegacy] = [kafkaOnly.filter(exists), legacyOnly.filter(exists)];
  if (ofLegacy.length === 0 || ofLegacy.length < ofKafka.length) return { topology };
  if (ofKafka.length === 0) return { topology: legacy };
  return {
    topology: legacy,
    warning: `the application has state under the names of Gofka 0.1.0 (${ofLegacy.join(", ")}) and under those of Kafka Streams (${ofKafka.join(", ")}), and continues with the first. Set generatedNames to "legacy" or "kafka" to choose`,
  };
}

/** Detects when a topic that matches a source's pattern is created or deleted. */
export class PatternWatch {
  readonly #subscription: Subscription;
  readonly #matches: (topic: string) => boolean;
  #isOver: boolean;

  /** `topology` lists the topics that matched at the start. Calls `changed` at most once. */
  constructor(
    cluster: Cluster,
    topology: Topology,
    settings: ResolvedSettings,
    changed: () => void,
  ) {
    this.#isOver = patternsOf(topology).length === 0;
    this.#matches = (topic) => sourcesMatching(topology, topic, settings).length > 0;
    const read = sourceTopicsOf(topology, [...topology.nodes.keys()]).filter(this.#matches);
    const compare = (): void => {
      if (this.#subscription.topics.join() === read.toSorted().join()) return;
      this.stop();
      changed();
    };
    this.#subscription = new Subscription(cluster, settings.metadataMaxAgeMs, () => [], compare);
  }

  /** Checks now, and then every `metadataMaxAgeMs`. */
  check(): void {
    if (!this.#isOver) this.#subscription.choose({ matches: this.#matches });
  }

  stop(): void {
    this.#isOver = true;
    this.#subscription.stop();
  }
}
