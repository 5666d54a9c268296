// The Piscina task that runs one job.
//
// Runs on: job thread.

import { createRequire } from "node:module";
import { fileURLToPath } from "node:url";
import { move } from "piscina";
import type { Fault } from "../../../protocol/src/base/outcome.ts";
import type { Job } from "../ports.ts";
import type { JobModule } from "./worker-module.ts";

export type JobTask = { readonly jobModule: string; readonly job: Job };

export type JobResult = Uint8Array | Fault;

/** Uses `require`, because scripts loaded from the code cache can't use `import()`. */
const load = createRequire(import.meta.url);

export default function runOneJob({ jobModule, job }: JobTask): unknown {
  const { runJob } = load(fileURLToPath(jobModule)) as JobModule;
  const outcome = runJob(job);
  if (!outcome.ok) return outcome;
  // The result may be a view of a larger buffer. Transfer only its own bytes.
  const { value } = outcome;
  const whole = value.byteLength === value.buffer.byteLength;
  return move(whole ? value : value.slice());
}
