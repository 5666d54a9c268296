// Runs franz-go's own test suite. TestGroupETL runs three times: a chain of groups with every
// assignor and constant membership changes. Then come all other tests, except those for share
// groups and transactions (see franz-go-transactions.ts).
//
//   node test/foreign/franz-go-suite.ts [--against gofka|kafka] [--replicas 3]

import { parseArgs } from "node:util";
import { ThreeNodes } from "./cluster/three-nodes.ts";
import { ended, goTest } from "./go-test.ts";
import { against, Checks, whichBroker } from "./harness.ts";

const { values: given } = parseArgs({
  strict: false,
  options: { replicas: { type: "string", default: "1" } },
});
/** More than one replica starts a three-node cluster. */
const replicas = Number(given.replicas);

/** Share groups aren't supported, and transactions have their own runner. */
const leftOut = ["Share", "Txn"];
const EXPECTED_PASSES = 130;

const go = (bootstrap: string, words: readonly string[]) => goTest(bootstrap, replicas, words);

async function groupEtl(checks: Checks, bootstrap: string, time: number): Promise<void> {
  await checks.check(`TestGroupETL, run ${time} of 3`, async () => {
    const output = await go(bootstrap, ["-run=^TestGroupETL$"]);
    if (ended(output, "PASS").length !== 1) throw new Error(output.slice(-3_000));
    const parts = [...output.matchAll(/^ +--- (PASS|SKIP): TestGroupETL\/(\S+)/gm)];
    return parts.map((part) => `${part[2]} ${part[1]!.toLowerCase()}`).join(", ");
  });
}

async function suiteAgainst(checks: Checks, bootstrap: string): Promise<void> {
  for (let time = 1; time <= 3; time++) await groupEtl(checks, bootstrap, time);
  await checks.check("all other tests", async () => {
    const skipped = [...leftOut, "^TestGroupETL$"].join("|");
    const output = await go(bootstrap, [`-skip=${skipped}`]);
    const [passed, failed, left] = (["PASS", "FAIL", "SKIP"] as const).map((how) =>
      ended(output, how),
    );
    if (failed!.length > 0) throw new Error(`failed: ${failed!.join(" ")}`);
    if (passed!.length < EXPECTED_PASSES) throw new Error(output.slice(-3_000));
    return `${passed!.length} passed; skipped by the suite: ${left!.join(" ")}`;
  });
}

const settings = { "group.initial.rebalance.delay.ms": "0" };
if (replicas === 1) {
  await against(suiteAgainst, { settings });
} else {
  const checks = new Checks();
  const cluster = await ThreeNodes.start(whichBroker(), {
    settings: { "offsets.topic.replication.factor": String(replicas) },
  });
  try {
    await suiteAgainst(checks, cluster.running.map(({ bootstrap }) => bootstrap).join());
  } finally {
    await cluster.stopAll();
  }
  checks.finish();
}
