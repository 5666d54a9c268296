// The first proposals of a newly elected controller: this node's registration and, in a new
// cluster, the initial features and whatever was found on disk (topics, and Kafka's configs, ACLs,
// users, quotas and tokens).
//
// Only a new cluster imports from disk. Later, a directory that belongs to no topic is left over
// from a deletion and must not bring the topic back. The features are committed last, so an
// interrupted import is resumed.

import { bytesFromBase64 } from "../../../protocol/src/base/base64.ts";
import type { MetadataRecord } from "../../../protocol/src/kafka/records/metadata-record.ts";
import type { BrokerSettings } from "../../config/broker-config.ts";
import { brokerDefinitionOf } from "../../config/known-keys.ts";
import { topicText } from "../../config/sources.ts";
import { usableDynamicConfigs } from "../../config/stored-configs.ts";
import { topicOverridesProblem } from "../../config/topic-config.ts";
import {
  epochMarks,
  internalConnections,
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
import { ScramCode } from "../../metadata/security-images.ts";
import { topicNameProblem } from "../../metadata/topic-names.ts";
import type { Outbox } from "../../runtime/actor.ts";
import type { FoundCluster, FoundTopic, ImportScan } from "../log-directory/messages.ts";
import type { BrokerStart } from "./brokers.ts";
import { registerOnce } from "./brokers.ts";
import type { ControllerSelf, ControllerSettings } from "./messages.ts";
import { levelFor, requireLevel } from "./feature-levels.ts";
import { newPartition } from "./placement.ts";
import type { PlanContext } from "./plan.ts";
import { recordsPerRequestMax } from "./plan.ts";
import type { Proposer } from "./proposer.ts";

type Logger = Pick<Outbox<ControllerSelf>, "log">;

export function bootstrap(
  settings: ControllerSettings,
  scan: ImportScan,
  incarnationId: string,
  context: PlanContext,
  proposer: Proposer,
  out: Logger,
): void {
  const { image, nodeId } = context;
  const isNew = isNewCluster(image);

  // Register before importing topics, so that the registration doesn't bump their leader epochs.
  const broker = brokerOf(settings, incarnationId);
  const because = `node ${nodeId} started`;
  proposer.proposeInParts(registerOnce(context, broker, startOf(settings)), { because });
  const first = scan.cluster?.scramUsers.length ? [] : initialUsers(context);
  if (first.length > 0) {
    proposer.propose(first);
    const event = "the cluster has no users yet: created the users in gofka.initial.users";
    out.log("info", event, { users: first.length });
  }
  if (isNew) importFromDisk(scan, context, proposer, out);
}

function importFromDisk(
  { topics, cluster }: ImportScan,
  context: PlanContext,
  proposer: Proposer,
  out: Logger,
): void {
  const found = imports(context, topics);
  const brokers = brokerConfigs(context, cluster);
  for (const each of found) logImportedTopic(each, out);
  warnAboutRetention(found, brokers, context, out);
  const { refusedConfigs: refused } = brokers;
  if (refused.length > 0) {
    out.log(
      "warn",
      "did not import dynamic broker configs from Kafka's metadata: they are per broker, or not valid here",
      { refused },
    );
  }
  const acls = aclRecords(context, cluster);
  if (acls.length > 0) logImportedAcls(acls.length, context, out);
  const users = scramRecords(context, cluster);
  if (users.length > 0) {
    const credentials = users.length;
    out.log("info", "imported SCRAM credentials from Kafka's metadata", { credentials });
  }
  const quotas = quotaRecords(context, cluster);
  if (quotas.length > 0) {
    const fields = { quotas: quotas.length };
    out.log("info", "imported the client quotas from Kafka's metadata", fields);
  }
  const tokens = tokenRecords(context, cluster);
  if (tokens.length > 0) {
    const fields = { tokens: tokens.length };
    out.log("info", "imported the delegation tokens from Kafka's metadata", fields);
  }
  const units = [
    [...producerIds(context, cluster, topics), ...brokers.records],
    ...acls.map((record) => [record]),
    ...[...users, ...quotas, ...tokens].map((record) => [record]),
    ...found.map(({ records }) => records),
    featureRecords(cluster, context.config),
  ];
  const because = "the cluster was created";
  for (const group of batches(units)) proposer.propose(group, { because });
}

function logImportedTopic({ topic, refusedConfigs }: Import, out: Logger): void {
  const { name, partitionCount, configs } = topic;
  if (configs === null) {
    const event =
      "imported a topic found on disk; its configs are unknown, and it keeps all records until retention.ms is set";
    return out.log("info", event, { name, partitionCount });
  }
  out.log("info", "imported a topic from Kafka's metadata", { name, partitionCount, configs });
  if (refusedConfigs.length === 0) return;
  out.log("warn", "did not import configs of a topic: they are not valid here", {
    name,
    refused: refusedConfigs,
  });
}

function logImportedAcls(acls: number, { config }: PlanContext, out: Logger): void {
  const event =
    config.authorizer === null
      ? "imported the ACLs from Kafka's metadata; they aren't enforced until authorizer.class.name is set"
      : "imported the ACLs from Kafka's metadata";
  out.log(config.authorizer === null ? "warn" : "info", event, { acls });
}

/**
 * Warns about retention. Kafka's server.properties isn't part of its metadata, so imported topics
 * could lose records to this node's defaults.
 */
function warnAboutRetention(
  found: readonly Import[],
  { own, allBrokers }: ConfigImport,
  { config }: PlanContext,
  out: Logger,
): void {
  const topics = found.filter(
    ({ topic: { configs } }) => configs !== null && !("retention.ms" in configs),
  ).length;
  const levels = { ...config, dynamicProperties: own, dynamicDefaultProperties: allBrokers };
  const retentionMs = topicText(levels, {}, "retention.ms");
  if (topics === 0 || retentionMs === "-1") return;
  const event = "imported topics without retention.ms follow this node's log.retention settings";
  out.log("warn", event, { topics, retentionMs });
}

/** Packs units into as few proposals as possible, without splitting a unit. */
function batches(units: readonly (readonly MetadataRecord[])[]): readonly MetadataRecord[][] {
  const result: MetadataRecord[][] = [];
  for (const unit of units) {
    const last = result.at(-1);
    if (last !== undefined && last.length + unit.length <= recordsPerRequestMax) last.push(...unit);
    else result.push([...unit]);
  }
  return result;
}

const protocolCodes = { PLAINTEXT: 0, SSL: 1, SASL_PLAINTEXT: 2, SASL_SSL: 3 } as const;

/** A cluster is new until its features are committed. */
export function isNewCluster(image: MetadataImage): boolean {
  return !image.features().has("metadata.version");
}

const groupVersion = { name: "group.version", featureLevel: 1 };

/**
 * The features of a new cluster. An imported cluster keeps its metadata.version if we support it.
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
 * This node's broker registration. In a cluster, the broker starts fenced until it has caught up
 * with the metadata. A single node needs no fencing, because no client sees it before then.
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
    features: [...supportedFeatures, epochMarks, internalConnections].map(
      ({ name, minVersion, maxVersion }) => ({
        name,
        minSupportedVersion: minVersion,
        maxSupportedVersion: name === GOFKA_VERSION ? latestGofkaVersionOf(config) : maxVersion,
      }),
    ),
    rack: config.rack,
    fenced: config.quorum.listen !== null,
    inControlledShutdown: false,
    logDirs: directories
      .filter(({ failure }) => failure === null)
      .map(({ directoryId }) => directoryId),
    cordonedLogDirs: null,
  };
}

/** The state of this node's data directories at startup. Unreadable directories are left out. */
export function startOf({
  cleanStart,
  hasAllWritten,
  directories,
}: ControllerSettings): BrokerStart {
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
 * Skips the producer ids that imported logs may contain. A new producer with one of those ids would
 * be mistaken for the old one, and its first records would be dropped as duplicates.
 */
function producerIds(
  context: PlanContext,
  cluster: FoundCluster | null,
  topics: readonly FoundTopic[],
): readonly MetadataRecord[] {
  const { image, nodeId } = context;
  if (image.nextProducerId > 0) return [];
  const isFromMetadata = cluster !== null && topics.every(({ configs }) => configs !== null);
  const used = cluster?.nextProducerId ?? 0;
  const nextProducerId =
    isFromMetadata || topics.length === 0 ? used : Math.max(used, unusedProducerId(context));
  if (nextProducerId === 0) return [];
  const brokerEpoch = image.brokers().get(nodeId)?.brokerEpoch ?? -1;
  const value = { brokerId: nodeId, brokerEpoch, nextProducerId };
  return [{ kind: "ProducerIdsRecord", value }];
}

/** A random id that is far above any that a cluster has assigned, and far below 2^53. */
function unusedProducerId({ random }: PlanContext): number {
  return 2 ** 40 + random() * 1_024;
}

/**
 * ACLs, SCRAM users, quotas and tokens are imported only if the cluster starts at a level that
 * supports them.
 */
export function aclRecords(
  { config }: PlanContext,
  cluster: FoundCluster | null,
): readonly MetadataRecord[] {
  if (latestGofkaVersionOf(config) < levelFor("acls")) return [];
  return (cluster?.acls ?? []).map((value) => ({ kind: "AccessControlEntryRecord", value }));
}

export function scramRecords(
  { config }: PlanContext,
  cluster: FoundCluster | null,
): readonly MetadataRecord[] {
  if (latestGofkaVersionOf(config) < levelFor("scramUsers")) return [];
  return (cluster?.scramUsers ?? []).map((value) => ({ kind: "UserScramCredentialRecord", value }));
}

export function quotaRecords(
  { config }: PlanContext,
  cluster: FoundCluster | null,
): readonly MetadataRecord[] {
  if (latestGofkaVersionOf(config) < levelFor("quotas")) return [];
  return (cluster?.quotas ?? []).map((value) => ({ kind: "ClientQuotaRecord", value }));
}

/** Imported tokens are valid only if this node has Kafka's `delegation.token.secret.key`. */
export function tokenRecords(
  { config }: PlanContext,
  cluster: FoundCluster | null,
): readonly MetadataRecord[] {
  if (latestGofkaVersionOf(config) < levelFor("delegationTokens")) return [];
  return (cluster?.tokens ?? []).map((value) => ({ kind: "DelegationTokenRecord", value }));
}

/**
 * Creates the users of `gofka.initial.users` if there are no others, so that a first login is
 * possible.
 */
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

/**
 * For imported topics with unknown configs: keep all records until an administrator sets a
 * retention.
 */
const keepAll: ConfigValues = { "retention.ms": "-1", "retention.bytes": "-1" };

type Import = {
  readonly topic: FoundTopic;
  readonly records: readonly MetadataRecord[];
  /** Names of the topic's configs that aren't valid here. */
  readonly refusedConfigs: readonly string[];
};

/**
 * Plans the import of topics that are on disk but not in the metadata. Each keeps its id and gets a
 * leader epoch above any in its logs. A topic whose id is already taken is skipped, because its
 * files predate the metadata log.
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
  return splitConfigs(
    configs ?? keepAll,
    (one) => topicOverridesProblem(config, one) === undefined,
  );
}

type ConfigImport = {
  readonly own: ConfigValues;
  readonly allBrokers: ConfigValues;
  readonly refusedConfigs: readonly string[];
  readonly records: readonly MetadataRecord[];
};

/**
 * Imports Kafka's dynamic broker configs, both this broker's and the cluster defaults. Keys with
 * per-broker scope are skipped: they describe how to reach that Kafka, not this node.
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
  const { levels } = usableDynamicConfigs({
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

/** Splits configs into accepted and refused, checking each one separately. */
function splitConfigs(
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
