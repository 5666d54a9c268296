// What a controller does first when it has come to lead: the features of a new cluster, this node's
// registration, and topics found on disk that the metadata log does not know.

import { bytesFromBase64 } from "../../../protocol/src/base/base64.ts";
import { ScramCode } from "../../metadata/scram-book.ts";
import type { BrokerSettings } from "../../config/broker-config.ts";
import { brokerDefinitionOf } from "../../config/known-keys.ts";
import { heedStored } from "../../config/stored-configs.ts";
import { topicOverridesProblem } from "../../config/topic-config.ts";
import {
  epochMarks,
  GOFKA_VERSION,
  isSupported,
  latestGofkaVersionOf,
  latestMetadataVersion,
  latestTransactionVersion,
  supportedFeatures,
  TRANSACTION_VERSION,
} from "../../metadata/features.ts";
import type { BrokerRegistration, ConfigValues, MetadataImage } from "../../metadata/image.ts";
import { ResourceType } from "../../metadata/image.ts";
import { topicNameProblem } from "../../metadata/topic-names.ts";
import type { MetadataRecord } from "../../../protocol/src/kafka/records/metadata-record.ts";
import type { FoundCluster, FoundTopic } from "../log-directory/messages.ts";
import { levelFor, requireLevel } from "./feature-levels.ts";
import type { ControllerSettings } from "./messages.ts";
import { newPartition } from "./placement.ts";
import type { PlanContext } from "./plan.ts";
import { recordsPerRequestMax } from "./plan.ts";
import type { Start } from "./whole-replicas.ts";

const protocolCodes = { PLAINTEXT: 0, SSL: 1, SASL_PLAINTEXT: 2, SASL_SSL: 3 } as const;

/** Until its features are committed a cluster is new. */
export function isNewCluster(image: MetadataImage): boolean {
  return !image.features().has("metadata.version");
}

const groupVersion = { name: "group.version", featureLevel: 1 };

/**
 * Features of a new cluster. metadata.version is that of the cluster before it, where that is known here.
 */
export function featureRecords(
  found: FoundCluster | null,
  config: BrokerSettings,
): readonly MetadataRecord[] {
  const before = found?.metadataVersion ?? latestMetadataVersion;
  const isKnown = isSupported("metadata.version", before);
  const featureLevel = isKnown ? before : latestMetadataVersion;
  const gofkaVersion = latestGofkaVersionOf(config);
  const transactionVersion = gofkaVersion < levelFor("transactions") ? 0 : latestTransactionVersion;
  return [
    { kind: "FeatureLevelRecord", value: { name: GOFKA_VERSION, featureLevel: gofkaVersion } },
    { kind: "FeatureLevelRecord", value: groupVersion },
    { kind: "FeatureLevelRecord", value: { name: "metadata.version", featureLevel } },
    ...(transactionVersion === 0
      ? []
      : [
          {
            kind: "FeatureLevelRecord" as const,
            value: { name: TRANSACTION_VERSION, featureLevel: transactionVersion },
          },
        ]),
  ];
}

/**
 * This node as a broker. One among others is fenced until it has followed the metadata; a lone node is
 * told of to nobody before.
 */
export function brokerOf(
  { nodeId, directories, config }: ControllerSettings,
  incarnationId: string,
): BrokerRegistration {
  return {
    brokerId: nodeId,
    incarnationId,
    brokerEpoch: -1,
    endPoints: config.listeners.flatMap(({ name, advertised, security }) =>
      advertised === null
        ? []
        : [
            {
              name,
              ...advertised,
              securityProtocol: protocolCodes[security?.protocol ?? "PLAINTEXT"],
            },
          ],
    ),
    features: [...supportedFeatures, epochMarks].map(({ name, minVersion, maxVersion }) => ({
      name,
      minSupportedVersion: minVersion,
      maxSupportedVersion: name === GOFKA_VERSION ? latestGofkaVersionOf(config) : maxVersion,
    })),
    rack: config.rack,
    fenced: config.quorum.listen !== null,
    inControlledShutdown: false,
    logDirs: directories
      .filter(({ failure }) => failure === null)
      .map(({ directoryId }) => directoryId),
    cordonedLogDirs: null,
  };
}

