// Before an application runs: are the topics there that it reads, and do they fit together? Its own ones are made where
// they are missing.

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
  /** The topology to run: with the names that its state has, and the topics that its patterns match. */
  readonly topology: Topology;
  readonly counts: PartitionCounts;
  /** Those of the application, as they should be. */
  readonly topics: readonly InternalTopic[];
  /** What somebody should look at, in sentences. */
  readonly warnings: readonly string[];
};

type Done = (prepared: PreparedTopics | StreamsError) => void;

/** What was made a moment ago may not be known to every broker yet. */
const ATTEMPTS_MAX = 6;
const LETTER_ATTEMPTS_MAX = 3;
const metadataApi = { request: MetadataRequest, response: MetadataResponse };

export class TopicPreparation {
  readonly #cluster: Cluster;
  readonly #original: Topology;
  /** Chosen anew in each attempt. */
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

  /** What is wrong may have been so for a moment only. */
  run(attempt = 1): void {
    this.#cluster.refresh(null, (outcome) => {
      if (!outcome.ok) return this.#wait(`the cluster does not answer: ${outcome.detail}`);
      this.#unreachableSinceMs = undefined;
      try {
        this.#make(attempt);
      } catch (reason) {
        if (!(reason instanceof StreamsError)) throw reason;
        this.#retry(attempt, reason.message);
      }
    });
  }

  /** Whoever was there a moment ago comes back. */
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
    // An application can do without dead letters, until a record fails.
    const shouldRequest = sinks.length > 0 || (letters.length > 0 && attempt < LETTER_ATTEMPTS_MAX);
    if (shouldRequest) return this.#requestAutoCreation(names, attempt);
    const warnings = letters.map(
      (name) =>
        `records that fail are to go to ${name}, which the cluster does not have: create it, or nothing can be committed when one does`,
    );
    warnings.push(
      ...(warning === undefined ? this.#unused() : [warning]),
      ...this.#unequal(counts),
    );
    this.#done({ topology, counts, topics: wanted, warnings });
  }

  /** Throws when it is there and of no use. */
  #topicExists({ name, partitions }: InternalTopic): boolean {
    const count = this.#cluster.topic(name)?.partitions.size;
    if (count === undefined || count === partitions) return count !== undefined;
    throw new StreamsError(
      `the application's topic ${name} has ${count} partitions and needs ${partitions}: what it reads has changed since it was made. Reset the application, or give it another applicationId`,
    );
  }

  #create(plans: readonly TopicPlan[], attempt: number): void {
    new Admin(this.#cluster).createTopics(plans, (outcome) => {
      const rejection = outcome.ok ? rejectionIn(outcome.value) : undefined;
      if (rejection !== undefined) return this.#done(new StreamsError(rejection));
      // Looked at again, with those that another instance has made meanwhile.
      this.#retry(
        attempt,
        outcome.ok ? "the application's topics were made, and are not there" : outcome.detail,
      );
    });
  }

  /** Some clusters make topics for whoever writes to them. */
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
        `the application writes to ${names.join(", ")}, which the cluster does not have: create what is missing, or correct the name`,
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
      return `records of these topics are aggregated together, and their partitions are not as many, so one key may have several results: ${listed}. Put a repartition() before the aggregation`;
    });
  }
}

/** Undefined: all are there now, or may be after another attempt. */
function rejectionIn({ topics }: CreateTopicsResponse): string | undefined {
  for (const { name, errorCode, errorMessage } of topics) {
    const isRetriable = errorCode === ErrorCode.NONE || describeError(errorCode).retriable;
    if (isRetriable || errorCode === ErrorCode.TOPIC_ALREADY_EXISTS) continue;
    const message = errorMessage ?? describeError(errorCode).name;
    return `the application's topic ${name} cannot be made: ${message}`;
  }
  return undefined;
}

// Chooses between the generated names of Kafka Streams and those of Gofka 0.1.0, by the topics that the cluster has. Every
// instance sees the same topics, so all choose alike, and instances of both versions can share a group.

type ChosenNames = {
  readonly topology: Topology;
  /** Set if there is state under both kinds of names. */
  readonly warning?: string;
};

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
  // The topics are the same. A store without a changelog may still be on disk under its legacy name.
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

// Notices when a topic that matches a source's pattern is created or deleted.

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

  /** Looks now, and then every `metadataMaxAgeMs`. */
  check(): void {
    if (!this.#isOver) this.#subscription.choose({ matches: this.#matches });
  }

  stop(): void {
    this.#isOver = true;
    this.#subscription.stop();
  }
}
