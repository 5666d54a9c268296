// `gofka/client`: a Node.js client for Gofka, Apache Kafka and compatible brokers.
//
//   const kafka = new Kafka({ brokers: ["localhost:9092"], clientId: "orders" });
//   const producer = kafka.producer();
//   await producer.send({ topic: "orders", messages: [{ key: "ann", value: "3 apples" }] });

import { KafkaAdmin } from "./admin/kafka-admin.ts";
import type { ClientSettings } from "./api/client-settings.ts";
import { pausesOf, settingsOf } from "./api/client-settings.ts";
import type { ClientLogger, KafkaOptions, RetryOptions } from "./api/kafka-options.ts";
import type { ConsumerOptions } from "./api/consumer-options.ts";
import { checkConsumerOptions } from "./api/consumer-options.ts";
import { KafkaConsumer } from "./api/kafka-consumer.ts";
import { KafkaProducer } from "./api/kafka-producer.ts";
import { KafkaReader } from "./api/kafka-reader.ts";
import type { ProducerOptions } from "./api/producer-options.ts";
import { checkProducerOptions } from "./api/producer-options.ts";
import { Session } from "./api/session.ts";
import { kafkaOptionsFrom as optionsIn } from "./client-properties.ts";
import { tokensFrom } from "../../../protocol/src/adapters/oauth-tokens.ts";
import { tcpDialer } from "../../../protocol/src/adapters/tcp.ts";
import { realClock } from "../../../protocol/src/adapters/clock.ts";
import { realRandom } from "../../../protocol/src/adapters/random.ts";

const nothing = (): void => {};
const warn = (text: string): void => process.emitWarning(text, "KafkaClientWarning");
const warnings: ClientLogger = { debug: nothing, info: nothing, warn, error: warn };
const ports = {
  sockets: tcpDialer,
  clock: realClock,
  random: realRandom,
  forgetsWritten: true,
};

type OptionsOfSession = {
  readonly allowAutoTopicCreation?: boolean;
  readonly retry?: RetryOptions;
};

/**
 * Connection settings for a cluster. Creates producers, consumers and admin clients, each with its
 * own connections.
 */
export class Kafka {
  readonly #settings: ClientSettings;

  /** Validates the options and throws a `TypeError` if one is invalid. Doesn't connect. */
  constructor(options: KafkaOptions) {
    this.#settings = settingsOf(options, ports, warnings);
  }

