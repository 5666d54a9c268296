// `gofka transactions abort`.

import {
  abortTransaction,
  describeProducers,
} from "../../../../clients/node/src/admin/transactions.ts";
import { CommandError, usageError } from "../../frame/errors.ts";
import { verb } from "../../frame/verb.ts";
import { partitionsOf } from "../choose.ts";
import { isoTime } from "../../frame/times.ts";

export const command = verb({
  description: "ends a transaction that hangs in a partition; its records count as aborted",
  takes: "TOPIC:PARTITION",
  names: "topics",
  options: {
    "--start": {
      description: "the one that begins at this offset, as find-hanging shows it",
      value: "OFFSET",
    },
    "--producer": { description: "the one of this producer id", value: "ID" },
  },
  gives: {
    topic: "where it was open",
    partition: "its number",
    producer: "the producer id",
    start: "where it began",
  },
  isOne: true,
  changes: true,
  confirms: true,
  async run({ args, show, confirm, requests: connect }) {
    const { topic, partitions } = partitionsOf(args.words[0] ?? "");
    const [partition, ...others] = partitions ?? [];
    if (partition === undefined || others.length > 0) {
      throw usageError(`${args.called} takes one partition, like ${topic}:0`);
    }
    const [start, producer] = [args.number("--start"), args.number("--producer")];
    if (start === undefined && producer === undefined) {
      throw usageError(
        `${args.called} needs --start OFFSET or --producer ID; gofka transactions find-hanging shows both`,
      );
    }
    const requests = await connect();
    const [described] = await describeProducers(requests, [{ topic, partition }]);
    if (described?.error) throw described.error;
    const found = described?.producers.find(
      ({ producerId, transactionStart }) =>
        transactionStart !== null &&
        (start === undefined || transactionStart === start) &&
        (producer === undefined || producerId === producer),
    );
    if (found === undefined) {
      throw new CommandError(`no such transaction is open in ${topic}-${partition}`);
    }
    const { producerId, producerEpoch, coordinatorEpoch, transactionStart, lastTimestampMs } =
      found;
    await confirm(
      `This aborts the transaction of producer ${producerId} in ${topic}-${partition} that begins at ` +
        `${transactionStart} and last wrote at ${isoTime(lastTimestampMs)}. If the producer lives, what it wrote is lost`,
    );
    await abortTransaction(requests, {
      ...{ topic, partition, producerId, producerEpoch, coordinatorEpoch },
    });
    show([{ topic, partition, producer: producerId, start: transactionStart }]);
  },
});
