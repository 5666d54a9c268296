// What a batch is checked against, and what comes of it (check.ts, walk.ts).

import { ErrorCode } from "../error-codes.ts";
import type { Timestamp } from "./header.ts";

/** Holds only numbers, strings and booleans, so that it can be passed to a job as is. */
export type ProduceRules = {
  readonly maxMessageBytes: number;
  readonly segmentBytes: number;
  /** If true, every record needs a key. */
  readonly compacted: boolean;
  readonly timestampType: "CreateTime" | "LogAppendTime";
  readonly beforeMaxMs: number;
  readonly afterMaxMs: number;
  readonly nowMs: number;
  /** True for Produce version 7 and later. */
  readonly zstdAllowed: boolean;
  /** Maximum size of a batch after decompression. */
  readonly inflatedBytesMax: number;
  /**
   * Set for a coordinator's transactional offsets, which have a producer id but no sequence
   * numbers.
   */
  readonly mayLackSequence?: boolean;
};

export type RecordFault = { readonly batchIndex: number; readonly message: string };

export type BatchRefusal = {
  readonly ok: false;
  readonly errorCode: ErrorCode;
  readonly message: string;
  readonly recordErrors: readonly RecordFault[];
};

export type BatchAccepted = {
  readonly ok: true;
  readonly recordCount: number;
  /**
   * Largest record timestamp, and the first record that has it. -1 and 0 if no record has a
   * timestamp.
   */
  readonly maxTimestamp: Timestamp;
  readonly maxTimestampIndex: number;
};

export type BatchCheck = BatchAccepted | BatchRefusal;

export function refuse(
  errorCode: ErrorCode,
  message: string,
  recordErrors: readonly RecordFault[] = [],
): BatchRefusal {
  return { ok: false, errorCode, message, recordErrors };
}

/** Builds a non-retriable refusal. */
export function invalid(message: string): BatchRefusal {
  return refuse(ErrorCode.INVALID_RECORD, message);
}