  /** Creates a producer. It connects on first use. */
  producer(options: ProducerOptions = {}): KafkaProducer {
    checkProducerOptions(options);
    return new KafkaProducer(this.#sessionFor(options), options);
  }

  /** Creates a consumer. It joins its group when you call `run` or iterate over it. */
  consumer(options: ConsumerOptions): KafkaConsumer {
    checkConsumerOptions(options);
    return new KafkaConsumer(this.#sessionFor(options), options);
  }

  /** Creates a reader, which reads ranges of partitions without a group. It connects on first use. */
  reader(): KafkaReader {
    return new KafkaReader(this.#sessionFor({ allowAutoTopicCreation: false }));
  }

  /** Creates an admin client. It connects on first use. */
  admin(): KafkaAdmin {
    return new KafkaAdmin(new Session(this.#settings, { allowAutoTopicCreation: false }));
  }

  #sessionFor({ allowAutoTopicCreation = true, retry }: OptionsOfSession): Session {
    return new Session(this.#settings, { allowAutoTopicCreation, ...pausesOf(retry) });
  }
}

/**
 * Converts a Kafka client properties file, as used with `--command-config`, to options for `new
 * Kafka()`. Options in `given` override the file. Throws a `TypeError` that names the invalid
 * property.
 */
export function kafkaOptionsFrom(
  file: string | Uint8Array | Readonly<Record<string, string>>,
  given: Partial<KafkaOptions> = {},
): KafkaOptions {
  return optionsIn(file, given, tokensFrom);
}

export { ClientError } from "./client-error.ts";
export {
  AclOperationTypes,
  AclPermissionTypes,
  AclResourceTypes,
  ResourcePatternTypes,
} from "./admin/acls.ts";
export type { AclEntry, AclFilter } from "./admin/acls.ts";
export type { KafkaAdmin } from "./admin/kafka-admin.ts";
export type {
  DescribedBroker,
  DescribedCluster,
  DescribedFeature,
  DescribedQuorum,
  FeatureUpdate,
  PingFailure,
  QuorumMember,
  QuorumVoter,
  VoterListener,
} from "./admin/cluster-state.ts";
export type {
  ConfigResource,
  ConfigResourceType,
  DescribedConfig,
  DescribedResource,
} from "./admin/configs.ts";
export type { AssignedTopic, DescribedGroup, DescribedMember } from "./admin/describe-groups.ts";
export type { GroupProgress, PartitionProgress } from "./admin/group-progress.ts";
export type { CommittedOffset, GroupOffsets } from "./admin/group-offsets.ts";
export type { ListedGroup, ListedGroups } from "./admin/groups.ts";
export type { ClusterHistory } from "./admin/history.ts";
export type { HistoryEvent } from "../../../protocol/src/kafka/history-event.ts";
export type { HistoryQuery } from "../../../protocol/src/kafka/history-query.ts";
export type { DescribedPartition, DescribedTopic } from "./admin/topics.ts";
export type { TopicPartition } from "./group/topic-partition.ts";
export type { HangingTransaction } from "./admin/hanging-transactions.ts";
export type { DirectoryFilter, LogDirectory, ReplicaInDirectory } from "./admin/log-dirs.ts";
export type { FoundOffset, OffsetAt, WantedOffset } from "./admin/offsets.ts";
export type { NewScramUser } from "./admin/own-calls.ts";
export type { ChangedPartition, OngoingReassignment } from "./admin/partitions.ts";
export type {
  DescribedQuota,
  QuotaChange,
  QuotaEntity,
  QuotaEntityType,
  QuotaFilter,
} from "./admin/quotas.ts";
export type { ShareOffset } from "./admin/share-offsets.ts";
export type { DelegationToken, NewToken } from "./admin/tokens.ts";
export type {
  ActiveProducer,
  DescribedTransaction,
  ListedTransaction,
  ListedTransactions,
  PartitionProducers,
  TransactionFilter,
  TransactionToAbort,
} from "./admin/transactions.ts";
export type { ScramDeletion, ScramUpsertion, ScramUser } from "./admin/users.ts";
export { ConfigResourceTypes } from "./admin/kafkajs-shapes.ts";
export type {
  ConfigEntry,
  NewTopic,
  PartitionOffset,
  ResourceToDescribe,
  SeekEntry,
  TopicMetadata,
  TopicOffset,
} from "./admin/kafkajs-shapes.ts";
export type { AdminEvents, ProducerEvents } from "./api/client-events.ts";
export type { ConsumerEvent, ConsumerEventName, ConsumerEvents } from "./api/consumer-events.ts";
export type { ClientEvent } from "./api/event-listeners.ts";
export type { RequestReport } from "./connection.ts";
export type { ConsumerOptions, PartitionOfTopic } from "./api/consumer-options.ts";
export type {
  EachBatchPayload,
  EachMessagePayload,
  UncommittedOffsets,
} from "./api/consumer-work.ts";
export type {
  KafkaConsumer,
  OffsetToStore,
  PartitionsOfTopic,
  RunOptions,
} from "./api/kafka-consumer.ts";
export type { MessageBatch } from "./api/message-batch.ts";
export type { ReceivedHeaders, ReceivedMessage } from "./api/received-messages.ts";
export type { Assignment, SubscribeOptions } from "./api/subscriptions.ts";
export type { KafkaProducer } from "./api/kafka-producer.ts";
export type {
  KafkaReader,
  ReadBatch,
  ReadOptions,
  ReadRange,
  ReadRecord,
} from "./api/kafka-reader.ts";
export type {
  GroupMember,
  KafkaTransaction,
  OffsetInput,
  TopicOffsets,
} from "./api/kafka-transaction.ts";
export type { Partitioner } from "./api/message-sender.ts";
export type {
  Content,
  Message,
  MessageHeaders,
  RecordMetadata,
  TopicMessages,
} from "./api/messages-to-send.ts";
export type { ProducerOptions } from "./api/producer-options.ts";
export type {
  ClientLogger,
  KafkaOptions,
  OAuthToken,
  PemOrStore,
  RetryOptions,
  SaslOptions,
  TlsOptions,
} from "./api/kafka-options.ts";
