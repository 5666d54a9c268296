// The `gofka/testing` entry point: an in-memory node on a free port, for other programs' tests.
//
// Runs on: main thread.

export { Gofka, StartRefused } from "./index.ts";
export type { GofkaOptions } from "./index.ts";
