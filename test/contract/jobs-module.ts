// The jobs used by the contract suites.

import { failure, FaultRaised } from "../../protocol/src/base/outcome.ts";
import { jobRunner } from "../../src/runtime/jobs.ts";

export const runJob = jobRunner({
  reverse: (input) => input.toReversed(),
  // Returns a view of a larger buffer. Only the view's bytes may arrive.
  window: (input, { from, to }) => input.subarray(Number(from), Number(to)),
  refuse: () => {
    throw new FaultRaised(failure("corrupt", "as asked"));
  },
});
