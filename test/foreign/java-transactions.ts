// Tests transactions with the Java client 4.3.1: see java/Transactions.java.

import assert from "node:assert/strict";
import { join } from "node:path";
import { classPath } from "../../bench/peer/kafka.ts";
import { against, freshName, must } from "./harness.ts";

const source = join(import.meta.dirname, "java/Transactions.java");
const quiet = "-Dorg.slf4j.simpleLogger.defaultLogLevel=error";

await against(async (checks, bootstrap) => {
  await checks.check("commits, aborts, fences a producer and commits group offsets", async () => {
    const words = [quiet, "-cp", classPath(), source, bootstrap, freshName("java")];
    const said = await must("java", words, { timeoutMs: 120_000 });
    const steps = said.trim().split("\n");
    assert.deepEqual(steps, ["committed and aborted", "fenced", "offsets"]);
  });
});