/** How this node has found its data directories; one that can't be read isn't told of. */
export function startOf({ cleanStart, hasAllWritten, directories }: ControllerSettings): Start {
  return {
    cleanStart,
    hasAllWritten,
    directories: directories
      .filter(({ failure }) => failure === null)
      .map((each) => ({
        directoryId: each.directoryId,
        brokerEpoch: each.brokerEpoch,
        hasAllWritten: each.hasAllWritten,
      })),
  };
}

/**
 * Producers of the logs that were found are remembered there by ids, and a new producer that was given
 * one of these would be taken for the old one, its first records for repetitions, and dropped.
 */
export function producerIds(
  context: PlanContext,
  cluster: FoundCluster | null,
  topics: readonly FoundTopic[],
): readonly MetadataRecord[] {
  const { image, nodeId } = context;
  if (image.nextProducerId > 0) return [];
  const isTold = cluster !== null && topics.every(({ configs }) => configs !== null);
  const used = cluster?.nextProducerId ?? 0;
  const nextProducerId = isTold || topics.length === 0 ? used : Math.max(used, beyondAll(context));
  if (nextProducerId === 0) return [];
  const brokerEpoch = image.brokers().get(nodeId)?.brokerEpoch ?? -1;
  const value = { brokerId: nodeId, brokerEpoch, nextProducerId };
  return [{ kind: "ProducerIdsRecord", value }];
}

/** Far above what a cluster has ever given out, far below 2^53, and another place each time. */
function beyondAll({ chance }: PlanContext): number {
  return 2 ** 40 + chance() * 1_024;
}

/** Only a cluster that begins at the level for it may have them. */
export function aclRecords(
  { config }: PlanContext,
  cluster: FoundCluster | null,
): readonly MetadataRecord[] {
  if (latestGofkaVersionOf(config) < levelFor("acls")) return [];
  return (cluster?.acls ?? []).map((value) => ({ kind: "AccessControlEntryRecord", value }));
}

/** Likewise. */
export function scramRecords(
  { config }: PlanContext,
  cluster: FoundCluster | null,
): readonly MetadataRecord[] {
  if (latestGofkaVersionOf(config) < levelFor("scramUsers")) return [];
  return (cluster?.scramUsers ?? []).map((value) => ({ kind: "UserScramCredentialRecord", value }));
}

/** Likewise. */
export function quotaRecords(
  { config }: PlanContext,
  cluster: FoundCluster | null,
): readonly MetadataRecord[] {
  if (latestGofkaVersionOf(config) < levelFor("quotas")) return [];
  return (cluster?.quotas ?? []).map((value) => ({ kind: "ClientQuotaRecord", value }));
}

/** Likewise. They are good where this node has Kafka's `delegation.token.secret.key`. */
export function tokenRecords(
  { config }: PlanContext,
  cluster: FoundCluster | null,
): readonly MetadataRecord[] {
  if (latestGofkaVersionOf(config) < levelFor("delegationTokens")) return [];
  return (cluster?.tokens ?? []).map((value) => ({ kind: "DelegationTokenRecord", value }));
}

/** Of the settings, where there are no others: somebody has to be able to log in. */
export function initialUsers({ config, image }: PlanContext): readonly MetadataRecord[] {
  const isTooEarly = isNewCluster(image)
    ? latestGofkaVersionOf(config) < levelFor("scramUsers")
    : requireLevel(image, "scramUsers") !== undefined;
  if (isTooEarly || image.scram.names().length > 0) return [];
  return config.initialUsers.map(({ mechanism, name, iterations, salt, stored, server }) => ({
    kind: "UserScramCredentialRecord",
    value: {
      name,
      mechanism: ScramCode[mechanism],
      iterations,
      salt: bytesFromBase64(salt),
      storedKey: bytesFromBase64(stored),
      serverKey: bytesFromBase64(server),
    },
  }));
}

function configRecords(
  resourceType: number,
  resourceName: string,
  configs: ConfigValues,
): readonly MetadataRecord[] {
  return Object.entries(configs).map(([name, value]) => ({
    kind: "ConfigRecord",
    value: { resourceType, resourceName, name, value },
  }));
}

