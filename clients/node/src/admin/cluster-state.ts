// Cluster-wide admin calls: brokers, the controller quorum and feature levels.

import { ZERO_UUID } from "../../../../protocol/src/base/uuid.ts";
import {
  ApiVersionsRequest,
  ApiVersionsResponse,
} from "../../../../protocol/src/kafka/messages/18-api-versions.ts";
import {
  DescribeQuorumRequest,
  DescribeQuorumResponse,
} from "../../../../protocol/src/kafka/messages/55-describe-quorum.ts";
import {
  UpdateFeaturesRequest,
  UpdateFeaturesResponse,
} from "../../../../protocol/src/kafka/messages/57-update-features.ts";
import {
  DescribeClusterRequest,
  DescribeClusterResponse,
} from "../../../../protocol/src/kafka/messages/60-describe-cluster.ts";
import {
  UnregisterBrokerRequest,
  UnregisterBrokerResponse,
} from "../../../../protocol/src/kafka/messages/64-unregister-broker.ts";
import {
  AddRaftVoterRequest,
  AddRaftVoterResponse,
} from "../../../../protocol/src/kafka/messages/80-add-raft-voter.ts";
import {
  RemoveRaftVoterRequest,
  RemoveRaftVoterResponse,
} from "../../../../protocol/src/kafka/messages/81-remove-raft-voter.ts";
import type { ClientError } from "../client-error.ts";
import { operationsIn } from "./acls.ts";
import { accept, errorIn, isNotServed, LACKING } from "./answers.ts";
import type { AdminRequests } from "./requests.ts";

const clusterApi = { request: DescribeClusterRequest, response: DescribeClusterResponse };
const quorumApi = { request: DescribeQuorumRequest, response: DescribeQuorumResponse };
const versionsApi = { request: ApiVersionsRequest, response: ApiVersionsResponse };
const featuresApi = { request: UpdateFeaturesRequest, response: UpdateFeaturesResponse };
const unregisterApi = { request: UnregisterBrokerRequest, response: UnregisterBrokerResponse };

const addVoterApi = { request: AddRaftVoterRequest, response: AddRaftVoterResponse };
const removeVoterApi = { request: RemoveRaftVoterRequest, response: RemoveRaftVoterResponse };

export type DescribedBroker = {
  readonly nodeId: number;
  readonly host: string;
  readonly port: number;
  readonly rack: string | null;
  /** Clients aren't directed to a fenced broker. */
  readonly isFenced: boolean;
};

export type DescribedCluster = {
  readonly clusterId: string;
  /** Node id of the controller, or -1 if unknown. */
  readonly controller: number;
  readonly brokers: readonly DescribedBroker[];
};

const FENCED_FROM = 2;

/** Includes fenced brokers if the cluster reports them. */
export async function describeCluster(requests: AdminRequests): Promise<DescribedCluster> {
  const body = (version: number) => ({
    includeClusterAuthorizedOperations: false,
    ...(version >= FENCED_FROM ? { includeFencedBrokers: true } : {}),
  });
  const asked = requests.any(clusterApi, body, { mayRepeat: true });
  const answer = await asked.catch((error: unknown) => {
    if (isNotServed(error)) return undefined;
    throw error;
  });
  if (answer === undefined) return await describeByMetadata(requests);
  accept(answer);
  const brokers = answer.brokers
    .map(({ brokerId: nodeId, host, port, rack, isFenced }) => ({
      ...{ nodeId, host, port, rack },
      isFenced,
    }))
    .sort((a, b) => a.nodeId - b.nodeId);
  for (const { nodeId, host, port } of brokers) requests.cluster.introduce(nodeId, { host, port });
  return { clusterId: answer.clusterId, controller: answer.controllerId, brokers };
}

/** Fallback for brokers before Kafka 2.8, which lack DescribeCluster. */
async function describeByMetadata(requests: AdminRequests): Promise<DescribedCluster> {
  const { clusterId, controllerId, brokers } = await requests.metadata([]);
  return {
    clusterId: clusterId ?? "",
    controller: controllerId,
    brokers: brokers
      .map(({ nodeId, host, port, rack }) => ({ nodeId, host, port, rack, isFenced: false }))
      .sort((a, b) => a.nodeId - b.nodeId),
  };
}

