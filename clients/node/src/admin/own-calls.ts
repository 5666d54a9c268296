// The admin methods that kafkajs doesn't have, plus connection handling and events. Each method
// validates its arguments and delegates to a function in this folder.

import type { HistoryQuery } from "../../../../protocol/src/kafka/history-query.ts";
import type { AdminEvents } from "../api/client-events.ts";
import { adminEvents } from "../api/client-events.ts";
import type { ClientEvent } from "../api/event-listeners.ts";
import { EventListeners } from "../api/event-listeners.ts";
import type { Session } from "../api/session.ts";
import { acceptAll } from "./answers.ts";
import { checkArguments } from "./argument-rules.ts";
import type {
  DescribedCluster,
  DescribedFeature,
  DescribedQuorum,
  FeatureUpdate,
  PingFailure,
  QuorumVoter,
  VoterListener,
} from "./cluster-state.ts";
import * as clusterState from "./cluster-state.ts";
import type { ConfigResource, ConfigResourceType, DescribedResource } from "./configs.ts";
import { describeConfigs, listConfigResources } from "./configs.ts";
import type { GroupProgress } from "./group-progress.ts";
import { describeProgress } from "./group-progress.ts";
import type { GroupOffsets } from "./group-offsets.ts";
import { deleteGroupOffsets, fetchGroupOffsets, setGroupOffsets } from "./group-offsets.ts";
import type { ListedGroups } from "./groups.ts";
import { listGroups } from "./groups.ts";
import type { HangingTransaction } from "./hanging-transactions.ts";
import { findHangingTransactions } from "./hanging-transactions.ts";
import type { ClusterHistory } from "./history.ts";
import { findHistory } from "./history.ts";
import type { DirectoryFilter, LogDirectory } from "./log-dirs.ts";
import { alterReplicaLogDirs, describeLogDirs } from "./log-dirs.ts";
import type { FoundOffset, WantedOffset } from "./offsets.ts";
import { listOffsets } from "./offsets.ts";
import type { ChangedPartition } from "./partitions.ts";
import { electLeaders } from "./partitions.ts";
import type { DescribedQuota, QuotaChange, QuotaFilter } from "./quotas.ts";
import { alterQuotas, describeQuotas } from "./quotas.ts";
import type { TopicPartition } from "./requests.ts";
import { AdminRequests } from "./requests.ts";
import type { ShareOffset } from "./share-offsets.ts";
import { deleteShareOffsets, describeShareOffsets, setShareOffsets } from "./share-offsets.ts";
import type { DelegationToken, NewToken } from "./tokens.ts";
import * as tokens from "./tokens.ts";
import type { TopicDefaults, WantedTopic } from "./topic-details.ts";
import { describeTopicDefaults, describeTopicOperations } from "./topic-details.ts";
import type { DescribedTopic } from "./topics.ts";
import { describeTopics } from "./topics.ts";
import type {
  DescribedTransaction,
  ListedTransactions,
  PartitionProducers,
  TransactionFilter,
  TransactionToAbort,
} from "./transactions.ts";
import * as transactions from "./transactions.ts";
import type { ScramDeletion, ScramUpsertion, ScramUser } from "./users.ts";
import { alterScramUsers, describeScramUsers } from "./users.ts";

const SALT_BYTES = 32;
const ITERATIONS = 4_096;
const LONGEST_TRANSACTION_MS = 15 * 60_000;

/** A SCRAM credential to create or replace. The client generates the salt. */
export type NewScramUser = Omit<ScramUpsertion, "salt" | "iterations"> & {
  /** Number of hash iterations, at least 4,096. Default: 4,096. */
  readonly iterations?: number;
};

export class OwnAdminCalls {
  /** Event names for `on`. */
  readonly events = adminEvents;
  readonly #listeners: EventListeners<AdminEvents>;
  readonly #session: Session;
  readonly #timeoutMs: number;
  #requests: AdminRequests | undefined;

  /** @internal */
  constructor(
    session: Session,
    timeoutMs = session.settings.requestTimeoutMs,
    listeners = new EventListeners<AdminEvents>(adminEvents, session.settings.logger),
  ) {
    this.#session = session;
    this.#timeoutMs = timeoutMs;
    this.#listeners = listeners;
    session.reported = (request) => {
      const { REQUEST, REQUEST_TIMEOUT } = adminEvents;
      this.#listeners.emit(request.size > 0 ? REQUEST : REQUEST_TIMEOUT, request);
    };
  }

  /** Connects to a broker. Optional, since every method connects when needed. */
  async connect(): Promise<void> {
    await this.#session.open();
    this.#listeners.emit(adminEvents.CONNECT, {});
  }

  /** Closes the connections. */
  async disconnect(): Promise<void> {
    this.#session.close();
    this.#listeners.emit(adminEvents.DISCONNECT, {});
  }

