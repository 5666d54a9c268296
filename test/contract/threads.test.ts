// Runs the Threads and Links contract against inline workers and the simulator.

import { Prng } from "../../src/base/prng.ts";
import { noJobs } from "../../src/runtime/threads/jobs.ts";
import { createInlineThreads } from "../../src/runtime/threads/inline.ts";
import { createLog } from "../../src/runtime/threads/log.ts";
import { SimClock, SimWall } from "../../simulator/src/twins/clock.ts";
import { Life } from "../../simulator/src/core/life.ts";
import { SimLog } from "../../simulator/src/twins/log.ts";
import { SimRandom } from "../../simulator/src/twins/random.ts";
import { Scheduler } from "../../simulator/src/core/scheduler.ts";
import { SimThreads } from "../../simulator/src/twins/threads.ts";
import { realProgress, simProgress } from "./support.ts";
import { threadsContract } from "./threads.contract.ts";
import type { ThreadsUnderTest } from "./threads.contract.ts";
import { createWorker } from "./threads-worker.ts";

threadsContract(
  "inline",
  async (workerCount) => ({
    threads: createInlineThreads({
      createWorker,
      workerCount,
      log: await createLog({ level: "silent" }),
      jobs: noJobs,
    }),
    progress: realProgress,
  }),
  { kills: 100 },
);

function simulated(seed: number, workerCount: number): ThreadsUnderTest {
  const scheduler = new Scheduler(seed);
  const main = new Life(scheduler, "main");
  const wall = new SimWall(0);
  const prng = new Prng(seed, "threads");
  const threads = new SimThreads(main, prng, {
    workerCount,
    createWorker: ({ life, links }, settings, events) => {
      const ports = {
        clock: new SimClock(life, wall, prng.stream(life.name), 1),
        random: new SimRandom(prng.stream(life.name)),
        links,
        jobs: noJobs,
        log: new SimLog(scheduler, life.name),
      };
      return createWorker(ports, settings, events);
    },
  });
  return { threads, progress: simProgress(scheduler) };
}

for (const seed of [1, 2, 3, 4, 5]) {
  threadsContract(`simulated, seed ${seed}`, (workerCount) => simulated(seed, workerCount), {
    kills: 100,
  });
}