/** How long what was found is to be kept nobody tells, so all of it is, until somebody says so. */
const keepAll: ConfigValues = { "retention.ms": "-1", "retention.bytes": "-1" };

export type Import = {
  readonly topic: FoundTopic;
  readonly records: readonly MetadataRecord[];
  /** What it was configured to and cannot be here. */
  readonly refusedConfigs: readonly string[];
};

/**
 * Topics that lie on disk and that nobody knows. Each keeps its id, and gets a leader epoch after all
 * that its logs hold. A topic whose id is another's is left alone: its files are older than the log.
 */
export function imports(context: PlanContext, found: readonly FoundTopic[]): readonly Import[] {
  const { image } = context;
  const taken = new Set<string>();
  return found.flatMap((topic): Import[] => {
    const { name, partitionCount, latestLeaderEpoch } = topic;
    if (image.topicByName(name) !== undefined || topicNameProblem(name) !== undefined) return [];
    const { configs, refusedConfigs } = acceptableConfigs(context, topic);
    const recordCount = 1 + partitionCount + Object.keys(configs).length;
    if (recordCount > recordsPerRequestMax) return [];
    const topicId = topic.topicId ?? context.newId();
    if (image.topicById(topicId) !== undefined || taken.has(topicId)) return [];
    taken.add(topicId);
    const records: MetadataRecord[] = [{ kind: "TopicRecord", value: { name, topicId } }];
    for (let index = 0; index < partitionCount; index++) {
      const replicas = [context.nodeId];
      records.push(newPartition(context, topicId, index, replicas, latestLeaderEpoch + 1));
    }
    records.push(...configRecords(ResourceType.TOPIC, name, configs));
    return [{ topic, records, refusedConfigs }];
  });
}

function acceptableConfigs({ config }: PlanContext, { configs }: FoundTopic) {
  return partition(configs ?? keepAll, (one) => topicOverridesProblem(config, one) === undefined);
}

export type ConfigImport = {
  readonly own: ConfigValues;
  readonly allBrokers: ConfigValues;
  readonly refusedConfigs: readonly string[];
  readonly records: readonly MetadataRecord[];
};

/**
 * Dynamic configs of the broker and of all brokers. Those that each broker has for itself say where
 * and how that Kafka was reached, and are this node's own affair.
 */
export function brokerConfigs(
  { config, nodeId }: PlanContext,
  cluster: FoundCluster | null,
): ConfigImport {
  const clusterWide = (configs: ConfigValues = {}): ConfigValues =>
    Object.fromEntries(
      Object.entries(configs).filter(
        ([name]) => brokerDefinitionOf(name)?.scope === "cluster-wide",
      ),
    );
  const { levels } = heedStored({
    staticProperties: config.staticProperties,
    dynamicProperties: clusterWide(cluster?.ownConfigs),
    dynamicDefaultProperties: clusterWide(cluster?.allBrokersConfigs),
  });
  const { dynamicProperties: own, dynamicDefaultProperties: allBrokers } = levels;
  const without = (configs: ConfigValues = {}, taken: ConfigValues): readonly string[] =>
    Object.keys(configs).filter((name) => !Object.hasOwn(taken, name));
  return {
    own,
    allBrokers,
    refusedConfigs: [
      ...without(cluster?.ownConfigs, own),
      ...without(cluster?.allBrokersConfigs, allBrokers),
    ],
    records: [
      ...configRecords(ResourceType.BROKER, String(nodeId), own),
      ...configRecords(ResourceType.BROKER, "", allBrokers),
    ],
  };
}

/** Each config is looked at alone. */
function partition(
  configs: ConfigValues,
  isWanted: (one: ConfigValues) => boolean,
): { readonly configs: ConfigValues; readonly refusedConfigs: readonly string[] } {
  const entries = Object.entries(configs);
  const wanted = entries.filter(([name, value]) => isWanted({ [name]: value }));
  const refused = entries.filter(([name, value]) => !isWanted({ [name]: value }));
  return {
    configs: Object.fromEntries(wanted),
    refusedConfigs: refused.map(([name]) => name),
  };
}
