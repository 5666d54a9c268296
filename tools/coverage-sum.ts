// For Node's test runner, as if it were a test: hands it what other runs have written down, so that it adds
// that up as its own. `tools/coverage.ts` says where it is.

import { cpSync } from "node:fs";

cpSync(process.env["GOFKA_COVERAGE"]!, process.env["NODE_V8_COVERAGE"]!, { recursive: true });
