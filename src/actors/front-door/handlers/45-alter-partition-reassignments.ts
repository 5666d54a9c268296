// AlterPartitionReassignments: v0-1. Partitions get other replicas, or what was begun is called off.
//
// Version notes:
// - v1: whether the number of replicas may change (KIP-860)

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  AlterPartitionReassignmentsRequest,
  AlterPartitionReassignmentsResponse,
} from "../../../../protocol/src/kafka/messages/45-alter-partition-reassignments.ts";
import { onCluster } from "../../../security/need.ts";
import { answerOfController } from "../ask-controller.ts";
import { askedBy } from "../asked-by.ts";
import { errorText } from "../error-text.ts";
import { handler } from "./handler.ts";

export const alterPartitionReassignments = handler({
  request: AlterPartitionReassignmentsRequest,
  response: AlterPartitionReassignmentsResponse,
  versions: [0, 1],
  access: ({ whole }) => [
    whole({
      needs: () => onCluster("ALTER"),
      refused: (errorCode, { topics }) => ({
        errorCode,
        errorMessage: null,
        // Kafka repeats it for each partition.
        responses: topics.map(({ name, partitions }) => ({
          name,
          partitions: partitions.map(({ partitionIndex }) => ({
            partitionIndex,
            errorCode,
            errorMessage: null,
          })),
        })),
      }),
    }),
  ],

  *handle(context, { topics, allowReplicationFactorChange, timeoutMs }) {
    const { desk } = context;
    const asked = topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(({ partitionIndex: index, replicas }) => ({ index, replicas })),
    }));
    const args = {
      topics: asked,
      mayChangeFactor: allowReplicationFactorChange,
      askedBy: askedBy(context),
    };
    const { results } = yield* answerOfController(desk, "reassignPartitions", args, timeoutMs);
    const responses = results.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(({ index, errorCode, errorMessage }) => ({
        partitionIndex: index,
        errorCode,
        errorMessage: errorText(errorMessage),
      })),
    }));
    return {
      errorCode: ErrorCode.NONE,
      errorMessage: null,
      allowReplicationFactorChange,
      responses,
    };
  },
});
