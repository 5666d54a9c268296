// Chooses between the generated names of Kafka Streams and those of Gofka 0.1.0, by the topics that the cluster has. Every
// instance sees the same topics, so all choose alike, and instances of both versions can share a group.

import { withLegacyNames } from "../topology/legacy-names.ts";
import type { Topology } from "../topology/topology.ts";
import { internalTopicNamesOf } from "./internal-topics.ts";
import type { ResolvedSettings } from "./settings.ts";

export type ChosenNames = {
  readonly topology: Topology;
  /** Set if there is state under both kinds of names. */
  readonly doubt?: string;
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
    doubt: `the application has state under the names of Gofka 0.1.0 (${ofLegacy.join(", ")}) and under those of Kafka Streams (${ofKafka.join(", ")}), and continues with the first. Set generatedNames to "legacy" or "kafka" to choose`,
  };
}
