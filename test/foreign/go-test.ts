// Runs franz-go's own tests against a broker.

import { join } from "node:path";
import { run } from "./harness.ts";

const folder = join(import.meta.dirname, "../../bench/load");
const suite = "github.com/twmb/franz-go/pkg/kgo";

/** Runs `go test` with the arguments in `words` and returns its output. */
export async function goTest(
  bootstrap: string,
  replicas: number,
  words: readonly string[],
): Promise<string> {
  const environment = [
    ...[`KGO_SEEDS=${bootstrap}`, `KGO_TEST_RF=${replicas}`],
    ...["KGO_TEST_RECORDS=50000", "KGO_LOG_LEVEL=none"],
  ];
  const test = ["go", "test", "-count=1", "-timeout=20m", "-v", ...words, suite];
  const { stdout, stderr } = await run("env", [...environment, ...test], {
    cwd: folder,
    timeoutMs: 1_300_000,
  });
  return `${stdout}\n${stderr}`;
}

/** Returns the names of the top-level tests with the given result. */
export function ended(output: string, how: "PASS" | "FAIL" | "SKIP"): string[] {
  return [...output.matchAll(new RegExp(`^--- ${how}: (\\S+)`, "gm"))].map((match) => match[1]!);
}
