// A broker's typed settings, resolved from `server.properties`, `--set` and the dynamic configs in
// the metadata image. They're plain data, so they can be sent to every worker.

import type { AuthorizerSettings } from "./authorizer-config.ts";
import { authorizerNotes, authorizerSettings } from "./authorizer-config.ts";
import type { ConfigReader } from "./config-value.ts";
import { parseConfigValue } from "./config-value.ts";
import { contradictions } from "./contradictions.ts";
import type { GroupSettings } from "./group-config.ts";
import { groupSettings } from "./group-config.ts";
import type { HttpSettings } from "./http-config.ts";
import { httpProblems, httpSettings } from "./http-config.ts";
import type { TracingSettings } from "./monitoring-config.ts";
import { tracingSettings } from "./monitoring-config.ts";
import type { InitialUser } from "./login-config.ts";
import { parseInitialUsers } from "./login-config.ts";
import {
  brokerDefinitionOf,
  classifyBrokerKey,
  ignoredDefinitionOf,
  ignoredKeysWarning,
} from "./known-keys.ts";
import { listenerReader } from "./listener-security.ts";
import type { ResolvedListeners } from "./listeners.ts";
import { interBrokerListener, resolveListeners } from "./listeners.ts";
import type { QuorumTls } from "./tls-config.ts";
import { quorumTls } from "./tls-config.ts";
import type { ControllerListener, QuorumSettings } from "./quorum.ts";
import { quorumSettings } from "./quorum.ts";
import type { BrokerLevels, Properties } from "./sources.ts";
import { isBrokerKeySet, logDirectories, nodeIdOf, perIpOverrides, readerOf } from "./sources.ts";
import { usableDynamicConfigs } from "./stored-configs.ts";
import type { TopicSettings } from "./topic-config.ts";
import { resolveTopicSettings } from "./topic-config.ts";
import { tlsWarnings, unsupportedSetting } from "./without-effect.ts";

export type BrokerSettings = BrokerLevels &
  Omit<ResolvedListeners, keyof ControllerListener> & {
    readonly nodeId: number;
    readonly rack: string | null;

    /** Advertise the host that the client connected to, instead of the one in `advertised`. */
    readonly advertisesReachedHost: boolean;
    readonly socketListenBacklogSize: number;

    /** The first of `logDirectories`. */
    readonly logDirectory: string;
    readonly logDirectories: readonly string[];
    /**
     * Parent of `gofka-metadata-0`: `metadata.log.dir` if set, otherwise the first log directory.
     */
    readonly metadataLogDirectory: string;

    readonly numPartitions: number;
    readonly defaultReplicationFactor: number;
    readonly gofkaVersionMax: number;
    readonly autoLeaderRebalance: boolean;
    readonly leaderImbalanceCheckIntervalMs: number;
    readonly uncleanLeaderElectionIntervalMs: number;
    readonly autoCreateTopics: boolean;
    readonly deleteTopicEnable: boolean;

    readonly messageMaxBytes: number;
    readonly socketRequestMaxBytes: number;
    /** Maximum bytes of requests in memory at once, across all workers. */
    readonly queuedMaxRequestBytes: number;
    readonly queuedMaxRequests: number;
    readonly maxConnections: number;
    readonly maxConnectionsPerIp: number;
    readonly maxConnectionsPerIpOverrides: Readonly<Record<string, number>>;
    readonly maxConnectionCreationRate: number;
    readonly connectionsMaxIdleMs: number;

    readonly fetchMaxBytes: number;
    readonly maxIncrementalFetchSessionCacheSlots: number;
    readonly maxRequestPartitionSizeLimit: number;
    readonly requestTimeoutMs: number;

    readonly producerIdExpirationMs: number;
    readonly producerIdExpirationCheckIntervalMs: number;
    readonly transactionMaxTimeoutMs: number;

    readonly logRetentionCheckIntervalMs: number;
    readonly logFlushOffsetCheckpointIntervalMs: number;
    readonly logFlushStartOffsetCheckpointIntervalMs: number;
    /** Delay from startup to the first retention check. */
    readonly firstRetentionCheckMs: number;
    readonly numRecoveryThreadsPerDataDir: number;

    readonly quorum: QuorumSettings;
    readonly brokerHeartbeatIntervalMs: number;
    readonly brokerSessionTimeoutMs: number;
    readonly quorumElectionTimeoutMs: number;
    readonly quorumFetchTimeoutMs: number;
    readonly metadataLogSegmentBytes: number;
    readonly metadataLogMaxRecordBytesBetweenSnapshots: number;
    readonly metadataLogMaxSnapshotIntervalMs: number;

    /** Null if the HTTP port is off. */
    readonly http: HttpSettings | null;
    readonly tracing: TracingSettings | null;
    readonly initialUsers: readonly InitialUser[];
    readonly auditDirectory: string | null;
    readonly auditReads: boolean;
    /** Null if all requests are allowed. */
    readonly authorizer: AuthorizerSettings | null;
    readonly tokens: TokenSettings;
    readonly group: GroupSettings;
    readonly transaction: TransactionSettings;
    readonly quotas: QuotaSettings;
    readonly cleaner: CleanerSettings;
    readonly replication: ReplicaSettings;

    /** Settings of a topic without overrides. */
    readonly topicDefaults: TopicSettings;
  };

