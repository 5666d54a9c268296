// The cluster as a whole: its brokers, the quorum of its controllers, its features.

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
  /** Clients are not sent to it. */
  readonly isFenced: boolean;
};

export type DescribedCluster = {
  readonly clusterId: string;
  /** -1: not told. */
  readonly controller: number;
  readonly brokers: readonly DescribedBroker[];
};

const FENCED_FROM = 2;

/** Fenced brokers are there too, where the cluster tells of them. */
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

/** Brokers before Kafka 2.8 have no other way. */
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

export type QuorumMember = {
  readonly nodeId: number;
  /** Null: the broker doesn't say (before Kafka 3.9), or the voter is known by its id alone. */
  readonly directoryId: string | null;
  /** Where a voter listens for other controllers. */
  readonly listeners: readonly VoterListener[];
  readonly votes: boolean;
  readonly logEndOffset: number;
  /** When it last fetched, and when it last had all; null: not known. */
  readonly lastFetchMs: number | null;
  readonly lastCaughtUpMs: number | null;
};

export type DescribedQuorum = {
  /** -1: nobody leads. */
  readonly leaderId: number;
  readonly leaderEpoch: number;
  readonly highWatermark: number;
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

export type DescribedFeature = {
  readonly feature: string;
  /** On which the cluster has settled; 0: none. */
  readonly level: number;
  /** What the broker that was asked can do. */
  readonly supportedMin: number;
  readonly supportedMax: number;
};

export async function describeFeatures(requests: AdminRequests): Promise<DescribedFeature[]> {
  const body = { clientSoftwareName: "gofka", clientSoftwareVersion: "0" };
  const answer = accept(await requests.any(versionsApi, body, { mayRepeat: true }));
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
export type FeatureUpdate = {
  readonly feature: string;
  readonly level: number;
  readonly type?: keyof typeof upgradeTypes;
};

/** All of them or none. */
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
    const told = answer.results.find((each) => each.feature === feature);
    return { feature, error: told === undefined ? null : errorIn(told, feature) };
  });
}

/** One that is gone for good need not be waited for any more. */
export async function unregisterBroker(requests: AdminRequests, nodeId: number): Promise<void> {
  const codesOf = ({ errorCode }: { readonly errorCode: number }) => [errorCode];
  accept(await requests.controller(unregisterApi, { brokerId: nodeId }, codesOf));
}

/** A controller by its id and by the id of its directory, which changes when its disk is lost. */
export type QuorumVoter = { readonly nodeId: number; readonly directoryId: string };

export type VoterListener = {
  readonly name: string;
  readonly host: string;
  readonly port: number;
};

/** A controller that follows already is asked for its vote from now on (KIP-853). */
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