/** Returns values of `AclOperationTypes`. */
export async function describeClusterOperations(requests: AdminRequests): Promise<number[]> {
  const body = { includeClusterAuthorizedOperations: true };
  const answer = accept(await requests.any(clusterApi, body, { mayRepeat: true }));
  return operationsIn(answer.clusterAuthorizedOperations);
}

/** The reason why a broker didn't answer a ping. */
export type PingFailure = {
  /** True if the broker stayed silent, and false if the connection failed. */
  readonly isTimeout: boolean;
  /** A description for people. */
  readonly detail: string;
};

const software = { clientSoftwareName: "gofka", clientSoftwareVersion: "0" };

/** Sends one request without retrying. Returns null if the broker responds. */
export async function pingBroker(
  { cluster, timeoutMs }: AdminRequests,
  nodeId: number,
): Promise<PingFailure | null> {
  const { clock } = cluster.ports;
  const { promise, resolve } = Promise.withResolvers<PingFailure | null>();
  // The timeout of a request doesn't cover the handshake of a new connection.
  const timer = clock.startTimer(timeoutMs, () =>
    resolve({ isTimeout: true, detail: `no answer within ${timeoutMs} ms` }),
  );
  cluster.callBroker(
    nodeId,
    versionsApi,
    software,
    (outcome) =>
      resolve(
        outcome.ok ? null : { isTimeout: outcome.fault === "timeout", detail: outcome.detail },
      ),
    { timeoutMs },
  );
  return await promise.finally(() => clock.stopTimer(timer));
}

/** A voter or observer of the metadata log. */
export type QuorumMember = {
  /** Node id. */
  readonly nodeId: number;
  /**
   * Id of the metadata directory. Null before Kafka 3.9, or if the voter is known only by its node
   * id.
   */
  readonly directoryId: string | null;
  /** Endpoints on which a voter accepts connections from other controllers. */
  readonly listeners: readonly VoterListener[];
  /** True for a voter, false for an observer. */
  readonly votes: boolean;
  /** End offset of the member's metadata log. */
  readonly logEndOffset: number;
  /** Time of the last fetch in milliseconds since 1970, or null if unknown. */
  readonly lastFetchMs: number | null;
  /** Time when it was last caught up, in milliseconds since 1970, or null if unknown. */
  readonly lastCaughtUpMs: number | null;
};

/** State of the controller quorum. */
export type DescribedQuorum = {
  /** Node id of the leader, or -1 if there's no leader. */
  readonly leaderId: number;
  /** Current leader epoch. */
  readonly leaderEpoch: number;
  /** Offset up to which the metadata log is committed. */
  readonly highWatermark: number;
  /** Voters, followed by observers. */
  readonly members: readonly QuorumMember[];
};

const METADATA_TOPIC = "__cluster_metadata";

export async function describeQuorum(requests: AdminRequests): Promise<DescribedQuorum> {
  const topics = [{ topicName: METADATA_TOPIC, partitions: [{ partitionIndex: 0 }] }];
  const answer = accept(await requests.any(quorumApi, { topics }, { mayRepeat: true }));
  const partition = answer.topics[0]?.partitions[0];
  if (partition === undefined) throw LACKING;
  accept(partition);
  type Replica = (typeof partition.currentVoters)[number];
  const timeOf = (ms: number): number | null => (ms < 0 ? null : ms);
  const memberOf = (votes: boolean) => (replica: Replica) => ({
    nodeId: replica.replicaId,
    directoryId: replica.replicaDirectoryId === ZERO_UUID ? null : replica.replicaDirectoryId,
    listeners: answer.nodes.find(({ nodeId }) => nodeId === replica.replicaId)?.listeners ?? [],
    votes,
    logEndOffset: replica.logEndOffset,
    lastFetchMs: timeOf(replica.lastFetchTimestamp),
    lastCaughtUpMs: timeOf(replica.lastCaughtUpTimestamp),
  });
  return {
    leaderId: partition.leaderId,
    leaderEpoch: partition.leaderEpoch,
    highWatermark: partition.highWatermark,
    members: [
      ...partition.currentVoters.map(memberOf(true)),
      ...partition.observers.map(memberOf(false)),
    ],
  };
}

