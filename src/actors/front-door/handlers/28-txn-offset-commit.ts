// TxnOffsetCommit: v0-5. Offsets of a group that count when the producer's transaction commits.
//
// Version notes:
// - v2: leader epochs; before, a coordinator that still loads is told as one that is not available
// - v3: on behalf of which member (KIP-447)
// - v4: TRANSACTION_ABORTABLE (KIP-890)
// - v5: makes the group part of the transaction, without AddOffsetsToTxn
// - v6 (topics by id) is unstable in Kafka and not served

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  TxnOffsetCommitRequest,
  TxnOffsetCommitResponse,
} from "../../../../protocol/src/kafka/messages/28-txn-offset-commit.ts";
import { allOf, onGroup, onTopic, onTransactionalId } from "../../../security/need.ts";
import { askGroup } from "../groups/ask-group.ts";
import { commitKnown } from "../groups/commit-known.ts";
import { isStaleRefusal } from "../transactions/stale-refusals.ts";
import { handler } from "./handler.ts";

const LOADING_FROM_VERSION = 2;
const ABORTABLE_FROM_VERSION = 4;
const ADDS_FROM_VERSION = 5;

type Topic = TxnOffsetCommitRequest["topics"][number];

export const txnOffsetCommit = handler({
  request: TxnOffsetCommitRequest,
  response: TxnOffsetCommitResponse,
  versions: [0, 5],
  access: ({ whole, each }) => [
    whole({
      needs: ({ transactionalId, groupId }) =>
        allOf(onTransactionalId("WRITE", transactionalId), onGroup("READ", groupId)),
      refused: refusedAll,
    }),
    each({
      of: "topics",
      into: "topics",
      needs: ({ name }) => onTopic("READ", name),
      refused: refusedTopic,
    }),
  ],

  *handle(context, request) {
    if (request.groupId === "") return refusedAll(ErrorCode.INVALID_GROUP_ID, request);
    const { apiVersion, config } = context;
    const answers = yield* commitKnown(context, request.topics, false, (topics) =>
      askGroup(
        context,
        "commitInTransaction",
        {
          groupId: request.groupId,
          generationIdOrMemberEpoch: request.generationId,
          memberId: request.memberId,
          groupInstanceId: request.groupInstanceId,
          apiVersion,
          transactionalId: request.transactionalId,
          producerId: request.producerId,
          producerEpoch: request.producerEpoch,
          adds: apiVersion >= ADDS_FROM_VERSION,
          topics,
        },
        config.group.offsetsCommitTimeoutMs,
      ),
    );
    const codes = answers.flatMap(({ partitions }) => partitions.map(({ errorCode }) => errorCode));
    if (yield* isStaleRefusal(context.desk, request.transactionalId, codes)) {
      return refusedAll(ErrorCode.NOT_COORDINATOR, request);
    }
    const topics = answers.map(({ topic: { name }, partitions }) => ({
      name,
      isKnown: partitions.every(({ isKnown }) => isKnown),
      partitions: unknownFirst(partitions).map(({ partitionIndex, errorCode }) => ({
        partitionIndex,
        errorCode: toldIn(apiVersion, errorCode),
      })),
    }));
    return {
      topics: unknownFirst(topics).map(({ name, partitions }) => ({ name, partitions })),
    };
  },
});

/** As Kafka tells them (`TxnOffsetCommitResponse.Builder`). */
function unknownFirst<T extends { readonly isKnown: boolean }>(answers: readonly T[]): T[] {
  return answers.toSorted((a, b) => Number(a.isKnown) - Number(b.isKnown));
}

function toldIn(apiVersion: number, errorCode: ErrorCode): ErrorCode {
  if (apiVersion < LOADING_FROM_VERSION && errorCode === ErrorCode.COORDINATOR_LOAD_IN_PROGRESS) {
    return ErrorCode.COORDINATOR_NOT_AVAILABLE;
  }
  if (apiVersion < ABORTABLE_FROM_VERSION && errorCode === ErrorCode.TRANSACTION_ABORTABLE) {
    return ErrorCode.INVALID_TXN_STATE;
  }
  return errorCode;
}

function refusedAll(errorCode: ErrorCode, { topics }: TxnOffsetCommitRequest) {
  return { topics: topics.map((topic) => refusedTopic(errorCode, topic)) };
}

function refusedTopic(errorCode: ErrorCode, { name, partitions }: Topic) {
  const refused = partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode }));
  return { name, partitions: refused };
}
