// The compiler requires every part of an operation's declaration.

import assert from "node:assert/strict";
import { describe, test } from "node:test";
import type { OperationName } from "../../../src/actors/controller/operation-protocol.ts";
import { shouldRetry } from "../../../src/actors/controller/operation-protocol.ts";
import { outcomeUnknown, planned } from "../../../src/actors/controller/operation.ts";
import { operations } from "../../../src/actors/controller/operations/index.ts";
import { refusal } from "../../../src/actors/controller/plan.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import { samples } from "./forwarded-samples.ts";

const whole = {
  message: { name: "string" },
  askedBy: "anyNode",
  plan: () => ({ records: [], results: refusal(ErrorCode.NONE, null) }),
  refuse: (_: unknown, why: ReturnType<typeof refusal>) => why,
  answeredWhen: "applied",
  ifLost: "report",
} as const;

describe("an operation", () => {
  test("doesn't compile if its declaration is incomplete", () => {
    const { message, askedBy, plan, refuse, answeredWhen, ifLost } = whole;
    assert.equal(planned(whole).by, "plan");
    // @ts-expect-error: the message is missing
    planned({ askedBy, plan, refuse, answeredWhen, ifLost });
    // @ts-expect-error: askedBy is missing
    planned({ message, plan, refuse, answeredWhen, ifLost });
    // @ts-expect-error: the plan is missing
    planned({ message, askedBy, refuse, answeredWhen, ifLost });
    // @ts-expect-error: refuse is missing
    planned({ message, askedBy, plan, answeredWhen, ifLost });
    // @ts-expect-error: answeredWhen is missing
    planned({ message, askedBy, plan, refuse, ifLost });
    // @ts-expect-error: ifLost is missing
    planned({ message, askedBy, plan, refuse, answeredWhen });
    // @ts-expect-error: the message has no such field
    planned({ ...whole, askedBy: ({ brokerId }) => brokerId });
  });

  test("is retried if no controller has started on it", () => {
    const untouched = refusal(ErrorCode.NOT_CONTROLLER, null);
    const lost = refusal(ErrorCode.NOT_CONTROLLER, outcomeUnknown);
    for (const [name, args] of samples) {
      const operation = operations[name as OperationName];
      if (operation.by !== "plan") continue;
      const answer = (why: typeof lost): unknown => operation.refuse(args as never, why);
      const hasParts = JSON.stringify(answer(lost)).includes("errorCode");
      const isAsked = (why: typeof lost): boolean =>
        shouldRetry(name as OperationName, answer(why));
      assert.equal(isAsked(untouched), hasParts, name);
      assert.equal(isAsked(lost), hasParts && operation.ifLost !== "report", name);
      assert.equal(isAsked(refusal(ErrorCode.REQUEST_TIMED_OUT, null)), false, name);
    }
  });
});
