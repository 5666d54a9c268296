// Entry point for record-batch/. Record batches are Kafka's unit of storage and transfer. A broker
// treats them as opaque bytes: it validates them once, stamps them in place and passes them on.

export * from "./record-batch/build.ts";
export * from "./record-batch/check.ts";
export {
  bytesOfBits,
  DigestWriter,
  digestKeys,
  Fate,
  HAS_KEY,
  HAS_VALUE,
  hasKeys,
  readKeyDigests,
  rebuildBatches,
  WORDS_PER_DIGEST,
} from "./record-batch/compaction.ts";
export type { KeyDigests } from "./record-batch/compaction.ts";
export * from "./record-batch/end-marker.ts";
export * from "./record-batch/header.ts";
export * from "./record-batch/compression.ts";
export { readBatchCheck } from "./record-batch/jobs.ts";
export * from "./record-batch/old-formats.ts";
export * from "./record-batch/records.ts";
export type { CodecName } from "../codec/compression.ts";
export { codecNames } from "../codec/compression.ts";
