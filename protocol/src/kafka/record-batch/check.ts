// What a node asks of a batch before it stores it: the checks of Kafka's ProduceRequest, UnifiedLog
// and LogValidator. The header first (`checkHeader`), then the records (`checkRecords`): inflated
// where they are compressed, and walked over (walk.ts). The two are apart because the second one may
// run elsewhere for a large batch (jobs.ts).
//
// Hot: once per produced batch.

import { decompressBriefly } from "../../codec/compression.ts";
import { isLinkedLz4 } from "../../codec/lz4.ts";
import { ErrorCode } from "../error-codes.ts";
import type { BatchCheck, BatchRefusal, ProduceRules } from "./check-result.ts";
import { invalid, refuse } from "./check-result.ts";
import {
  attributesOf,
  baseOffsetOf,
  baseSequenceOf,
  batchSizeAt,
  codecOf,
  hasExactNumbers,
  impossibleBatch,
  isControl,
  isCrcRight,
  lastOffsetDeltaOf,
  magicAt,
  magicOf,
  noProducerId,
  producerIdOf,
  recordCountOf,
  recordsAt,
} from "./header.ts";
import { codecNameOf, recordBytesOf } from "./inflate.ts";
import { walkRecords } from "./walk.ts";

/** Runs all checks on a produced batch. */
export function checkProducedBatch(batch: Uint8Array, rules: ProduceRules): BatchCheck {
  return checkHeader(batch, rules) ?? checkRecords(batch, rules);
}

/** Checks the header and the checksum. */
export function checkHeader(batch: Uint8Array, rules: ProduceRules): BatchRefusal | undefined {
  if (batch.byteLength > magicAt && magicOf(batch) < 2) {
    return invalid(
      `record format ${magicOf(batch)} is not supported; use a client that writes format 2, as those since Kafka 0.11 do`,
    );
  }
  const size = batchSizeAt(batch, 0);
  if (size === impossibleBatch) {
    return refuse(
      ErrorCode.CORRUPT_MESSAGE,
      "the length or the magic in the batch's header is impossible",
    );
  }
  if (size === 0)
    return invalid(`the batch is cut short: there are ${batch.byteLength} bytes of it`);
  if (size < batch.byteLength)
    return invalid("a produce request may hold one batch for a partition, and this one holds more");
  return checkCodec(batch, rules) ?? checkSize(size, rules) ?? checkFields(batch, rules);
}

function checkCodec(batch: Uint8Array, rules: ProduceRules): BatchRefusal | undefined {
  const codec = codecNameOf(batch);
  if (codec === undefined) {
    const message = `the batch has the unknown compression type ${codecOf(batch)} (attributes ${attributesOf(batch)})`;
    return refuse(ErrorCode.UNSUPPORTED_COMPRESSION_TYPE, message);
  }
  if (codec === "zstd" && !rules.zstdAllowed) {
    return refuse(
      ErrorCode.UNSUPPORTED_COMPRESSION_TYPE,
      "zstd needs version 7 or newer of Produce requests",
    );
  }
  return undefined;
}

/** Checks the topic's size limits. Also used after recompression. */
export function checkSize(
  size: number,
  { maxMessageBytes, segmentBytes }: Pick<ProduceRules, "maxMessageBytes" | "segmentBytes">,
): BatchRefusal | undefined {
  if (size > maxMessageBytes) {
    const message = `the batch has ${size} bytes, and max.message.bytes allows ${maxMessageBytes}`;
    return refuse(ErrorCode.MESSAGE_TOO_LARGE, message);
  }
  if (size > segmentBytes) {
    const message = `the batch has ${size} bytes, and does not fit a segment: segment.bytes is ${segmentBytes}`;
    return refuse(ErrorCode.RECORD_LIST_TOO_LARGE, message);
  }
  return undefined;
}

function checkFields(batch: Uint8Array, rules: ProduceRules): BatchRefusal | undefined {
  if (!isCrcRight(batch)) {
    return refuse(ErrorCode.CORRUPT_MESSAGE, "the checksum of the batch is wrong");
  }
  if (!hasExactNumbers(batch))
    return invalid("the base offset or the producer id of the batch is above 2^53");
  if (baseOffsetOf(batch) !== 0) {
    return invalid(
      `the base offset of the batch is ${baseOffsetOf(batch)}, and producers have to send 0`,
    );
  }
  const count = recordCountOf(batch);
  if (count <= 0 || lastOffsetDeltaOf(batch) !== count - 1) {
    return invalid(
      `the batch's header has ${count} records and the last offset delta ${lastOffsetDeltaOf(batch)}, which do not fit`,
    );
  }
  if (isControl(batch)) return invalid("clients may not write control batches");
  const producerId = producerIdOf(batch);
  if (producerId > noProducerId && baseSequenceOf(batch) < 0 && rules.mayLackSequence !== true) {
    return invalid(
      `producer ${producerId} sent the impossible sequence number ${baseSequenceOf(batch)}`,
    );
  }
  return undefined;
}

/** Checks the records. The header must have been checked already. */
export function checkRecords(batch: Uint8Array, rules: ProduceRules): BatchCheck {
  const codec = codecNameOf(batch);
  if (codec === "none") return walkRecords(batch, recordsAt, batch, rules);
  // Java clients can't read linked blocks, and Kafka rejects them too (Lz4BlockInputStream).
  if (codec === "lz4" && isLinkedLz4(batch.subarray(recordsAt))) {
    return invalid(
      "the lz4 blocks of the batch depend on one another, which Kafka's format does not allow",
    );
  }
  const inflated = recordBytesOf(batch, 0, rules.inflatedBytesMax, decompressBriefly);
  if (inflated.ok) return walkRecords(inflated.value, 0, batch, rules);
  if (inflated.fault === "tooLarge") return refuse(ErrorCode.MESSAGE_TOO_LARGE, tooMuch(rules));
  // Not CORRUPT_MESSAGE, which is retriable: the checksum matched, so a retry would send the same
  // bytes.
  return invalid(inflated.detail);
}

function tooMuch({ inflatedBytesMax, maxMessageBytes }: ProduceRules): string {
  const bound = `more than ${inflatedBytesMax} bytes when it is decompressed`;
  return `the batch has ${bound}, a limit that follows from max.message.bytes=${maxMessageBytes}`;
}
