// The calls of the admin client that kafkajs has no names for. Each is a function of this folder, on the connections
// of one client; where one asks about several things, each of them has its own error.

import type { AdminEvents } from "../api/client-events.ts";
import { adminEvents } from "../api/client-events.ts";
import type { ClientEvent } from "../api/event-listeners.ts";
import { EventListeners } from "../api/event-listeners.ts";
import type { Session } from "../api/session.ts";
import { acceptAll } from "./answers.ts";
import { checkArguments } from "./argument-rules.ts";
import type {
  DescribedFeature,
  DescribedQuorum,
  FeatureUpdate,
  QuorumVoter,
  VoterListener,
} from "./cluster-state.ts";
import * as clusterState from "./cluster-state.ts";
import type { ConfigResource, ConfigResourceType } from "./configs.ts";
import { listConfigResources } from "./configs.ts";
import type { GroupProgress } from "./group-progress.ts";
import { describeProgress } from "./group-progress.ts";
import { deleteGroupOffsets } from "./group-offsets.ts";
import type { HangingTransaction } from "./hanging-transactions.ts";
import { findHangingTransactions } from "./hanging-transactions.ts";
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

/** What a user is given; the rest is chosen well. */
export type NewScramUser = Omit<ScramUpsertion, "salt" | "iterations"> & {
  readonly iterations?: number;
};

export class OwnAdminCalls {
  /** Names for `on`. */
  readonly events = adminEvents;
  readonly #listeners: EventListeners<AdminEvents>;
  readonly #session: Session;
  #requests: AdminRequests | undefined;

  /** @internal */
  constructor(session: Session) {
    this.#session = session;
    this.#listeners = new EventListeners(adminEvents, session.settings.logger);
    session.reported = (request) => {
      const { REQUEST, REQUEST_TIMEOUT } = adminEvents;
      this.#listeners.emit(request.size > 0 ? REQUEST : REQUEST_TIMEOUT, request);
    };
  }

  /** Looks for a broker; the first call that needs one does so, too. */
  async connect(): Promise<void> {
    await this.#session.open();
    this.#listeners.emit(adminEvents.CONNECT, {});
  }

  async disconnect(): Promise<void> {
    this.#session.close();
    this.#listeners.emit(adminEvents.DISCONNECT, {});
  }

  /** Gives what ends the listening. */
  on<Name extends keyof AdminEvents>(
    name: Name,
    listener: (event: ClientEvent<AdminEvents, Name>) => void,
  ): () => void {
    return this.#listeners.add(name, listener);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.disconnect();
  }

  /** @internal */
  async requests(): Promise<AdminRequests> {
    const cluster = await this.#session.open();
    if (this.#requests?.cluster !== cluster) {
      const timeoutMs = this.#session.settings.requestTimeoutMs;
      this.#requests = new AdminRequests(cluster, { timeoutMs });
    }
    return this.#requests;
  }

  // ------------------------------------------------------------ cluster

  async describeQuorum(): Promise<DescribedQuorum> {
    return await clusterState.describeQuorum(await this.requests());
  }

  async addVoter(voter: QuorumVoter, listeners: readonly VoterListener[]): Promise<void> {
    checkArguments("addVoter", { ...voter, listeners });
    await clusterState.addVoter(await this.requests(), voter, listeners);
  }

  async removeVoter(voter: QuorumVoter): Promise<void> {
    checkArguments("removeVoter", voter);
    await clusterState.removeVoter(await this.requests(), voter);
  }

  async describeFeatures(): Promise<readonly DescribedFeature[]> {
    return await clusterState.describeFeatures(await this.requests());
  }

  /** All of them or none. */
  async updateFeatures(
    updates: readonly FeatureUpdate[],
    options: { readonly validateOnly?: boolean } = {},
  ): Promise<void> {
    checkArguments("updateFeatures", { ...options, updates });
    acceptAll(await clusterState.updateFeatures(await this.requests(), updates, options));
  }

  /** One that is gone for good need not be waited for any more. */
  async unregisterBroker(nodeId: number): Promise<void> {
    checkArguments("unregisterBroker", { nodeId });
    await clusterState.unregisterBroker(await this.requests(), nodeId);
  }

  async listConfigResources(
    types: readonly ConfigResourceType[] = [],
  ): Promise<readonly ConfigResource[]> {
    return await listConfigResources(await this.requests(), types);
  }

  /** One that does not answer has its error. */
  async describeLogDirs(filter: DirectoryFilter = {}): Promise<readonly LogDirectory[]> {
    checkArguments("describeLogDirs", filter);
    return await describeLogDirs(await this.requests(), filter);
  }

  /** Moves replicas of one broker into another of its directories. */
  async alterReplicaLogDirs(
    nodeId: number,
    moves: readonly (TopicPartition & { readonly path: string })[],
  ): Promise<void> {
    checkArguments("alterReplicaLogDirs", { nodeId, moves });
    acceptAll(await alterReplicaLogDirs(await this.requests(), nodeId, moves));
  }

  // ------------------------------------------------------------ partitions and groups

  /** Where partitions begin and end, or what was there at a time; in the order asked. */
  async listOffsets(
    wanted: readonly WantedOffset[],
    options: { readonly readCommitted?: boolean } = {},
  ): Promise<readonly FoundOffset[]> {
    checkArguments("listOffsets", { ...options, wanted });
    return await listOffsets(await this.requests(), wanted, options);
  }

