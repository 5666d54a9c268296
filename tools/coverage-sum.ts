// Runs as a test file, and copies the coverage data of earlier runs to where Node's test runner
// will merge it. `tools/coverage.ts` sets GOFKA_COVERAGE.

import { cpSync } from "node:fs";

cpSync(process.env["GOFKA_COVERAGE"]!, process.env["NODE_V8_COVERAGE"]!, { recursive: true });