/** Delegation token settings (KIP-48). */
export type TokenSettings = {
  /** The key that signs tokens, identical on all nodes. Null disables tokens. */
  readonly secretKey: string | null;
  readonly maxLifetimeMs: number;
  /** How long a token is valid unless it's renewed. */
  readonly expiryMs: number;
  readonly expiryCheckIntervalMs: number;
};

export type ResolvedBroker =
  | { readonly settings: BrokerSettings; readonly warnings: readonly string[] }
  | { readonly problems: readonly string[] };

/** Resolves startup properties into settings, or returns one line per problem. */
export function resolveBrokerSettings(properties: Properties): ResolvedBroker {
  const notes = { problems: [] as string[], warnings: [] as string[] };
  const ignored: string[] = [];
  for (const [key, text] of Object.entries(properties)) {
    const judged = classifyBrokerKey(key);
    if (judged.verdict === "unknown") {
      // A word without a dot is a stray line in the file, not a key of another distribution.
      if (key.includes(".") && ignoredDefinitionOf(key) !== undefined) ignored.push(key);
      else notes.problems.push(judged.line);
    }
    if (judged.verdict === "removed") notes.warnings.push(judged.line);
    const definition = brokerDefinitionOf(key);
    if (definition === undefined) continue;
    const checked = parseConfigValue(definition, text);
    if ("problem" in checked) notes.problems.push(checked.problem);
    const unsupported = unsupportedSetting(key, definition, text);
    if (unsupported !== undefined) {
      notes[unsupported.isRefused ? "problems" : "warnings"].push(unsupported.line);
    }
  }
  if (ignored.length > 0) notes.warnings.push(ignoredKeysWarning(ignored));
  const { problems, warnings } = authorizerNotes(properties);
  notes.problems.push(...problems);
  notes.warnings.push(...warnings);
  if (notes.problems.length > 0) return { problems: notes.problems };

  const levels: BrokerLevels = {
    staticProperties: properties,
    dynamicProperties: {},
    dynamicDefaultProperties: {},
  };
  const reader = readerOf(levels);
  notes.problems.push(...contradictions(levels));
  const listener = resolveListeners(levels, reader, notes);
  const tls = listener === undefined ? null : controllerTlsOf(levels, listener);
  if (tls !== null && !("key" in tls)) notes.problems.push(...tls);
  if (listener !== undefined) notes.problems.push(...httpProblems(reader, listener.listeners));
  if (listener === undefined || notes.problems.length > 0) return { problems: notes.problems };
  const clients = listener.listeners.some(({ security }) => security?.tls);
  notes.warnings.push(...tlsWarnings(properties, { controllers: listener.controllerTls, clients }));
  const settings = typed(levels, listener, tls !== null && "key" in tls ? tls : null);
  return { settings, warnings: notes.warnings };
}

/** Applies dynamic configs to the settings. Invalid values are skipped, so this never fails. */
export function withDynamicConfigs(
  settings: BrokerSettings,
  dynamicProperties: Properties,
  dynamicDefaultProperties: Properties,
): BrokerSettings {
  const { staticProperties } = settings;
  const stored = { staticProperties, dynamicProperties, dynamicDefaultProperties };
  // Fast path: most nodes have no dynamic configs, and every thread calls this at startup.
  if (!hasDynamicConfigs(settings) && !hasDynamicConfigs(stored)) return settings;
  const { levels } = usableDynamicConfigs(stored);
  // Quorum settings can't change while the node runs.
  const { quorum } = settings;
  const fixed = { controllerName: "", controllerTls: false, controller: null };
  return { ...typed(levels, { ...settings, ...fixed, advertisedController: null }, null), quorum };
}

