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
  description: "shows the batches in segments and snapshots",
  takes: "FILE...",
  names: "files",
  isLocal: true,
  gives: {
    position: "the byte at which it begins",
    first: "its first offset",
    last: "its last offset",
    records: "how many it has",
    bytes: "how many it has",
    compression: "of its records",
    crc: "right, or wrong: the batch is damaged",
    time: { description: "the latest of its records, in milliseconds", isWide: true },
    leaderEpoch: { description: "of the leader that took it", isWide: true },
    producerId: { description: "-1: its producer has none", isWide: true },
    producerEpoch: { description: "-1: its producer has none", isWide: true },
    sequence: { description: "of its first record, -1: none", isWide: true },
    transactional: { description: "whether it is part of a transaction", isWide: true },
    control: { description: "whether it was written by a broker, for brokers", isWide: true },
  },
  details:
    "It reads data of Gofka and of Kafka, also while a node runs. The exit code is 3 where a checksum is wrong.",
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
