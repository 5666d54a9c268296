// Validates a produced batch and converts it to its stored form. Almost all batches are checked
// inline. A large one that must be decompressed or recompressed goes to the job pool, so that it
// doesn't stall the worker's other partitions. The write queue preserves the order.
//
// Hot path.

import type { Fault, Outcome } from "../../../protocol/src/base/outcome.ts";
import type { TopicSettings } from "../../config/topic-config.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import { refuse } from "../../../protocol/src/kafka/record-batch/check.ts";
import type {
  BatchAccepted,
  BatchCheck,
  BatchRefusal,
  CodecName,
  ProduceRules,
} from "../../../protocol/src/kafka/record-batch.ts";
import {
  checkHeader,
  checkRecords,
  checkSize,
  codecNameOf,
  inflatedBytesMaxFor,
  readBatchCheck,
  recompress,
  stampTimestamps,
} from "../../../protocol/src/kafka/record-batch.ts";
import type { Routine } from "../../runtime/routine.ts";
import { runJob } from "../../runtime/routine.ts";

/** Larger batches are decompressed in the job pool. */
const INLINE_BYTES_MAX = 64 * 1024;
/**
 * LZ4 decompresses about as fast as plain bytes are checked, so a round trip to the job pool would
 * cost more: 2.6 instead of 1.8 CPU seconds per GiB in the `lz4` benchmark.
 */
const INLINE_LZ4_BYTES_MAX = 512 * 1024;
/** A small batch that decompresses to more than this also goes to the job pool. */
const INLINE_INFLATED_BYTES_MAX = 1024 * 1024;

/** The batch as it will be stored, except for its offset and leader epoch. */
export type CheckedBatch = Uint8Array | BatchRefusal;

export function isRejected(checked: CheckedBatch): checked is BatchRefusal {
  return "ok" in checked;
}

export function rulesFor(
  config: TopicSettings,
  produceVersion: number,
  nowMs: number,
  mayLackSequence: boolean,
): ProduceRules {
  return {
    maxMessageBytes: config.maxMessageBytes,
    segmentBytes: config.segmentBytes,
    compacted: config.cleanupPolicy.includes("compact"),
    timestampType: config.messageTimestampType,
    beforeMaxMs: config.messageTimestampBeforeMaxMs,
    afterMaxMs: config.messageTimestampAfterMaxMs,
    nowMs,
    zstdAllowed: produceVersion >= 7,
    inflatedBytesMax: inflatedBytesMaxFor(config.maxMessageBytes),
    mayLackSequence,
  };
}

/** Returns undefined if the batch needs the job pool. */
export function checkInline(
  batch: Uint8Array,
  config: TopicSettings,
  rules: ProduceRules,
): CheckedBatch | undefined {
  const refusal = checkHeader(batch, rules);
  if (refusal !== undefined) return refusal;
  const codec = codecNameOf(batch);
  const target = targetCodec(config);
  const isPlain = codec === "none";
  const needsRecompression = target !== undefined && target !== codec;
  const isQuick = codec === "lz4" && !needsRecompression;
  const bytesMax = isQuick ? INLINE_LZ4_BYTES_MAX : INLINE_BYTES_MAX;
  const isLarge = batch.byteLength > bytesMax;
  if (isLarge && (!isPlain || needsRecompression)) return undefined;

  const inflatedBytesMax = INLINE_INFLATED_BYTES_MAX;
  const check = checkRecords(batch, isPlain ? rules : { ...rules, inflatedBytesMax });
  if (!check.ok) {
    return !isPlain && check.errorCode === ErrorCode.MESSAGE_TOO_LARGE ? undefined : check;
  }
  if (!needsRecompression) return stamped(batch, check, config, rules);
  const stored = recompress(batch, target, inflatedBytesMax, levelOf(config));
  return inTopicCodec(stored, check, config, rules);
}

/** Assumes that `checkInline` has already checked the header. */
export function* checkInJobPool(
  batch: Uint8Array,
  config: TopicSettings,
  rules: ProduceRules,
): Routine<CheckedBatch> {
  const isPlain = codecNameOf(batch) === "none";
  const check = isPlain ? checkRecords(batch, rules) : yield* inflateInJobPool(batch, rules);
  if (!check.ok) return check;
  const codec = targetCodec(config);
  if (codec === undefined || codec === codecNameOf(batch)) {
    return stamped(batch, check, config, rules);
  }
  const level = levelOf(config);
  const bytesMax = rules.inflatedBytesMax;
  const options = level === undefined ? { codec, bytesMax } : { codec, bytesMax, level };
  const stored = yield* runJob({ name: "recompress", input: batch, options });
  return inTopicCodec(stored, check, config, rules);
}

function* inflateInJobPool(batch: Uint8Array, rules: ProduceRules): Routine<BatchCheck> {
  const answer = yield* runJob({ name: "checkRecords", input: batch, options: rules });
  return answer.ok ? readBatchCheck(answer.value) : jobFailed(answer);
}

/** Returns the codec that `compression.type` requires, or undefined to keep the producer's. */
function targetCodec({ compressionType }: TopicSettings): CodecName | undefined {
  if (compressionType === "producer") return undefined;
  return compressionType === "uncompressed" ? "none" : compressionType;
}

function levelOf(config: TopicSettings): number | undefined {
  if (config.compressionType === "gzip") return config.compressionGzipLevel;
  return config.compressionType === "zstd" ? config.compressionZstdLevel : undefined;
}

/** Checks the size again, because recompression can make a batch larger. */
function inTopicCodec(
  stored: Outcome<Uint8Array>,
  check: BatchAccepted,
  config: TopicSettings,
  rules: ProduceRules,
): CheckedBatch {
  if (!stored.ok) return jobFailed(stored);
  const refusal = checkSize(stored.value.byteLength, rules);
  return refusal ?? stamped(stored.value, check, config, rules);
}

function stamped(
  batch: Uint8Array,
  { maxTimestamp }: BatchAccepted,
  { messageTimestampType: type }: TopicSettings,
  { nowMs }: ProduceRules,
): Uint8Array {
  stampTimestamps(batch, 0, type, type === "LogAppendTime" ? nowMs : maxTimestamp);
  return batch;
}

function jobFailed({ fault, detail }: Fault): BatchRefusal {
  if (fault === "tooLarge") return refuse(ErrorCode.MESSAGE_TOO_LARGE, detail);
  if (fault === "corrupt") return refuse(ErrorCode.INVALID_RECORD, detail);
  // The job pool is overloaded or shutting down. Nothing was written, so the client can retry.
  return refuse(ErrorCode.REQUEST_TIMED_OUT, detail);
}