function hasDynamicConfigs(levels: BrokerLevels): boolean {
  const { dynamicProperties, dynamicDefaultProperties } = levels;
  return Object.keys({ ...dynamicProperties, ...dynamicDefaultProperties }).length > 0;
}

/** Listener-specific settings override general ones (`valuesWithPrefixOverride`, KIP-103). */
function controllerTlsOf(
  levels: BrokerLevels,
  { controllerTls, controllerName }: ControllerListener,
): QuorumTls | readonly string[] | null {
  if (!controllerTls) return null;
  return quorumTls(listenerReader(levels, controllerName), controllerName);
}

function directorySettings(
  reader: ConfigReader,
): Pick<BrokerSettings, "logDirectory" | "logDirectories" | "metadataLogDirectory"> {
  const directories = logDirectories(reader);
  const [logDirectory = ""] = directories;
  return {
    logDirectory,
    logDirectories: directories,
    metadataLogDirectory: reader.stringOrNull("metadata.log.dir") || logDirectory,
  };
}

function userSettings(
  reader: ConfigReader,
  { staticProperties }: BrokerLevels,
): Pick<
  BrokerSettings,
  "initialUsers" | "authorizer" | "auditDirectory" | "auditReads" | "tokens"
> {
  const parsed = parseInitialUsers(reader.stringOrNull("gofka.initial.users") ?? "");
  const initialUsers = typeof parsed === "string" ? [] : parsed;
  return {
    initialUsers,
    authorizer: authorizerSettings(staticProperties),
    auditDirectory: reader.stringOrNull("gofka.audit.dir")?.replace(/(?<=.)\/+$/, "") || null,
    auditReads: reader.boolean("gofka.audit.reads"),
    tokens: {
      secretKey: reader.stringOrNull("delegation.token.secret.key") || null,
      maxLifetimeMs: reader.number("delegation.token.max.lifetime.ms"),
      expiryMs: reader.number("delegation.token.expiry.time.ms"),
      expiryCheckIntervalMs: reader.number("delegation.token.expiry.check.interval.ms"),
    },
  };
}

function connectionSettings(
  reader: ConfigReader,
): Pick<
  BrokerSettings,
  | "advertisesReachedHost"
  | "socketListenBacklogSize"
  | "maxConnections"
  | "maxConnectionsPerIp"
  | "maxConnectionsPerIpOverrides"
  | "maxConnectionCreationRate"
  | "connectionsMaxIdleMs"
> {
  const overrides = perIpOverrides(reader);
  return {
    advertisesReachedHost: reader.boolean("gofka.advertise.reached.host"),
    socketListenBacklogSize: reader.number("socket.listen.backlog.size"),
    maxConnections: reader.number("max.connections"),
    maxConnectionsPerIp: reader.number("max.connections.per.ip"),
    maxConnectionsPerIpOverrides: typeof overrides === "string" ? {} : overrides,
    maxConnectionCreationRate: reader.number("max.connection.creation.rate"),
    connectionsMaxIdleMs: reader.number("connections.max.idle.ms"),
  };
}

/** Kafka's default delay of 30 s doesn't apply if checks are configured to run more often. */
function firstRetentionCheckMs(reader: ConfigReader, levels: BrokerLevels): number {
  const delayMs = reader.number("log.initial.task.delay.ms");
  if (isBrokerKeySet(levels, "log.initial.task.delay.ms")) return delayMs;
  return Math.min(delayMs, reader.number("log.retention.check.interval.ms"));
}

type ReadyTls = QuorumTls | null;

