// The declaration of an operation: the compiler asks for each of its parts.

import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { isToBeAskedAgain } from "../../../src/actors/controller/ask-again.ts";
import { lostOverRequest, planned } from "../../../src/actors/controller/operation.ts";
import type { OperationName } from "../../../src/actors/controller/operation-protocol.ts";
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
  ifLost: "tell",
} as const;

describe("an operation", () => {
  test("is declared whole, or does not compile", () => {
    const { message, askedBy, plan, refuse, answeredWhen, ifLost } = whole;
    assert.equal(planned(whole).by, "plan");
    // @ts-expect-error: what it is asked by
    planned({ askedBy, plan, refuse, answeredWhen, ifLost });
    // @ts-expect-error: who may ask
    planned({ message, plan, refuse, answeredWhen, ifLost });
    // @ts-expect-error: what it comes to
    planned({ message, askedBy, refuse, answeredWhen, ifLost });
    // @ts-expect-error: what is told when nothing comes of it
    planned({ message, askedBy, plan, answeredWhen, ifLost });
    // @ts-expect-error: when it is answered
    planned({ message, askedBy, plan, refuse, ifLost });
    // @ts-expect-error: what becomes of it when the controller is lost
    planned({ message, askedBy, plan, refuse, answeredWhen });
    // @ts-expect-error: the message has no such field
    planned({ ...whole, askedBy: ({ brokerId }) => brokerId });
  });

  test("that nobody has begun with is asked for again", () => {
    const untouched = refusal(ErrorCode.NOT_CONTROLLER, null);
    const lost = refusal(ErrorCode.NOT_CONTROLLER, lostOverRequest);
    for (const [name, args] of samples) {
      const operation = operations[name as OperationName];
      if (operation.by !== "plan") continue;
      const answer = (why: typeof lost): unknown => operation.refuse(args as never, why);
      const hasParts = JSON.stringify(answer(lost)).includes("errorCode");
      const isAsked = (why: typeof lost): boolean =>
        isToBeAskedAgain(name as OperationName, answer(why));
      assert.equal(isAsked(untouched), hasParts, name);
      assert.equal(isAsked(lost), hasParts && operation.ifLost !== "tell", name);
      assert.equal(isAsked(refusal(ErrorCode.REQUEST_TIMED_OUT, null)), false, name);
    }
  });
});
