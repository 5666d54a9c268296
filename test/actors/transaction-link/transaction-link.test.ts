// The transaction verification statistics that the link reports to the meter.

import assert from "node:assert/strict";
import { test } from "node:test";
import { transactionLinkRef } from "../../../src/actors/transaction-link/messages.ts";
import { transactionLinkActor } from "../../../src/actors/transaction-link/transaction-link.ts";
import { Histogram } from "../../../src/base/histogram.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import { ActorHarness } from "../../support/actor-harness.ts";

test("reports coordinator response times and the number of failed verifications", () => {
  const harness = new ActorHarness({
    kinds: [transactionLinkActor],
    puppets: [["transaction-coordinator", "states-0"]],
  });
  harness.spawn(transactionLinkActor, "0", { nodeId: 1, addPatienceMs: 0 });
  const link = transactionLinkRef(0);
  harness.tell(link, "coordinatorsMoved", { topicId: "states", leaders: [1] });
  const join = (index: number, errorCode: ErrorCode): void => {
    const producer = { transactionalId: "payments", producerId: 7, producerEpoch: 0 };
    const asked = harness.ask(link, "joinTransaction", {
      ...producer,
      topicName: "orders",
      index,
      adds: true,
    });
    harness.advance(20);
    harness.answer("addPartitions", { errorCodes: [errorCode] });
    assert.equal(asked.value.errorCode, errorCode);
  };
  join(0, ErrorCode.NONE);
  join(1, ErrorCode.INVALID_TXN_STATE);
  const { times, failed } = harness.ask(link, "read", {}).value;
  const { count, sum } = new Histogram(new Float64Array(times.buffer));
  assert.deepEqual([count, sum, failed], [2, 40_000, 1]);
});
