// Batch operations packaged as jobs, so that they can run in the job pool instead of on a worker.

import { failure, FaultRaised, need } from "../../base/outcome.ts";
import { codecNames } from "../../codec/compression.ts";
import type { BatchCheck, ProduceRules } from "./check.ts";
import { checkRecords } from "./check.ts";
import { digestKeys, DigestWriter, rebuildBatches } from "./compaction.ts";
import { recompress } from "./compression.ts";

type JobOptions = Readonly<Record<string, number | string | boolean>>;

const utf8 = new TextEncoder();

/** Decodes the result of the `checkRecords` job. */
export function readBatchCheck(answer: Uint8Array): BatchCheck {
  return JSON.parse(new TextDecoder().decode(answer), (name, value: unknown) =>
    name === "maxTimestamp" && typeof value === "string" ? BigInt(value) : value,
  ) as BatchCheck;
}

function writeBatchCheck(check: BatchCheck): Uint8Array {
  const text = JSON.stringify(check, (_, value: unknown) =>
    typeof value === "bigint" ? String(value) : value,
  );
  return utf8.encode(text);
}

export const recordBatchJobs = {
  /**
   * Decompresses and checks the records of a batch whose header is already checked. The options are
   * its `ProduceRules`. Returns only the result (see `readBatchCheck`), not the bytes.
   */
  checkRecords: (input: Uint8Array, options: JobOptions): Uint8Array =>
    writeBatchCheck(checkRecords(input, options as ProduceRules)),

  /** Options: the target `codec`, the decompression limit `bytesMax`, and an optional `level`. */
  recompress: (input: Uint8Array, { codec, bytesMax, level }: JobOptions): Uint8Array => {
    const name = codecNames.find((known) => known === codec);
    if (name === undefined || typeof bytesMax !== "number") {
      const detail = `recompress takes a codec and a bound, not ${codec} and ${bytesMax}`;
      throw new FaultRaised(failure("refused", detail));
    }
    return need(recompress(input, name, bytesMax, typeof level === "number" ? level : undefined));
  },

  /**
   * Options: the hash keys `key0` to `key3`, and the decompression limit `bytesMax`. See
   * `readKeyDigests`.
   */
  digestKeys: (input: Uint8Array, options: JobOptions): Uint8Array => {
    const [key0, key1, key2, key3, bytesMax] = numbersOf(options, [
      "key0",
      "key1",
      "key2",
      "key3",
      "bytesMax",
    ]);
    const keys = [
      [key0!, key1!],
      [key2!, key3!],
    ] as const;
    const writer = new DigestWriter();
    digestKeys(input, keys, bytesMax!, writer);
    return writer.finish();
  },

  /** The input is `batchesBytes` bytes of batches, followed by their fates. */
  rebuildBatches: (input: Uint8Array, options: JobOptions): Uint8Array => {
    const names = ["batchesBytes", "deleteHorizonMs", "bytesMax"];
    const [batchesBytes, deleteHorizonMs, bytesMax] = numbersOf(options, names);
    const batches = input.subarray(0, batchesBytes);
    return rebuildBatches(batches, input.subarray(batchesBytes), deleteHorizonMs!, bytesMax!);
  },
};

function numbersOf(options: JobOptions, names: readonly string[]): number[] {
  return names.map((name) => {
    const value = options[name];
    if (typeof value === "number") return value;
    throw new FaultRaised(failure("refused", `the job needs a number ${name}, not ${value}`));
  });
}
