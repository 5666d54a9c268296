// Runs franz-go's TestTxnEtl three times. Chains of groups consume, transform and produce in
// transactions, with every assignor, while members join and leave. Every record must come out
// exactly once.
//
//   node test/foreign/franz-go-transactions.ts [--against gofka|kafka]

import { ended, goTest } from "./go-test.ts";
import { against } from "./harness.ts";

await against(
  async (checks, bootstrap) => {
    for (let time = 1; time <= 3; time++) {
      await checks.check(`TestTxnEtl, run ${time} of 3`, async () => {
        const output = await goTest(bootstrap, 1, ["-run=^TestTxnEtl$"]);
        if (ended(output, "PASS").length !== 1) throw new Error(output.slice(-3_000));
        const parts = [...output.matchAll(/^ +--- (PASS|SKIP): TestTxnEtl\/(\S+)/gm)];
        return parts.map((part) => `${part[2]} ${part[1]!.toLowerCase()}`).join(", ");
      });
    }
  },
  { settings: { "group.initial.rebalance.delay.ms": "0" } },
);
