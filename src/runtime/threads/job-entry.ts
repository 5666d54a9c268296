// One job in a thread of the job pool.
//
// Runs on: job thread.

import { createRequire } from "node:module";
import { fileURLToPath } from "node:url";
import { move } from "piscina";
import type { Fault } from "../../../protocol/src/base/outcome.ts";
import type { Job } from "../ports.ts";
import type { JobModule } from "./worker-module.ts";

export type JobTask = { readonly jobModule: string; readonly job: Job };

/** The job's bytes, or the fault that came instead. */
export type JobResult = Uint8Array | Fault;

/** As Piscina loads this file: scripts whose compiled code is kept have no `import()`. */
const load = createRequire(import.meta.url);

export default function runOneJob({ jobModule, job }: JobTask): unknown {
  const { runJob } = load(fileURLToPath(jobModule)) as JobModule;
  const outcome = runJob(job);
  if (!outcome.ok) return outcome;
  // Whatever view the job answered with, only its own bytes travel, and they move.
  const { value } = outcome;
  const whole = value.byteLength === value.buffer.byteLength;
  return move(whole ? value : value.slice());
}
