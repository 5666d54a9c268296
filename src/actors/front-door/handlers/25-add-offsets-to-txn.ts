// AddOffsetsToTxn: v0-4. A transaction is going to commit offsets of a group: the group's partition of
// `__consumer_offsets` becomes part of it.
//
// Version notes:
// - v2: PRODUCER_FENCED; before, it is INVALID_PRODUCER_EPOCH
// - v3: flexible
// - v4: TRANSACTION_ABORTABLE (KIP-890)

import { OFFSETS_TOPIC } from "../../../metadata/topic-names.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  AddOffsetsToTxnRequest,
  AddOffsetsToTxnResponse,
} from "../../../../protocol/src/kafka/messages/25-add-offsets-to-txn.ts";
import { allOf, onGroup, onTransactionalId } from "../../../security/need.ts";
import { partitionOfId } from "../../coordinator/partition-of-id.ts";
import { offsetsTopic } from "../groups/offsets-topic.ts";
import { askCoordinator, fencedAs } from "../transactions/ask-coordinator.ts";
import { handler } from "./handler.ts";

const FENCED_FROM_VERSION = 2;

export const addOffsetsToTxn = handler({
  request: AddOffsetsToTxnRequest,
  response: AddOffsetsToTxnResponse,
  versions: [0, 4],
  access: ({ whole }) => [
    whole({
      needs: ({ transactionalId, groupId }) =>
        allOf(onTransactionalId("WRITE", transactionalId), onGroup("READ", groupId)),
      refused: (errorCode) => ({ errorCode }),
    }),
  ],

  *handle(context, { transactionalId, producerId, producerEpoch, groupId }) {
    if (transactionalId === "") return { errorCode: ErrorCode.INVALID_REQUEST };
    // The client looks for the group's coordinator next, and the marker needs somewhere to go.
    const topic = yield* offsetsTopic(context);
    if (topic === undefined) return { errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE };
    const index = partitionOfId(groupId, topic.partitions.length);
    const reply = yield* askCoordinator(context, "addPartitions", {
      transactionalId,
      producerId,
      producerEpoch,
      partitions: [{ topicName: OFFSETS_TOPIC, index }],
      verifyOnly: false,
      transactionVersion: 0,
      waitMs: context.config.transaction.addPatienceMs,
    });
    const errorCode = typeof reply === "number" ? reply : reply.errorCodes[0]!;
    return { errorCode: fencedAs(errorCode, context.apiVersion < FENCED_FROM_VERSION) };
  },
});
