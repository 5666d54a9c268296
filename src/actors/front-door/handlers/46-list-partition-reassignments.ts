// ListPartitionReassignments: v0. Partitions whose replicas are being changed; those that are not, or not there,
// are left out.

import { isReassigned } from "../../../metadata/reassignment.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  ListPartitionReassignmentsRequest,
  ListPartitionReassignmentsResponse,
} from "../../../../protocol/src/kafka/messages/46-list-partition-reassignments.ts";
import { onCluster } from "../../../security/need.ts";
import { handler } from "./handler.ts";

export const listPartitionReassignments = handler({
  request: ListPartitionReassignmentsRequest,
  response: ListPartitionReassignmentsResponse,
  versions: [0, 0],
  access: ({ whole }) => [
    whole({
      needs: () => onCluster("DESCRIBE"),
      refused: (errorCode) => ({ errorCode, errorMessage: null, topics: [] }),
    }),
  ],

  *handle({ image }, request) {
    const asked =
      request.topics ?? image.topics().map(({ name }) => ({ name, partitionIndexes: null }));
    const topics = asked.flatMap(({ name, partitionIndexes }) => {
      const all = image.topicByName(name)?.partitions ?? [];
      const partitions = all
        .filter(({ partitionId }) => partitionIndexes?.includes(partitionId) ?? true)
        .filter((partition) => isReassigned(partition))
        .map(({ partitionId: partitionIndex, replicas, addingReplicas, removingReplicas }) => ({
          partitionIndex,
          replicas,
          addingReplicas,
          removingReplicas,
        }));
      return partitions.length === 0 ? [] : [{ name, partitions }];
    });
    return { errorCode: ErrorCode.NONE, errorMessage: null, topics };
  },
});