/** Builds the typed settings from validated values. */
function typed(levels: BrokerLevels, listener: ResolvedListeners, tls: ReadyTls): BrokerSettings {
  const reader = readerOf(levels);
  const socketRequestMaxBytes = reader.number("socket.request.max.bytes");
  const queued = reader.number("queued.max.request.bytes");
  const defaultReplicationFactor = reader.number("default.replication.factor");
  return {
    staticProperties: levels.staticProperties,
    dynamicProperties: levels.dynamicProperties,
    dynamicDefaultProperties: levels.dynamicDefaultProperties,
    nodeId: nodeIdOf(reader, levels),
    rack: reader.stringOrNull("broker.rack") || null,
    listeners: listener.listeners,
    ...directorySettings(reader),
    numPartitions: reader.number("num.partitions"),
    defaultReplicationFactor,
    gofkaVersionMax: reader.number("internal.gofka.version.max"),
    autoLeaderRebalance: reader.boolean("auto.leader.rebalance.enable"),
    leaderImbalanceCheckIntervalMs: reader.number("leader.imbalance.check.interval.seconds") * 1000,
    uncleanLeaderElectionIntervalMs: reader.number("unclean.leader.election.interval.ms"),
    autoCreateTopics: reader.boolean("auto.create.topics.enable"),
    deleteTopicEnable: reader.boolean("delete.topic.enable"),
    messageMaxBytes: reader.number("message.max.bytes"),
    socketRequestMaxBytes,
    // A request of the maximum size must always fit, or it would wait forever.
    queuedMaxRequestBytes:
      queued <= 0 ? Number.MAX_SAFE_INTEGER : Math.max(queued, socketRequestMaxBytes),
    queuedMaxRequests: reader.number("queued.max.requests"),
    ...connectionSettings(reader),
    fetchMaxBytes: reader.number("fetch.max.bytes"),
    maxIncrementalFetchSessionCacheSlots: reader.number(
      "max.incremental.fetch.session.cache.slots",
    ),
    maxRequestPartitionSizeLimit: reader.number("max.request.partition.size.limit"),
    requestTimeoutMs: reader.number("request.timeout.ms"),
    producerIdExpirationMs: reader.number("producer.id.expiration.ms"),
    producerIdExpirationCheckIntervalMs: reader.number("producer.id.expiration.check.interval.ms"),
    transactionMaxTimeoutMs: reader.number("transaction.max.timeout.ms"),
    logRetentionCheckIntervalMs: reader.number("log.retention.check.interval.ms"),
    logFlushOffsetCheckpointIntervalMs: reader.number("log.flush.offset.checkpoint.interval.ms"),
    logFlushStartOffsetCheckpointIntervalMs: reader.number(
      "log.flush.start.offset.checkpoint.interval.ms",
    ),
    firstRetentionCheckMs: firstRetentionCheckMs(reader, levels),
    numRecoveryThreadsPerDataDir: reader.number("num.recovery.threads.per.data.dir"),
    quorum: quorumSettings(reader, nodeIdOf(reader, levels), listener, tls),
    brokerHeartbeatIntervalMs: reader.number("broker.heartbeat.interval.ms"),
    brokerSessionTimeoutMs: reader.number("broker.session.timeout.ms"),
    quorumElectionTimeoutMs: reader.number("controller.quorum.election.timeout.ms"),
    quorumFetchTimeoutMs: reader.number("controller.quorum.fetch.timeout.ms"),
    metadataLogSegmentBytes:
      reader.numberOrNull("internal.metadata.log.segment.bytes") ??
      reader.number("metadata.log.segment.bytes"),
    metadataLogMaxRecordBytesBetweenSnapshots: reader.number(
      "metadata.log.max.record.bytes.between.snapshots",
    ),
    metadataLogMaxSnapshotIntervalMs: reader.number("metadata.log.max.snapshot.interval.ms"),
    http: httpSettings(reader, listener.listeners),
    tracing: tracingSettings(reader),
    ...userSettings(reader, levels),
    group: groupSettings(reader),
    transaction: transactionSettings(reader),
    quotas: quotaSettings(reader),
    cleaner: cleanerSettings(reader),
    replication: replicationSettings(reader),
    topicDefaults: resolveTopicSettings(levels, {}, defaultReplicationFactor),
  };
}

// ------------------------------------------------------------------ log cleaner

export type CleanerSettings = {
  readonly enabled: boolean;
  readonly backoffMs: number;
  /** Total memory for the key maps of all compactions on the node. */
  readonly mapBytes: number;
  readonly mapLoadFactor: number;
  /** Total memory for their read and write buffers. */
  readonly bufferBytes: number;
  /** Limit on their combined reads and writes. */
  readonly bytesPerSecondMax: number;
};

/** Even with a backoff of 0, the cleaner has to yield to other actors. */
const BACKOFF_MS_MIN = 10;
/** Longer backoffs are capped at one year. */
const BACKOFF_MS_MAX = 365 * 86_400_000;

