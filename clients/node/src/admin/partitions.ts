// Leader elections and partition reassignments.

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  ElectLeadersRequest,
  ElectLeadersResponse,
} from "../../../../protocol/src/kafka/messages/43-elect-leaders.ts";
import {
  AlterPartitionReassignmentsRequest,
  AlterPartitionReassignmentsResponse,
} from "../../../../protocol/src/kafka/messages/45-alter-partition-reassignments.ts";
import {
  ListPartitionReassignmentsRequest,
  ListPartitionReassignmentsResponse,
} from "../../../../protocol/src/kafka/messages/46-list-partition-reassignments.ts";
import type { ClientError } from "../client-error.ts";
import { accept, errorIn } from "./answers.ts";
import { byTopic } from "./parts.ts";
import type { AdminRequests, TopicPartition } from "./requests.ts";

const electApi = { request: ElectLeadersRequest, response: ElectLeadersResponse };
const alterApi = {
  request: AlterPartitionReassignmentsRequest,
  response: AlterPartitionReassignmentsResponse,
};
const listApi = {
  request: ListPartitionReassignmentsRequest,
  response: ListPartitionReassignmentsResponse,
};

type Coded = { readonly errorCode: number };
const codesOf = ({ errorCode }: Coded): readonly number[] => [errorCode];

/** Result of a change to one partition. `error` is null on success. */
export type ChangedPartition = TopicPartition & { readonly error: ClientError | null };

/**
 * `preferred` restores the first replica as leader. `unclean` elects any live replica, which can
 * lose records. Null selects all partitions, and the result then omits those that needed no
 * election.
 */
export async function electLeaders(
  requests: AdminRequests,
  type: "preferred" | "unclean",
  partitions: readonly TopicPartition[] | null,
): Promise<ChangedPartition[]> {
  const topicPartitions =
    partitions === null
      ? null
      : [...byTopic(partitions)].map(([topic, some]) => ({
          topic,
          partitions: some.map(({ partition }) => partition),
        }));
  const body = {
    electionType: type === "preferred" ? 0 : 1,
    topicPartitions,
    timeoutMs: requests.timeoutMs,
  };
  const answer = accept(await requests.controller(electApi, body, codesOf));
  return answer.replicaElectionResults.flatMap(({ topic, partitionResult }) =>
    partitionResult.map((each) => {
      const isLed = each.errorCode === ErrorCode.ELECTION_NOT_NEEDED;
      const partition = each.partitionId;
      const error = isLed ? null : errorIn(each, `${topic}-${partition}`);
      return { topic, partition, error };
    }),
  );
}

export type Reassignment = TopicPartition & {
  /** Target replicas, with the preferred leader first. Null cancels the reassignment. */
  readonly replicas: readonly number[] | null;
};

export async function alterPartitionReassignments(
  requests: AdminRequests,
  reassignments: readonly Reassignment[],
): Promise<ChangedPartition[]> {
  const topics = [...byTopic(reassignments)].map(([name, partitions]) => ({
    name,
    partitions: partitions.map(({ partition, replicas }) => ({
      partitionIndex: partition,
      replicas,
    })),
  }));
  const body = { topics, timeoutMs: requests.timeoutMs };
  const answer = accept(await requests.controller(alterApi, body, codesOf));
  return answer.responses.flatMap(({ name: topic, partitions }) =>
    partitions.map((each) => {
      const partition = each.partitionIndex;
      return { topic, partition, error: errorIn(each, `${topic}-${partition}`) };
    }),
  );
}

/** A partition reassignment in progress. */
export type OngoingReassignment = TopicPartition & {
  /** All replicas, including those being added or removed. */
  readonly replicas: readonly number[];
  /** Node ids of the replicas being added. */
  readonly addingReplicas: readonly number[];
  /** Node ids of the replicas being removed. */
  readonly removingReplicas: readonly number[];
};

/** Null selects all partitions. */
export async function listPartitionReassignments(
  requests: AdminRequests,
  partitions: readonly TopicPartition[] | null = null,
): Promise<OngoingReassignment[]> {
  const topics =
    partitions === null
      ? null
      : [...byTopic(partitions)].map(([name, some]) => ({
          name,
          partitionIndexes: some.map(({ partition }) => partition),
        }));
  const body = { topics, timeoutMs: requests.timeoutMs };
  const answer = accept(await requests.controller(listApi, body, codesOf));
  return answer.topics.flatMap(({ name: topic, partitions: some }) =>
    some.map(({ partitionIndex: partition, replicas, addingReplicas, removingReplicas }) => ({
      ...{ topic, partition, replicas },
      ...{ addingReplicas, removingReplicas },
    })),
  );
}