  /** Adds an event listener. Returns a function that removes it. */
  on<Name extends keyof AdminEvents>(
    name: Name,
    listener: (event: ClientEvent<AdminEvents, Name>) => void,
  ): () => void {
    return this.#listeners.add(name, listener);
  }

  /** Calls `disconnect`, for `await using`. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.disconnect();
  }

  /**
   * Returns an admin client whose calls time out after at most `timeoutMs` milliseconds. It shares
   * this one's connections and listeners.
   */
  withTimeout(timeoutMs: number): this {
    checkArguments("withTimeout", { timeoutMs });
    const Admin = this.constructor as typeof OwnAdminCalls;
    return new Admin(this.#session, Math.min(timeoutMs, this.#timeoutMs), this.#listeners) as this;
  }

  /** @internal */
  async requests(): Promise<AdminRequests> {
    const cluster = await this.#session.open();
    if (this.#requests?.cluster !== cluster) {
      this.#requests = new AdminRequests(cluster, { timeoutMs: this.#timeoutMs });
    }
    return this.#requests;
  }

  // ------------------------------------------------------------ cluster

  /** Like `describeCluster`, with each broker's rack and whether it's fenced. */
  async describeBrokers(): Promise<DescribedCluster> {
    return await clusterState.describeCluster(await this.requests());
  }

  /** Returns the operations that you may perform on the cluster, as values of `AclOperationTypes`. */
  async describeClusterOperations(): Promise<readonly number[]> {
    return await clusterState.describeClusterOperations(await this.requests());
  }

  /** Checks that a broker responds, without retrying. Returns null if it does. */
  async pingBroker(nodeId: number): Promise<PingFailure | null> {
    checkArguments("pingBroker", { nodeId });
    return await clusterState.pingBroker(await this.requests(), nodeId);
  }

  /** Returns the merged history of all nodes, or null if the cluster keeps none, as Apache Kafka. */
  async describeHistory(query: HistoryQuery = {}): Promise<ClusterHistory | null> {
    checkArguments("describeHistory", query);
    return await findHistory(await this.requests(), query);
  }

  /** Returns the leader, voters and observers of the controller quorum. */
  async describeQuorum(): Promise<DescribedQuorum> {
    return await clusterState.describeQuorum(await this.requests());
  }

  /** Promotes a controller from observer to voter (KIP-853). */
  async addVoter(voter: QuorumVoter, listeners: readonly VoterListener[]): Promise<void> {
    checkArguments("addVoter", { ...voter, listeners });
    await clusterState.addVoter(await this.requests(), voter, listeners);
  }

  /** Removes a voter from the controller quorum. */
  async removeVoter(voter: QuorumVoter): Promise<void> {
    checkArguments("removeVoter", voter);
    await clusterState.removeVoter(await this.requests(), voter);
  }

  /** Returns the cluster's features, with their current and supported levels. */
  async describeFeatures(): Promise<readonly DescribedFeature[]> {
    return await clusterState.describeFeatures(await this.requests());
  }

  /**
   * Changes feature levels, either all of them or none. `validateOnly` checks the request without
   * applying it.
   */
  async updateFeatures(
    updates: readonly FeatureUpdate[],
    options: { readonly validateOnly?: boolean } = {},
  ): Promise<void> {
    checkArguments("updateFeatures", { ...options, updates });
    acceptAll(await clusterState.updateFeatures(await this.requests(), updates, options));
  }

  /** Removes a permanently retired broker from the cluster. */
  async unregisterBroker(nodeId: number): Promise<void> {
    checkArguments("unregisterBroker", { nodeId });
    await clusterState.unregisterBroker(await this.requests(), nodeId);
  }

  /** Lists the resources that have configs. Default: all types. */
  async listConfigResources(
    types: readonly ConfigResourceType[] = [],
  ): Promise<readonly ConfigResource[]> {
    return await listConfigResources(await this.requests(), types);
  }

  /**
   * Like `describeConfigs`, but errors are reported per resource, and configs can include their
   * documentation. `keys` selects configs. Default: all.
   */
  async describeResourceConfigs(
    resources: readonly (ConfigResource & { readonly keys?: readonly string[] })[],
    options: { readonly includeSynonyms?: boolean; readonly includeDocumentation?: boolean } = {},
  ): Promise<readonly DescribedResource[]> {
    checkArguments("describeResourceConfigs", { ...options, resources });
    return await describeConfigs(await this.requests(), resources, options);
  }

  /**
   * Returns the brokers' log directories, with disk usage. A broker that doesn't respond gets an
   * entry with an error.
   */
  async describeLogDirs(filter: DirectoryFilter = {}): Promise<readonly LogDirectory[]> {
    checkArguments("describeLogDirs", filter);
    return await describeLogDirs(await this.requests(), filter);
  }

  /** Moves a broker's replicas to its other log directories. */
  async alterReplicaLogDirs(
    nodeId: number,
    moves: readonly (TopicPartition & { readonly path: string })[],
  ): Promise<void> {
    checkArguments("alterReplicaLogDirs", { nodeId, moves });
    acceptAll(await alterReplicaLogDirs(await this.requests(), nodeId, moves));
  }

  // ------------------------------------------------------------ partitions and groups

  /** Returns topics with their ids and partitions. Errors are reported per topic. Default: all. */
  async describeTopics(
    topics: readonly string[] | null = null,
  ): Promise<readonly DescribedTopic[]> {
    checkArguments("describeTopics", { topics });
    return await describeTopics(await this.requests(), topics);
  }

  /** Returns the values that a topic would get if you created it. Rejects if it exists. */
  async describeTopicDefaults(topic: WantedTopic): Promise<TopicDefaults> {
    checkArguments("createTopics", { topics: [topic] });
    return await describeTopicDefaults(await this.requests(), topic);
  }

  /** Returns the operations that you may perform on a topic, as values of `AclOperationTypes`. */
  async describeTopicOperations(topic: string): Promise<readonly number[]> {
    checkArguments("describeTopics", { topics: [topic] });
    return await describeTopicOperations(await this.requests(), topic);
  }

  /** Lists all groups with their type and state. Errors are reported per broker. */
  async listGroupStates(): Promise<ListedGroups> {
    return await listGroups(await this.requests());
  }

  /** Returns the committed offsets of many groups at once. Errors are reported per group. */
  async fetchGroupOffsets(groupIds: readonly string[]): Promise<readonly GroupOffsets[]> {
    checkArguments("fetchGroupOffsets", { groupIds });
    return await fetchGroupOffsets(await this.requests(), groupIds);
  }

  /**
   * Looks up offsets by time or position, in the order requested. With `readCommitted`, `latest` is
   * the last stable offset.
   */
  async listOffsets(
    wanted: readonly WantedOffset[],
    options: { readonly readCommitted?: boolean } = {},
  ): Promise<readonly FoundOffset[]> {
    checkArguments("listOffsets", { ...options, wanted });
    return await listOffsets(await this.requests(), wanted, options);
  }

  /**
   * Triggers leader elections. `preferred` restores the first replica as leader. `unclean` elects
   * any live replica, which can lose records. Default: all partitions.
   */
  async electLeaders(
    type: "preferred" | "unclean",
    partitions: readonly TopicPartition[] | null = null,
  ): Promise<readonly ChangedPartition[]> {
    checkArguments("electLeaders", { type, partitions });
    return await electLeaders(await this.requests(), type, partitions);
  }

  /** Returns the state, members, committed offsets and lag of groups. */
  async describeGroupProgress(groupIds: readonly string[]): Promise<readonly GroupProgress[]> {
    checkArguments("describeGroupProgress", { groupIds });
    return await describeProgress(await this.requests(), groupIds);
  }

  /** Like `setOffsets`, for partitions of several topics. The group must have no members. */
  async setGroupOffsets(
    groupId: string,
    offsets: readonly (TopicPartition & { readonly offset: number })[],
  ): Promise<void> {
    checkArguments("setGroupOffsets", { groupId, offsets });
    acceptAll(await setGroupOffsets(await this.requests(), groupId, offsets));
  }

  /** Deletes a group's committed offsets for these partitions. */
  async deleteOffsets(groupId: string, partitions: readonly TopicPartition[]): Promise<void> {
    checkArguments("deleteOffsets", { groupId, partitions });
    acceptAll(await deleteGroupOffsets(await this.requests(), groupId, partitions));
  }

  /** Returns a share group's start offset in each partition that it reads. */
  async describeShareOffsets(groupId: string): Promise<readonly ShareOffset[]> {
    checkArguments("describeShareOffsets", { groupId });
    return await describeShareOffsets(await this.requests(), groupId);
  }

  /** Sets a share group's start offsets. The group must have no members. */
  async setShareOffsets(
    groupId: string,
    offsets: readonly Omit<ShareOffset, "lag">[],
  ): Promise<void> {
    checkArguments("setShareOffsets", { groupId, offsets });
    acceptAll(await setShareOffsets(await this.requests(), groupId, offsets));
  }

  /** Deletes a share group's offsets for these topics. The group must have no members. */
  async deleteShareOffsets(groupId: string, topics: readonly string[]): Promise<void> {
    checkArguments("deleteShareOffsets", { groupId, topics });
    acceptAll(await deleteShareOffsets(await this.requests(), groupId, topics));
  }

  // ------------------------------------------------------------ transactions

  /** Lists the transactional ids known to all coordinators, with their state. */
  async listTransactions(filter: TransactionFilter = {}): Promise<ListedTransactions> {
    checkArguments("listTransactions", filter);
    return await transactions.listTransactions(await this.requests(), filter);
  }

  /** Returns the state and partitions of transactions. Errors are reported per transactional id. */
  async describeTransactions(
    transactionalIds: readonly string[],
  ): Promise<readonly DescribedTransaction[]> {
    checkArguments("describeTransactions", { transactionalIds });
    return await transactions.describeTransactions(await this.requests(), transactionalIds);
  }

  /**
   * Returns the idempotent and transactional producers of partitions. Errors are reported per
   * partition.
   */
  async describeProducers(
    partitions: readonly TopicPartition[],
  ): Promise<readonly PartitionProducers[]> {
    checkArguments("describeProducers", { partitions });
    return await transactions.describeProducers(await this.requests(), partitions);
  }

  /**
   * Finds transactions that are open in these partitions but unknown to their coordinator.
   * `olderThan` is the minimum idle time in milliseconds, and should be at least the brokers'
   * `transaction.max.timeout.ms`. Default: 15 minutes.
   */
  async findHangingTransactions(
    partitions: readonly TopicPartition[],
    olderThan = LONGEST_TRANSACTION_MS,
  ): Promise<readonly HangingTransaction[]> {
    checkArguments("findHangingTransactions", { partitions });
    return await findHangingTransactions(await this.requests(), partitions, olderThan);
  }

  /** Aborts a hanging transaction in one partition, bypassing its coordinator. */
  async abortTransaction(transaction: TransactionToAbort): Promise<void> {
    checkArguments("abortTransaction", transaction);
    await transactions.abortTransaction(await this.requests(), transaction);
  }

  // ------------------------------------------------------------ users, quotas, tokens

  /** Returns the SCRAM mechanisms of users. Default: all users. */
  async describeScramUsers(users: readonly string[] | null = null): Promise<readonly ScramUser[]> {
    checkArguments("describeScramUsers", { users });
    return await describeScramUsers(await this.requests(), users);
  }

  /**
   * Creates, replaces or deletes SCRAM credentials. Brokers receive only a salted hash of each
   * password.
   */
  async alterScramUsers(change: {
    readonly upsertions?: readonly NewScramUser[];
    readonly deletions?: readonly ScramDeletion[];
  }): Promise<void> {
    checkArguments("alterScramUsers", change);
    const { random } = this.#session.settings.ports;
    const upsertions = (change.upsertions ?? []).map((user) => {
      return { iterations: ITERATIONS, ...user, salt: random.bytes(SALT_BYTES) };
    });
    const { deletions = [] } = change;
    acceptAll(await alterScramUsers(await this.requests(), { upsertions, deletions }));
  }

  /**
   * Returns the quotas that match a filter. `strict` excludes entities that have components the
   * filter doesn't mention.
   */
  async describeQuotas(
    filter: QuotaFilter = {},
    options: { readonly strict?: boolean } = {},
  ): Promise<readonly DescribedQuota[]> {
    checkArguments("describeQuotas", options);
    return await describeQuotas(await this.requests(), filter, {
      isStrict: options.strict ?? false,
    });
  }

  /** Sets or removes quotas. `validateOnly` checks the request without applying it. */
  async alterQuotas(
    changes: readonly QuotaChange[],
    options: { readonly validateOnly?: boolean } = {},
  ): Promise<void> {
    checkArguments("alterQuotas", { ...options, changes });
    const errors = await alterQuotas(await this.requests(), changes, options);
    acceptAll(errors.map((error) => ({ error })));
  }

  /** Creates a delegation token (KIP-48). */
  async createDelegationToken(token: NewToken = {}): Promise<DelegationToken> {
    checkArguments("createDelegationToken", token);
    return await tokens.createToken(await this.requests(), token);
  }

  /**
   * Extends a token by `period` milliseconds (default: the broker's setting). Returns the new
   * expiry time in milliseconds since 1970.
   */
  async renewDelegationToken(hmac: Uint8Array, period = -1): Promise<number> {
    return await tokens.renewToken(await this.requests(), hmac, period);
  }

  /**
   * Expires a token after `period` milliseconds (default: immediately). Returns the new expiry time
   * in milliseconds since 1970.
   */
  async expireDelegationToken(hmac: Uint8Array, period = -1): Promise<number> {
    return await tokens.expireToken(await this.requests(), hmac, period);
  }

  /**
   * Returns the tokens that these principals, such as `User:alice`, own or may renew. Default: all
   * tokens you may see.
   */
  async describeDelegationTokens(
    owners: readonly string[] | null = null,
  ): Promise<readonly DelegationToken[]> {
    checkArguments("describeDelegationTokens", { owners });
    return await tokens.describeTokens(await this.requests(), owners);
  }
}
