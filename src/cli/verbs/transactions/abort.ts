// `gofka transactions abort`.

import {
  abortTransaction,
  describeProducers,
} from "../../../../clients/node/src/admin/transactions.ts";
import { Complaint, notUnderstood } from "../../frame/exit-codes.ts";
import { verb } from "../../frame/verb.ts";
import { partitionsOf } from "../choose.ts";
import { isoTime } from "../times.ts";

export const command = verb({
  what: "ends a transaction that hangs in a partition; its records count as aborted",
  takes: "TOPIC:PARTITION",
  names: "topics",
  options: {
    "--start": {
      what: "the one that begins at this offset, as find-hanging shows it",
      value: "OFFSET",
    },
    "--producer": { what: "the one of this producer id", value: "ID" },
  },
  gives: {
    topic: "where it was open",
    partition: "its number",
    producer: "the producer id",
    start: "where it began",
  },
  isOne: true,
  changes: true,
  asksFirst: true,
  async run({ given, show, confirm, requests: connect }) {
    const { topic, partitions } = partitionsOf(given.words[0] ?? "");
    const [partition, ...others] = partitions ?? [];
    if (partition === undefined || others.length > 0) {
      throw notUnderstood(`${given.called} takes one partition, like ${topic}:0`);
    }
    const [start, producer] = [given.number("--start"), given.number("--producer")];
    if (start === undefined && producer === undefined) {
      throw notUnderstood(
        `${given.called} needs --start OFFSET or --producer ID; gofka transactions find-hanging shows both`,
      );
    }
    const requests = await connect();
    const [told] = await describeProducers(requests, [{ topic, partition }]);
    if (told?.error) throw told.error;
    const found = told?.producers.find(
      ({ producerId, transactionStart }) =>
        transactionStart !== null &&
        (start === undefined || transactionStart === start) &&
        (producer === undefined || producerId === producer),
    );
    if (found === undefined) {
      throw new Complaint(`no such transaction is open in ${topic}-${partition}`);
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
