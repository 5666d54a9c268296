// The end of a transaction in this partition: the marker that its coordinator sends, or an administrator
// (`KafkaApis.handleWriteTxnMarkersRequest`). It is a control batch like any other in the log, and answered when all
// that are in sync have it.

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  buildEndMarker,
  stampBaseOffset,
  stampLeaderEpoch,
} from "../../../../protocol/src/kafka/record-batch.ts";
import type { ReplyTo } from "../../../runtime/actor.ts";
import type { Routine } from "../../../runtime/routine.ts";
import { attempt } from "../../../runtime/routine.ts";
import { batchInfoAt } from "../../../storage/log.ts";
import { syncInWriteQueue } from "../commit.ts";
import { keepCut } from "../maintenance.ts";
import type { ProduceReply } from "../messages.ts";
import { refusals } from "../refusals.ts";
import type { ArgsOf, PartitionState, ReplyOf } from "../state.ts";
import { isHandingOver, mustSyncNow, queueWrite, settleAppend, tooFewInSync } from "./produce.ts";

type Marker = ArgsOf<"endTransaction">;

const ALL_IN_SYNC = -1;

export function endTransaction(
  p: PartitionState,
  marker: Marker,
  replyTo: ReplyOf<"endTransaction">,
): void {
  if (isHandingOver(p)) {
    return p.out.reply(replyTo, refusals.endTransaction(ErrorCode.NOT_LEADER_OR_FOLLOWER));
  }
  // A marker is answered like a batch; the coordinator looks at the error code alone.
  const writer = replyTo as ReplyTo<ProduceReply>;
  queueWrite(p, writer, function* () {
    if (!p.queuedWrites.begin(writer)) return;
    const errorCode = yield* refusalOf(p, marker);
    if (errorCode !== ErrorCode.NONE) p.out.reply(replyTo, refusals.endTransaction(errorCode));
    else yield* writeMarker(p, marker, writer);
  });
}

function* refusalOf(p: PartitionState, marker: Marker): Routine<ErrorCode> {
  if (p.writeError !== ErrorCode.NONE) return p.writeError;
  const tooFew = tooFewInSync(p, ALL_IN_SYNC);
  if (tooFew !== undefined) return tooFew.errorCode;
  if (p.cutUnkept && !(yield* keepCut(p))) return ErrorCode.KAFKA_STORAGE_ERROR;
  if (p.writeError !== ErrorCode.NONE) return p.writeError;
  const problem = p.log.producers.checkMarker(marker, marker.transactionVersion);
  if (problem === undefined) return ErrorCode.NONE;
  return problem === "stale producer epoch"
    ? ErrorCode.INVALID_PRODUCER_EPOCH
    : ErrorCode.TRANSACTION_COORDINATOR_FENCED;
}

function* writeMarker(
  p: PartitionState,
  marker: Marker,
  writer: ReplyTo<ProduceReply>,
): Routine<void> {
  const leading = p.leading!;
  p.verifications.ended(marker);
  const nowMs = p.environment.wallMs();
  const bytes = buildEndMarker({ ...marker, timestampMs: nowMs });
  stampBaseOffset(bytes, 0, p.log.logEndOffset);
  stampLeaderEpoch(bytes, 0, leading.leaderEpoch);
  const info = batchInfoAt(bytes);
  const appended = yield* attempt(p.log.append(bytes, info, nowMs));
  settleAppend(p, leading, appended, info, ALL_IN_SYNC, nowMs, writer);
  if (appended.ok && mustSyncNow(p)) yield* syncInWriteQueue(p);
}
