// `gofka/client`: a client for Gofka, Kafka and whatever speaks their protocol.
//
//   const kafka = new Kafka({ brokers: ["localhost:9092"], clientId: "orders" });
//   const producer = kafka.producer();
//   await producer.send({ topic: "orders", messages: [{ key: "ann", value: "3 apples" }] });
//
// Lives on: main thread, worker threads of other programs.

import { KafkaAdmin } from "./client/admin/kafka-admin.ts";
import type { ClientSettings } from "./client/api/client-settings.ts";
import { pausesOf, settingsOf } from "./client/api/client-settings.ts";
import type { ClientLogger, KafkaOptions, RetryOptions } from "./client/api/kafka-options.ts";
import type { ConsumerOptions } from "./client/api/consumer-options.ts";
import { checkConsumerOptions } from "./client/api/consumer-options.ts";
import { KafkaConsumer } from "./client/api/kafka-consumer.ts";
import { KafkaProducer } from "./client/api/kafka-producer.ts";
import type { ProducerOptions } from "./client/api/producer-options.ts";
import { checkProducerOptions } from "./client/api/producer-options.ts";
import { Session } from "./client/api/session.ts";
import { kafkaOptionsFrom as optionsIn } from "./client/client-properties.ts";
import { tokensFrom } from "./net/oauth-tokens.ts";
import { tcpSockets } from "./net/sockets.ts";
import { realClock } from "./runtime/threads/clock.ts";
import { realRandom } from "./runtime/threads/random.ts";

const nothing = (): void => {};
const warn = (text: string): void => process.emitWarning(text, "KafkaClientWarning");
const warnings: ClientLogger = { debug: nothing, info: nothing, warn, error: warn };
const ports = {
  sockets: tcpSockets,
  clock: realClock,
  random: realRandom,
  forgetsWritten: true,
};

type OptionsOfSession = {
  readonly allowAutoTopicCreation?: boolean;
  readonly retry?: RetryOptions;
};

/** How to reach a cluster. Producers, consumers and admins that come of it have connections of their own. */
export class Kafka {
  readonly #settings: ClientSettings;

  /** Throws a `TypeError` for options that cannot be meant; connects to nobody. */
  constructor(options: KafkaOptions) {
    this.#settings = settingsOf(options, ports, warnings);
  }

  producer(options: ProducerOptions = {}): KafkaProducer {
    checkProducerOptions(options);
    return new KafkaProducer(this.#sessionFor(options), options);
  }

  consumer(options: ConsumerOptions): KafkaConsumer {
    checkConsumerOptions(options);
    return new KafkaConsumer(this.#sessionFor(options), options);
  }

  admin(): KafkaAdmin {
    return new KafkaAdmin(new Session(this.#settings, { allowAutoTopicCreation: false }));
  }

  #sessionFor({ allowAutoTopicCreation = true, retry }: OptionsOfSession): Session {
    return new Session(this.#settings, { allowAutoTopicCreation, ...pausesOf(retry) });
  }
}

/**
 * The options that a file of Kafka's client properties comes to, as its own tools take one; `given` has the last word.
 * Throws a `TypeError` that names the property.
 */
export function kafkaOptionsFrom(
  file: string | Uint8Array | Readonly<Record<string, string>>,
  given: Partial<KafkaOptions> = {},
): KafkaOptions {
  return optionsIn(file, given, tokensFrom);
}

export { ClientError } from "./client/client-error.ts";
export {
  AclOperationTypes,
  AclPermissionTypes,
  AclResourceTypes,
  ResourcePatternTypes,
} from "./client/admin/acls.ts";
export type { AclEntry, AclFilter } from "./client/admin/acls.ts";
export type { KafkaAdmin } from "./client/admin/kafka-admin.ts";
export type {
  DescribedFeature,
  DescribedQuorum,
  FeatureUpdate,
  QuorumMember,
  QuorumVoter,
  VoterListener,
} from "./client/admin/cluster-state.ts";
export type { ConfigResource, ConfigResourceType } from "./client/admin/configs.ts";
export type {
  AssignedTopic,
  DescribedGroup,
  DescribedMember,
} from "./client/admin/describe-groups.ts";
export type { GroupProgress, PartitionProgress } from "./client/admin/group-progress.ts";
export type { HangingTransaction } from "./client/admin/hanging-transactions.ts";
export type { DirectoryFilter, LogDirectory, ReplicaInDirectory } from "./client/admin/log-dirs.ts";
export type { FoundOffset, OffsetAt, WantedOffset } from "./client/admin/offsets.ts";
export type { NewScramUser } from "./client/admin/own-calls.ts";
export type { ChangedPartition, OngoingReassignment } from "./client/admin/partitions.ts";
export type {
  DescribedQuota,
  QuotaChange,
  QuotaEntity,
  QuotaEntityType,
  QuotaFilter,
} from "./client/admin/quotas.ts";
export type { ShareOffset } from "./client/admin/share-offsets.ts";
export type { DelegationToken, NewToken } from "./client/admin/tokens.ts";
export type {
  ActiveProducer,
  DescribedTransaction,
  ListedTransaction,
  ListedTransactions,
  PartitionProducers,
  TransactionFilter,
  TransactionToAbort,
} from "./client/admin/transactions.ts";
export type { ScramDeletion, ScramUpsertion, ScramUser } from "./client/admin/users.ts";
export { ConfigResourceTypes } from "./client/admin/kafkajs-shapes.ts";
export type {
  ConfigEntry,
  NewTopic,
  PartitionOffset,
  ResourceToDescribe,
  SeekEntry,
  TopicMetadata,
  TopicOffset,
} from "./client/admin/kafkajs-shapes.ts";
export type { AdminEvents, ProducerEvents } from "./client/api/client-events.ts";
export type {
  ConsumerEvent,
  ConsumerEventName,
  ConsumerEvents,
} from "./client/api/consumer-events.ts";
export type { ClientEvent } from "./client/api/event-listeners.ts";
export type { RequestReport } from "./client/connection.ts";
export type { ConsumerOptions, PartitionOfTopic } from "./client/api/consumer-options.ts";
export type {
  EachBatchPayload,
  EachMessagePayload,
  UncommittedOffsets,
} from "./client/api/consumer-work.ts";
export type {
  KafkaConsumer,
  OffsetToStore,
  PartitionsOfTopic,
  RunOptions,
} from "./client/api/kafka-consumer.ts";
export type { MessageBatch } from "./client/api/message-batch.ts";
export type { ReceivedHeaders, ReceivedMessage } from "./client/api/received-messages.ts";
export type { Assignment, SubscribeOptions } from "./client/api/subscriptions.ts";
export type { KafkaProducer } from "./client/api/kafka-producer.ts";
export type {
  GroupMember,
  KafkaTransaction,
  OffsetInput,
  TopicOffsets,
} from "./client/api/kafka-transaction.ts";
export type { Partitioner } from "./client/api/message-sender.ts";
export type {
  Content,
  Message,
  MessageHeaders,
  RecordMetadata,
  TopicMessages,
} from "./client/api/messages-to-send.ts";
export type { ProducerOptions } from "./client/api/producer-options.ts";
export type {
  ClientLogger,
  KafkaOptions,
  OAuthToken,
  PemOrStore,
  RetryOptions,
  SaslOptions,
  TlsOptions,
} from "./client/api/kafka-options.ts";
