// `gofka transactions abort`.

import {
  abortTransaction,
  describeProducers,
} from "../../../../clients/node/src/admin/transactions.ts";
import { findOpenTransaction } from "../../../reports/transactions.ts";
import { CommandError, usageError } from "../../frame/errors.ts";
import { verb } from "../../frame/verb.ts";
import { partitionsOf } from "../choose.ts";
import { isoTime } from "../../frame/times.ts";

export const command = verb({
  description: "abort a hanging transaction in a partition",
  takes: "TOPIC:PARTITION",
  names: "topics",
  options: {
    "--start": {
      description: "start offset of the transaction, as shown by find-hanging",
      value: "OFFSET",
    },
    "--producer": { description: "producer ID of the transaction", value: "ID" },
  },
  gives: {
    topic: "topic name",
    partition: "partition number",
    producer: "producer ID",
    start: "start offset of the transaction",
  },
  isOne: true,
  changes: true,
  confirms: true,
  async run({ args, show, confirm, requests: connect }) {
    const { topic, partitions } = partitionsOf(args.words[0] ?? "");
    const [partition, ...others] = partitions ?? [];
    if (partition === undefined || others.length > 0) {
      throw usageError(`${args.called} requires exactly one partition, like ${topic}:0`);
    }
    const [start, producer] = [args.number("--start"), args.number("--producer")];
    if (start === undefined && producer === undefined) {
      throw usageError(
        `${args.called} requires --start OFFSET or --producer ID; run 'gofka transactions find-hanging' to find them`,
      );
    }
    const requests = await connect();
    const [described] = await describeProducers(requests, [{ topic, partition }]);
    if (described?.error) throw described.error;
    const found = findOpenTransaction(described?.producers ?? [], { start, producerId: producer });
    if (found === undefined) {
      throw new CommandError(`no matching open transaction in ${topic}-${partition}`);
    }
    const { producerId, producerEpoch, coordinatorEpoch, transactionStart, lastTimestampMs } =
      found;
    await confirm(
      `This aborts the transaction of producer ${producerId} in ${topic}-${partition}, which starts at offset ${transactionStart} and last wrote at ${isoTime(lastTimestampMs)}. If the producer is still running, its writes are lost`,
    );
    await abortTransaction(requests, {
      ...{ topic, partition, producerId, producerEpoch, coordinatorEpoch },
    });
    show([{ topic, partition, producer: producerId, start: transactionStart }]);
  },
});
