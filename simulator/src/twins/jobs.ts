// The simulated Jobs port. It runs the real job functions, which complete after a random delay and
// in any order.

import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import type { Prng } from "../../../src/base/prng.ts";
import type { RunJob } from "../../../src/runtime/jobs.ts";
import type { Job, Jobs } from "../../../src/runtime/ports.ts";
import type { Life } from "../core/life.ts";

export class SimJobs implements Jobs {
  private readonly life: Life;
  private readonly prng: Prng;
  private readonly runJob: RunJob;

  constructor(life: Life, prng: Prng, runJob: RunJob) {
    this.life = life;
    this.prng = prng;
    this.runJob = runJob;
  }

  run(job: Job, done: (outcome: Outcome<Uint8Array>) => void): void {
    // Copy the input, because the caller may change it before the job runs.
    const copied = { ...job, input: job.input.slice() };
    const delayMs = 0.05 + this.prng.float() * (this.prng.below(20) === 0 ? 100 : 2);
    this.life.after(delayMs, `job ${job.name}`, () => done(this.runJob(copied)));
  }
}
