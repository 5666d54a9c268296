// Measures the overhead of request metrics in isolation: nanoseconds per single-batch produce
// request.
//
//   node bench/counting.ts

import { Counters } from "../src/actors/front-door/counters/counters.ts";
import { ErrorCode } from "../protocol/src/kafka/error-codes.ts";
import { ProduceResponse } from "../protocol/src/kafka/messages/00-produce.ts";
import { errorCounter } from "../protocol/src/kafka/schema/error-counter.ts";
import { ANONYMOUS } from "../src/security/principal.ts";

const BATCHES = 2_000;
/** Rounds are short so that many of them run without interference from other processes. */
const ROUNDS = 20_000;

const countErrors = errorCounter(ProduceResponse.shape);
const response = {
  responses: [{ name: "orders", partitionResponses: [{ index: 0, errorCode: 0, baseOffset: 0 }] }],
};
const topics = Array.from({ length: 16 }, (_, n) => `orders-${n}`);
const requests = Array.from({ length: 32 }, (_, n) => ({
  apiVersion: 12,
  clientId: "payments-service-1",
  principal: ANONYMOUS,
  queueMs: 0,
  remoteMs: 0,
  throttleTimeMs: 0,
  frame: { frameBytes: 1200, slot: { bytes: 60 }, arrivedMs: 1 + 4 * n },
}));

const counters = new Counters();
const connection = counters.ofConnection("PLAINTEXT");

function countBatches(): number {
  const startedMs = performance.now();
  for (let n = 0; n < BATCHES; n++) {
    const request = requests[n & 31]!;
    counters.produced(topics[n & 15]!, 10, 1100, ErrorCode.NONE);
    connection.answered(0, countErrors, response);
    connection.served(0, request, request.frame, 200);
  }
  return (1e6 * (performance.now() - startedMs)) / BATCHES;
}

const rounds = Array.from({ length: ROUNDS }, countBatches).toSorted((a, b) => a - b);
const [least, median] = [rounds[ROUNDS / 100]!, rounds[ROUNDS / 2]!];
console.log(`${least.toFixed(0)} ns per batch at best (p1), ${median.toFixed(0)} ns median`);
