// Temporary directories that are removed when the test ends.

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { TestContext } from "node:test";

export function scratchDirectory(t: TestContext): string {
  const directory = mkdtempSync(join(tmpdir(), "gofka-test-"));
  t.after(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}