/** A cluster feature and its levels. */
export type DescribedFeature = {
  /** Feature name, such as `transaction.version`. */
  readonly feature: string;
  /** The cluster's finalized level, or 0 if the feature is off. */
  readonly level: number;
  /** Lowest level that the responding broker supports. */
  readonly supportedMin: number;
  /** Highest level that the responding broker supports. */
  readonly supportedMax: number;
};

export async function describeFeatures(requests: AdminRequests): Promise<DescribedFeature[]> {
  const answer = accept(await requests.any(versionsApi, software, { mayRepeat: true }));
  const levels = new Map(
    answer.finalizedFeatures.map(({ name, maxVersionLevel }) => [name, maxVersionLevel]),
  );
  return answer.supportedFeatures
    .map(({ name, minVersion, maxVersion }) => ({
      feature: name,
      level: levels.get(name) ?? 0,
      supportedMin: minVersion,
      supportedMax: maxVersion,
    }))
    .sort((a, b) => (a.feature < b.feature ? -1 : 1));
}

export const upgradeTypes = { upgrade: 1, "safe-downgrade": 2, "unsafe-downgrade": 3 } as const;
/** A change to a feature's level. */
export type FeatureUpdate = {
  /** Feature name. */
  readonly feature: string;
  /** New level. */
  readonly level: number;
  /** Kind of change. Lowering a level requires one of the downgrade types. Default: `upgrade`. */
  readonly type?: keyof typeof upgradeTypes;
};

/** Applies all updates or none. */
export async function updateFeatures(
  requests: AdminRequests,
  updates: readonly FeatureUpdate[],
  { validateOnly = false } = {},
): Promise<{ readonly feature: string; readonly error: ClientError | null }[]> {
  const featureUpdates = updates.map(({ feature, level, type = "upgrade" }) => ({
    feature,
    maxVersionLevel: level,
    upgradeType: upgradeTypes[type],
  }));
  const body = { featureUpdates, validateOnly, timeoutMs: requests.timeoutMs };
  const codesOf = ({ errorCode }: { readonly errorCode: number }) => [errorCode];
  const answer = accept(await requests.controller(featuresApi, body, codesOf));
  return updates.map(({ feature }) => {
    const reply = answer.results.find((each) => each.feature === feature);
    return { feature, error: reply === undefined ? null : errorIn(reply, feature) };
  });
}

/** Removes the registration of a permanently retired broker. */
export async function unregisterBroker(requests: AdminRequests, nodeId: number): Promise<void> {
  const codesOf = ({ errorCode }: { readonly errorCode: number }) => [errorCode];
  accept(await requests.controller(unregisterApi, { brokerId: nodeId }, codesOf));
}

/**
 * Identifies a voter by node id and directory id. The directory id changes when its disk is
 * replaced.
 */
export type QuorumVoter = { readonly nodeId: number; readonly directoryId: string };

/** An endpoint of a controller. */
export type VoterListener = {
  /** Listener name, such as `CONTROLLER`. */
  readonly name: string;
  /** Host name or IP address. */
  readonly host: string;
  /** TCP port. */
  readonly port: number;
};

/** Promotes a controller from observer to voter (KIP-853). */
export async function addVoter(
  requests: AdminRequests,
  { nodeId, directoryId }: QuorumVoter,
  listeners: readonly VoterListener[],
): Promise<void> {
  const body = {
    clusterId: null,
    timeoutMs: requests.timeoutMs,
    voterId: nodeId,
    voterDirectoryId: directoryId,
    listeners,
  };
  accept(await requests.any(addVoterApi, body));
}

export async function removeVoter(
  requests: AdminRequests,
  { nodeId, directoryId }: QuorumVoter,
): Promise<void> {
  const body = { clusterId: null, voterId: nodeId, voterDirectoryId: directoryId };
  accept(await requests.any(removeVoterApi, body));
}
