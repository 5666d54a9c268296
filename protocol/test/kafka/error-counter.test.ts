// The error counter finds error codes at every level of a response.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { ErrorCode } from "../../src/kafka/error-codes.ts";
import { ProduceResponse } from "../../src/kafka/messages/00-produce.ts";
import { FetchResponse } from "../../src/kafka/messages/01-fetch.ts";
import { HeartbeatResponse } from "../../src/kafka/messages/12-heartbeat.ts";
import type { Draft, Message, Shape } from "../../src/kafka/schema.ts";
import { errorCounter } from "../../src/kafka/schema/error-counter.ts";

function errorsIn<S extends Shape>(message: Message<S>, response: Draft<Message<S>>) {
  const counts = new Float64Array(200);
  errorCounter(message.shape)(response, counts, 1);
  const found = [...counts].flatMap((count, at) => (count === 0 ? [] : [[at - 1, count]]));
  return Object.fromEntries(found) as Record<string, number>;
}

describe("the error counter", () => {
  it("counts a top-level error", () => {
    const errorCode = ErrorCode.UNKNOWN_SERVER_ERROR;
    assert.deepEqual(errorsIn(HeartbeatResponse, { errorCode, throttleTimeMs: 0 }), { "-1": 1 });
  });

  it("counts the error of each partition", () => {
    const partition = (errorCode: number) => ({ index: 0, errorCode, baseOffset: 0 });
    const responses = [
      { name: "a", partitionResponses: [partition(0), partition(0), partition(3)] },
      { name: "b", partitionResponses: [partition(3)] },
    ];
    assert.deepEqual(errorsIn(ProduceResponse, { throttleTimeMs: 0, responses }), { 0: 2, 3: 2 });
  });

  it("counts top-level and partition errors together", () => {
    const partitions = [
      {
        partitionIndex: 0,
        errorCode: 6,
        highWatermark: 0,
        abortedTransactions: null,
        records: null,
      },
    ];
    const response = { throttleTimeMs: 0, errorCode: 0, responses: [{ topic: "a", partitions }] };
    assert.deepEqual(errorsIn(FetchResponse, response), { 0: 1, 6: 1 });
  });
});
