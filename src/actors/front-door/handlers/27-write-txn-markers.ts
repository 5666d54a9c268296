// WriteTxnMarkers: v1-2. Ends transactions in partitions that this node leads. Coordinators here have a way of their
// own (actors/transaction-link); this is for administrators, who abort what hangs (`kafka-transactions abort`).
//
// Version notes:
// - v2: under which level of `transaction.version` the transaction ran (KIP-1228)

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  WriteTxnMarkersRequest,
  WriteTxnMarkersResponse,
} from "../../../../protocol/src/kafka/messages/27-write-txn-markers.ts";
import type { Draft } from "../../../../protocol/src/kafka/schema.ts";
import { askAll, askEffect } from "../../../runtime/routine.ts";
import { anyOf, onCluster } from "../../../security/need.ts";
import type { PartitionOfTransaction } from "../../transaction/messages.ts";
import { transactionLinkRef } from "../../transaction-link/messages.ts";
import { errorOfFault, findPartition, findReplica } from "../lookup.ts";
import type { RequestContext } from "../request-context.ts";
import { handler } from "./handler.ts";

type Marker = WriteTxnMarkersRequest["markers"][number];
type MarkerAnswer = Draft<typeof WriteTxnMarkersResponse>["markers"][number];
type Written = { readonly errorCodes: readonly ErrorCode[] };

export const writeTxnMarkers = handler({
  request: WriteTxnMarkersRequest,
  response: WriteTxnMarkersResponse,
  versions: [1, 2],
  access: ({ whole }) => [
    whole({
      needs: () => anyOf(onCluster("ALTER"), onCluster("CLUSTER_ACTION")),
      refused: (errorCode, { markers }) => ({
        markers: markers.map((marker) => answered(marker, () => errorCode)),
      }),
    }),
  ],

  *handle(context, request) {
    // Of one for no partition there is nothing to be said.
    const markers = request.markers.filter(({ topics }) =>
      topics.some(({ partitionIndexes }) => partitionIndexes.length > 0),
    );
    const link = transactionLinkRef(context.desk.out.workerIndex);
    const timeoutMs = context.config.requestTimeoutMs;
    const places = markers.map((marker) => placesOf(context, marker));
    const outcomes = yield* askAll<Written>(
      markers.map((marker, at) => {
        const partitions = places[at]!.filter(({ refusal }) => refusal === ErrorCode.NONE);
        const args = { marker: markerOf(marker), partitions: partitions.map(partitionAt) };
        return askEffect(link, "writeMarkers", args, timeoutMs);
      }),
    );
    return {
      markers: markers.map((marker, at) => {
        const outcome = outcomes[at]!;
        const written = outcome.ok ? [...outcome.value.errorCodes] : [];
        const codes = places[at]!.map(({ refusal }) => {
          if (refusal !== ErrorCode.NONE) return refusal;
          return outcome.ok ? written.shift()! : errorOfFault(outcome);
        });
        return answered(marker, () => codes.shift()!);
      }),
    };
  },
});

function markerOf({ producerId, producerEpoch, ...marker }: Marker) {
  const { transactionResult: isCommit, coordinatorEpoch, transactionVersion } = marker;
  return { producerId, producerEpoch, coordinatorEpoch, isCommit, transactionVersion };
}

type Place = PartitionOfTransaction & { readonly refusal: ErrorCode };

/** In the order in which the marker names them. */
function placesOf(context: RequestContext, { topics }: Marker): Place[] {
  return topics.flatMap(({ name: topicName, partitionIndexes }) =>
    partitionIndexes.map((index) => ({
      topicName,
      index,
      refusal: refusalOf(context, topicName, index),
    })),
  );
}

function partitionAt({ topicName, index }: Place): PartitionOfTransaction {
  return { topicName, index };
}

/** Kafka knows of no partition that it has no replica of (`ReplicaManager.onlinePartition`). */
function refusalOf(context: RequestContext, topicName: string, index: number): ErrorCode {
  const topic = context.image.topicByName(topicName);
  if (typeof findReplica(context, topic, index) === "number") {
    return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  }
  const found = findPartition(context, topic, index);
  return typeof found === "number" ? found : ErrorCode.NONE;
}

function answered(
  { producerId, topics }: Marker,
  /** Asked for each partition in its order. */
  nextCode: () => ErrorCode,
): MarkerAnswer {
  return {
    producerId,
    topics: topics.map(({ name, partitionIndexes }) => ({
      name,
      partitions: partitionIndexes.map((partitionIndex) => ({
        partitionIndex,
        errorCode: nextCode(),
      })),
    })),
  };
}
