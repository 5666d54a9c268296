// What followers are given: the log up to its end, from memory if they keep up (acknowledgements.ts), else as it lies
// in its files. What they have of it they say with `replicaAt`; that they ask says nothing.
//
// Hot.

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { Routine } from "../../../runtime/routine.ts";
import { attempt } from "../../../runtime/routine.ts";
import type { ReplicaFetchReply } from "../messages.ts";
import { refusals } from "../refusals.ts";
import type { ArgsOf, PartitionState, ReplyOf } from "../state.ts";
import { leaderEpochError } from "../state.ts";
import { moved, partingPoint, readError, staysHere } from "./fetch.ts";
import { marksOf } from "./progress.ts";

const noRecords = new Uint8Array(0);

export function replicaFetch(
  p: PartitionState,
  args: ArgsOf<"replicaFetch">,
  replyTo: ReplyOf<"replicaFetch">,
): void {
  const { brokerId, leaderEpoch, offset, lastEpoch } = args;
  const refuse = (errorCode: ErrorCode): void =>
    p.out.reply(replyTo, refusals.replicaFetch(errorCode));
  const error = p.serveError || leaderEpochError(p, leaderEpoch);
  if (error !== ErrorCode.NONE) return refuse(error);
  if (p.fault !== undefined) return refuse(ErrorCode.KAFKA_STORAGE_ERROR);
  if (p.leading?.followerOf(brokerId) === undefined)
    return refuse(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  const { logStartOffset, logEndOffset } = p.log;
  const parted = partingPoint(p, lastEpoch, offset);
  const isOutside = offset < logStartOffset || (parted === undefined && offset > logEndOffset);
  if (parted === "unknown" || isOutside) {
    const errorCode = ErrorCode.OFFSET_OUT_OF_RANGE;
    return p.out.reply(replyTo, { ...fetched(p, noRecords), errorCode });
  }
  if (parted !== undefined || offset === logEndOffset) {
    const divergingEpoch = parted ?? null;
    return p.out.reply(replyTo, { ...fetched(p, noRecords), divergingEpoch });
  }
  const isNear = replyTo.worker === p.out.workerIndex && p.leading.areAllInSync;
  const records = isNear ? p.acknowledgements.recordsFrom(offset) : undefined;
  if (records !== undefined) return p.out.reply(replyTo, fetched(p, records));
  p.out.run(readForFollower(p, args, replyTo));
}

export function watchLog(p: PartitionState, { watcher, leaderEpoch }: ArgsOf<"watchLog">): void {
  const error = p.serveError || leaderEpochError(p, leaderEpoch);
  if (error === ErrorCode.NONE && p.fault === undefined) {
    p.logWatches.add(watcher, leaderEpoch, marksOf(p));
  } else p.logWatches.refuse(watcher, leaderEpoch, error || ErrorCode.KAFKA_STORAGE_ERROR);
}

function* readForFollower(
  p: PartitionState,
  { offset, maxBytes }: ArgsOf<"replicaFetch">,
  replyTo: ReplyOf<"replicaFetch">,
): Routine<void> {
  const { leading } = p;
  const read = yield* attempt(p.log.read(offset, maxBytes, p.log.logEndOffset, true));
  // Somebody else may lead by now, and what was read have been cut off.
  if (p.leading !== leading) {
    const errorCode = p.serveError || ErrorCode.FENCED_LEADER_EPOCH;
    return p.out.reply(replyTo, refusals.replicaFetch(errorCode));
  }
  if (!read.ok) {
    const errorCode = readError(p, offset, read);
    return p.out.reply(replyTo, { ...fetched(p, noRecords), errorCode });
  }
  const reply = fetched(p, read.value);
  if (staysHere(p, replyTo, read.value)) return p.out.reply(replyTo, reply);
  p.out.reply(replyTo, { ...reply, ...(yield* moved(p, read.value)) });
}

function fetched(p: PartitionState, records: Uint8Array): ReplicaFetchReply {
  return { errorCode: ErrorCode.NONE, records, divergingEpoch: null, ...marksOf(p) };
}
