// Tests transactions with confluent-kafka for Python (librdkafka): see confluent/transactions.py.

import assert from "node:assert/strict";
import { join } from "node:path";
import { findPython } from "../../tools/python.ts";
import { against, freshName, must } from "./harness.ts";
import { installPythonClients } from "./python-packages.ts";

const script = join(import.meta.dirname, "confluent/transactions.py");
const python = findPython();

if (python === undefined) {
  console.log("skip  confluent-kafka: requires Python 3.9 or later");
} else {
  const packages = await installPythonClients(python, ["confluent-kafka"]);
  await against(async (checks, bootstrap) => {
    await checks.check("commits, aborts, fences a producer and commits group offsets", async () => {
      const words = [
        `PYTHONPATH=${packages}`,
        python,
        "-B",
        script,
        bootstrap,
        freshName("confluent"),
      ];
      const said = await must("env", words, { timeoutMs: 120_000 });
      assert.deepEqual(said.trim().split("\n"), ["committed and aborted", "fenced", "offsets"]);
    });
  });
}
