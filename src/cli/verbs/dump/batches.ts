// `gofka dump batches`.

import {
  baseOffsetOf,
  baseSequenceOf,
  codecNameOf,
  isControl,
  isCrcRight,
  isTransactional,
  lastOffsetOf,
  leaderEpochOf,
  maxTimestampOf,
  producerEpochOf,
  producerIdOf,
  recordCountOf,
} from "../../../../protocol/src/kafka/record-batch.ts";
import { batchesIn } from "../../dump/batch-file.ts";
import { ExitCode } from "../../frame/errors.ts";
import { verb } from "../../frame/verb.ts";

const AT_ONCE = 1_000;

export const command = verb({
  description: "show the batches in segment and snapshot files",
  takes: "FILE...",
  names: "files",
  isLocal: true,
  gives: {
    position: "byte position in the file",
    first: "first offset",
    last: "last offset",
    records: "number of records",
    bytes: "size in bytes",
    compression: "compression codec",
    crc: "right, or wrong if the batch is damaged",
    time: { description: "maximum timestamp in milliseconds", isWide: true },
    leaderEpoch: { description: "epoch of the leader that appended it", isWide: true },
    producerId: { description: "producer ID; -1 if none", isWide: true },
    producerEpoch: { description: "producer epoch; -1 if none", isWide: true },
    sequence: { description: "sequence number of the first record; -1 if none", isWide: true },
    transactional: { description: "whether it is part of a transaction", isWide: true },
    control: { description: "whether it is a control batch", isWide: true },
  },
  details:
    "Reads Gofka and Kafka files, even while the node is running. Exits with 3 if a checksum is wrong.",
  examples: ["dump batches data/orders-0/00000000000000000000.log"],
  async run({ args, showNext }) {
    let isWhole = true;
    for (const path of args.words) {
      let rows: ReturnType<typeof rowOf>[] = [];
      for (const placed of batchesIn(path)) {
        const row = rowOf(placed.position, placed.batch);
        isWhole &&= row.crc === "right";
        rows.push(row);
        if (rows.length < AT_ONCE) continue;
        showNext(rows);
        rows = [];
      }
      if (rows.length > 0) showNext(rows);
    }
    return isWhole ? ExitCode.OK : ExitCode.UNHEALTHY;
  },
});

function rowOf(position: number, batch: Uint8Array) {
  return {
    position,
    first: baseOffsetOf(batch),
    last: lastOffsetOf(batch),
    records: recordCountOf(batch),
    bytes: batch.length,
    compression: codecNameOf(batch) ?? "unknown",
    crc: isCrcRight(batch) ? "right" : "wrong",
    time: maxTimestampOf(batch),
    leaderEpoch: leaderEpochOf(batch),
    producerId: producerIdOf(batch),
    producerEpoch: producerEpochOf(batch),
    sequence: baseSequenceOf(batch),
    transactional: isTransactional(batch),
    control: isControl(batch),
  };
}
