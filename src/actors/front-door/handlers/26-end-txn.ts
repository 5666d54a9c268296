// EndTxn: v0-5. Commits or aborts a transaction. The answer comes when that is decided for good; its partitions
// hear of it after that.
//
// Version notes:
// - v2: PRODUCER_FENCED; before, it is INVALID_PRODUCER_EPOCH
// - v3: flexible
// - v4: TRANSACTION_ABORTABLE
// - v5: the producer goes on with another epoch, or another id, which it is told (KIP-890)

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  EndTxnRequest,
  EndTxnResponse,
} from "../../../../protocol/src/kafka/messages/26-end-txn.ts";
import { onTransactionalId } from "../../../security/need.ts";
import { askForProducer, fencedAs, nobody } from "../transactions/ask-coordinator.ts";
import { handler } from "./handler.ts";

const FENCED_FROM_VERSION = 2;
const BUMPS_EPOCH_FROM_VERSION = 5;

export const endTxn = handler({
  request: EndTxnRequest,
  response: EndTxnResponse,
  versions: [0, 5],
  access: ({ whole }) => [
    whole({
      needs: ({ transactionalId }) => onTransactionalId("WRITE", transactionalId),
      refused: nobody,
    }),
  ],

  *handle(context, { transactionalId, producerId, producerEpoch, committed }) {
    if (transactionalId === "") return nobody(ErrorCode.INVALID_REQUEST);
    const { apiVersion } = context;
    const reply = yield* askForProducer(context, "endTransaction", {
      transactionalId,
      producerId,
      producerEpoch,
      isCommit: committed,
      transactionVersion: apiVersion >= BUMPS_EPOCH_FROM_VERSION ? 2 : 0,
    });
    const errorCode = fencedAs(reply.errorCode, apiVersion < FENCED_FROM_VERSION);
    return { ...reply, errorCode };
  },
});
