// The request versions for each transaction protocol. With `transaction.version` 2 (KIP-890), the
// producer epoch is bumped after every transaction and partitions are added implicitly. The request
// versions that imply this may only be sent to clusters at that level.

import {
  ProduceRequest,
  ProduceResponse,
} from "../../../../protocol/src/kafka/messages/00-produce.ts";
import {
  InitProducerIdRequest,
  InitProducerIdResponse,
} from "../../../../protocol/src/kafka/messages/22-init-producer-id.ts";
import {
  AddPartitionsToTxnRequest,
  AddPartitionsToTxnResponse,
} from "../../../../protocol/src/kafka/messages/24-add-partitions-to-txn.ts";
import {
  AddOffsetsToTxnRequest,
  AddOffsetsToTxnResponse,
} from "../../../../protocol/src/kafka/messages/25-add-offsets-to-txn.ts";
import {
  EndTxnRequest,
  EndTxnResponse,
} from "../../../../protocol/src/kafka/messages/26-end-txn.ts";
import {
  TxnOffsetCommitRequest,
  TxnOffsetCommitResponse,
} from "../../../../protocol/src/kafka/messages/28-txn-offset-commit.ts";
import type { Shape } from "../../../../protocol/src/kafka/schema.ts";
import type { ApiPair } from "../connection.ts";

function upTo<Q extends Shape, R extends Shape>(
  { request, response }: ApiPair<Q, R>,
  versionMax: number,
): ApiPair<Q, R> {
  return { request: { ...request, versions: [request.versions[0], versionMax] }, response };
}

const produce = { request: ProduceRequest, response: ProduceResponse };
const commitOffsets = { request: TxnOffsetCommitRequest, response: TxnOffsetCommitResponse };
const end = { request: EndTxnRequest, response: EndTxnResponse };

export const bumpingApis = { produce, commitOffsets, end };
export const firstApis: typeof bumpingApis = {
  produce: upTo(produce, 11),
  commitOffsets: upTo(commitOffsets, 4),
  end: upTo(end, 4),
};

export const initProducerId = { request: InitProducerIdRequest, response: InitProducerIdResponse };
export const addOffsets = { request: AddOffsetsToTxnRequest, response: AddOffsetsToTxnResponse };
/** Later versions are only for requests between brokers. */
export const addPartitions = upTo(
  { request: AddPartitionsToTxnRequest, response: AddPartitionsToTxnResponse },
  3,
);