export function cleanerSettings(reader: ConfigReader): CleanerSettings {
  const enabled = reader.boolean("log.cleaner.enable") && reader.number("log.cleaner.threads") > 0;
  const loadFactor = reader.number("log.cleaner.io.buffer.load.factor");
  return {
    enabled,
    backoffMs: Math.min(
      BACKOFF_MS_MAX,
      Math.max(BACKOFF_MS_MIN, reader.number("log.cleaner.backoff.ms")),
    ),
    mapBytes: reader.number("log.cleaner.dedupe.buffer.size"),
    // Kafka has no bounds here, but a map with load factor 0 couldn't hold a key.
    mapLoadFactor: Math.min(0.95, Math.max(0.05, loadFactor)),
    bufferBytes: reader.number("log.cleaner.io.buffer.size"),
    bytesPerSecondMax: Math.max(1, reader.number("log.cleaner.io.max.bytes.per.second")),
  };
}

// ------------------------------------------------------------------ quotas

export type QuotaSettings = {
  /** The burst that an idle client may use at once, as the time its quota needs to replenish it. */
  readonly burstMs: number;
  /** Maximum throttle time for request quotas and connection rate quotas. */
  readonly windowMs: number;
  /** The same as `burstMs`, for controller mutation quotas. */
  readonly mutationBurstMs: number;
};

/**
 * Kafka measures rates over the complete windows before the current one. Its token bucket holds all
 * windows.
 */
export function quotaSettings(reader: ConfigReader): QuotaSettings {
  const windowMs = 1000 * reader.number("quota.window.size.seconds");
  const mutationWindowMs = 1000 * reader.number("controller.quota.window.size.seconds");
  return {
    burstMs: (reader.number("quota.window.num") - 1) * windowMs,
    windowMs,
    mutationBurstMs: reader.number("controller.quota.window.num") * mutationWindowMs,
  };
}

// ------------------------------------------------------------------ replication

export type ReplicationSettings = {
  /** Maximum bytes that a follower fetches per partition, and per response. */
  readonly fetchMaxBytes: number;
  readonly fetchResponseMaxBytes: number;
  /** Maximum backoff for a partition that fails to replicate. */
  readonly fetchBackoffMs: number;
};

export type ReplicaSettings = ReplicationSettings & {
  /** A follower that lags for longer than this leaves the ISR. */
  readonly lagTimeMaxMs: number;
  /** The listener that nodes replicate through. Null means each node's first listener. */
  readonly interBrokerListener: string | null;
};

export function replicationSettings(reader: ConfigReader): ReplicaSettings {
  return {
    fetchMaxBytes: reader.number("replica.fetch.max.bytes"),
    fetchResponseMaxBytes: reader.number("replica.fetch.response.max.bytes"),
    fetchBackoffMs: reader.number("replica.fetch.backoff.ms"),
    lagTimeMaxMs: reader.number("replica.lag.time.max.ms"),
    interBrokerListener: interBrokerListener(reader),
  };
}

// ------------------------------------------------------------------ transactions

export type TransactionSettings = {
  /** The longest timeout that a producer may request. */
  readonly timeoutMaxMs: number;
  /** Time after which an unused transactional id expires. */
  readonly idExpirationMs: number;
  readonly idExpirationCheckIntervalMs: number;
  readonly loadBufferBytes: number;
  readonly topicPartitionCount: number;
  readonly topicSegmentBytes: number;
  readonly topicMinInSync: number;
  /** How long a write may wait for the producer's previous transaction to end. */
  readonly addPatienceMs: number;
};

export function transactionSettings(reader: ConfigReader): TransactionSettings {
  return {
    timeoutMaxMs: reader.number("transaction.max.timeout.ms"),
    idExpirationMs: reader.number("transactional.id.expiration.ms"),
    idExpirationCheckIntervalMs: reader.number(
      "transaction.remove.expired.transaction.cleanup.interval.ms",
    ),
    loadBufferBytes: reader.number("transaction.state.log.load.buffer.size"),
    topicPartitionCount: reader.number("transaction.state.log.num.partitions"),
    topicSegmentBytes: reader.number("transaction.state.log.segment.bytes"),
    topicMinInSync: reader.number("transaction.state.log.min.isr"),
    addPatienceMs: reader.number("add.partitions.to.txn.retry.backoff.max.ms"),
  };
}
