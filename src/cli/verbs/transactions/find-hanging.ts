// `gofka transactions find-hanging`.

import { findHangingTransactions } from "../../../../clients/node/src/admin/hanging-transactions.ts";
import { describeTopics } from "../../../../clients/node/src/admin/topics.ts";
import { verb } from "../../frame/verb.ts";
import { chooseNames } from "../choose.ts";
import { durationOf, isoTime } from "../../frame/times.ts";

export const command = verb({
  description: "find hanging transactions, which block read_committed consumers",
  takes: "[TOPIC...]",
  names: "topics",
  options: {
    "--older-than": {
      description:
        "minimum age; use at least the brokers' transaction.max.timeout.ms (default 15m)",
      value: "DURATION",
    },
  },
  gives: {
    topic: "topic name",
    partition: "partition number",
    producer: "producer ID",
    start: "start offset of the transaction",
    last: "time of its last write",
    id: "transactional ID; null if no coordinator knows the producer",
  },
  examples: ["transactions find-hanging", "transactions abort orders:0 --start 4711"],
  async run({ args, show, progress, requests: connect }) {
    const olderThanMs = durationOf("--older-than", args.text("--older-than") ?? "15m");
    const requests = await connect();
    const topics = await describeTopics(requests, null);
    const names = new Set(
      chooseNames(
        "topic",
        args.words,
        topics.map(({ name }) => name),
      ),
    );
    const partitions = topics
      .filter(({ name }) => names.has(name))
      .flatMap(({ name: topic, partitions: some }) =>
        some.filter(({ leader }) => leader >= 0).map(({ partition }) => ({ topic, partition })),
      );
    progress(`checking ${partitions.length} partitions`);
    const hanging = await findHangingTransactions(requests, partitions, olderThanMs);
    show(
      hanging.map(({ topic, partition, producerId, start, lastTimestampMs, transactionalId }) => ({
        ...{ topic, partition, producer: producerId, start },
        last: isoTime(lastTimestampMs),
        id: transactionalId,
      })),
    );
  },
});
