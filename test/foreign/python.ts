// Smoke test for clients/python: each kind of client produces and consumes against a node run from
// source. Requires only Python 3.9 or later, and is skipped without it. The client's own tests run
// under pytest (tools/python.ts).

import { join } from "node:path";
import { findPython } from "../../tools/python.ts";
import { against, must } from "./harness.ts";

const script = join(import.meta.dirname, "../../clients/python/tests/smoke.py");
const python = findPython();

if (python === undefined) {
  console.log("skip  the Python client: requires Python 3.9 or later");
} else {
  await against(
    async (checks, bootstrap) => {
      await checks.check("the Python client produces and consumes, blocking and asyncio", () =>
        must(python, ["-B", script, bootstrap], { timeoutMs: 240_000 }).then((said) => said.trim()),
      );
    },
    { settings: { "group.initial.rebalance.delay.ms": "0" } },
  );
}
