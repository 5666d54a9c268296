// Helpers for fetch tests: build requests, and summarize what puppets and clients received.

import { FetchResponse } from "../../../../protocol/src/kafka/messages/01-fetch.ts";
import type { FetchRequest } from "../../../../protocol/src/kafka/messages/01-fetch.ts";
import type { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { Draft } from "../../../../protocol/src/kafka/schema.ts";
import { partitionRef } from "../../../../src/actors/partition/messages.ts";
import type { TestClient } from "../test-door.ts";
import { TestDoor, topicId, topicRecords } from "../test-door.ts";

export type Wanted = [index: number, fetchOffset: number, partitionMaxBytes?: number];
export type Options = Partial<Omit<Draft<typeof FetchRequest>, "topics">>;

export function fetchRequest(
  name: string,
  wanted: Wanted[],
  options: Options = {},
): Draft<typeof FetchRequest> {
  return {
    maxWaitMs: 500,
    minBytes: 1,
    maxBytes: 1_000_000,
    ...options,
    topics: [
      {
        topic: name,
        partitions: wanted.map(([partition, fetchOffset, partitionMaxBytes = 1000]) => ({
          partition,
          fetchOffset,
          partitionMaxBytes,
        })),
      },
    ],
  };
}

export function door(partitions = 4): TestDoor {
  return new TestDoor({ records: topicRecords("a", partitions) });
}

export function asked(d: TestDoor): string[] {
  return d.asked("fetch").map(({ who, args }) => {
    const { fetchOffset, maxBytes, wholeFirstBatch } = args;
    const whole = wholeFirstBatch === true ? " whole" : "";
    return `${who.at(-1)}@${String(fetchOffset)} ${String(maxBytes)}${whole}`;
  });
}

/** Takes the next response and summarizes each partition as `index: error highWatermark bytes`. */
export function takePartitions(client: TestClient, version = 12): string[] {
  const { responses } = client.take(FetchResponse, version);
  return responses.flatMap(({ partitions }) =>
    partitions.map(
      ({ partitionIndex, errorCode, highWatermark, records }) =>
        `${partitionIndex}: ${errorCode} ${highWatermark} ${records?.length}`,
    ),
  );
}

export function watches(d: TestDoor) {
  return d.harness
    .take()
    .filter(({ message }) => message === "watch" || message === "unwatch")
    .map(({ message, who, args }) => ({ message, index: Number(who.at(-1)), args }));
}

export function readable(
  d: TestDoor,
  index: number,
  fetchableEnd: number,
  bytes: number,
  errorCode: ErrorCode = 0,
): void {
  d.readable({
    partition: partitionRef(topicId("a"), index).key,
    readCommitted: false,
    fetchableEnd,
    bytes,
    errorCode,
  });
}