  /** `unclean`: any replica that lives, though records may be lost. Null: all partitions. */
  async electLeaders(
    type: "preferred" | "unclean",
    partitions: readonly TopicPartition[] | null = null,
  ): Promise<readonly ChangedPartition[]> {
    checkArguments("electLeaders", { type, partitions });
    return await electLeaders(await this.requests(), type, partitions);
  }

  /** State, members, committed offsets and lag, with a few questions for each broker. */
  async describeGroupProgress(groupIds: readonly string[]): Promise<readonly GroupProgress[]> {
    checkArguments("describeGroupProgress", { groupIds });
    return await describeProgress(await this.requests(), groupIds);
  }

  /** As if the group had never read them. */
  async deleteOffsets(groupId: string, partitions: readonly TopicPartition[]): Promise<void> {
    checkArguments("deleteOffsets", { groupId, partitions });
    acceptAll(await deleteGroupOffsets(await this.requests(), groupId, partitions));
  }

  /** Where a share group begins in each partition that it reads. */
  async describeShareOffsets(groupId: string): Promise<readonly ShareOffset[]> {
    checkArguments("describeShareOffsets", { groupId });
    return await describeShareOffsets(await this.requests(), groupId);
  }

  /** The share group must have no members. */
  async setShareOffsets(
    groupId: string,
    offsets: readonly Omit<ShareOffset, "lag">[],
  ): Promise<void> {
    checkArguments("setShareOffsets", { groupId, offsets });
    acceptAll(await setShareOffsets(await this.requests(), groupId, offsets));
  }

  /** As if the share group had never read these topics. It must have no members. */
  async deleteShareOffsets(groupId: string, topics: readonly string[]): Promise<void> {
    checkArguments("deleteShareOffsets", { groupId, topics });
    acceptAll(await deleteShareOffsets(await this.requests(), groupId, topics));
  }

  // ------------------------------------------------------------ transactions

  async listTransactions(filter: TransactionFilter = {}): Promise<ListedTransactions> {
    checkArguments("listTransactions", filter);
    return await transactions.listTransactions(await this.requests(), filter);
  }

  async describeTransactions(
    transactionalIds: readonly string[],
  ): Promise<readonly DescribedTransaction[]> {
    checkArguments("describeTransactions", { transactionalIds });
    return await transactions.describeTransactions(await this.requests(), transactionalIds);
  }

  async describeProducers(
    partitions: readonly TopicPartition[],
  ): Promise<readonly PartitionProducers[]> {
    checkArguments("describeProducers", { partitions });
    return await transactions.describeProducers(await this.requests(), partitions);
  }

  /** Those that nobody will end. `olderThan`: at least the brokers' `transaction.max.timeout.ms`. */
  async findHangingTransactions(
    partitions: readonly TopicPartition[],
    olderThan = LONGEST_TRANSACTION_MS,
  ): Promise<readonly HangingTransaction[]> {
    checkArguments("findHangingTransactions", { partitions });
    return await findHangingTransactions(await this.requests(), partitions, olderThan);
  }

  /** In that partition alone, whatever its coordinator knows. */
  async abortTransaction(transaction: TransactionToAbort): Promise<void> {
    checkArguments("abortTransaction", transaction);
    await transactions.abortTransaction(await this.requests(), transaction);
  }

  // ------------------------------------------------------------ users, quotas, tokens

  /** Null: all there are. */
  async describeScramUsers(users: readonly string[] | null = null): Promise<readonly ScramUser[]> {
    checkArguments("describeScramUsers", { users });
    return await describeScramUsers(await this.requests(), users);
  }

  /** Passwords stay here: brokers are told what they prove themselves by. */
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

  /** `strict`: only of those whom the filter names and nothing else. */
  async describeQuotas(
    filter: QuotaFilter = {},
    options: { readonly strict?: boolean } = {},
  ): Promise<readonly DescribedQuota[]> {
    checkArguments("describeQuotas", options);
    return await describeQuotas(await this.requests(), filter, {
      isStrict: options.strict ?? false,
    });
  }

  async alterQuotas(
    changes: readonly QuotaChange[],
    options: { readonly validateOnly?: boolean } = {},
  ): Promise<void> {
    checkArguments("alterQuotas", { ...options, changes });
    const errors = await alterQuotas(await this.requests(), changes, options);
    acceptAll(errors.map((error) => ({ error })));
  }

  async createDelegationToken(token: NewToken = {}): Promise<DelegationToken> {
    checkArguments("createDelegationToken", token);
    return await tokens.createToken(await this.requests(), token);
  }

  /** Gives when it ends now, in ms since 1970. */
  async renewDelegationToken(hmac: Uint8Array, period = -1): Promise<number> {
    return await tokens.renewToken(await this.requests(), hmac, period);
  }

  /** Without a period it ends at once. */
  async expireDelegationToken(hmac: Uint8Array, period = -1): Promise<number> {
    return await tokens.expireToken(await this.requests(), hmac, period);
  }

  /** Of those who have them or may renew them, like `User:alice`; null: all that one may see. */
  async describeDelegationTokens(
    owners: readonly string[] | null = null,
  ): Promise<readonly DelegationToken[]> {
    checkArguments("describeDelegationTokens", { owners });
    return await tokens.describeTokens(await this.requests(), owners);
  }
}
