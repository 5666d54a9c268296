// The real Jobs port: a small Piscina pool that starts on the first job and ends its threads when
// idle. The pool lives on the main thread, and workers reach it through a MessagePort. A job's
// input is copied once, and its result is transferred.
//
// Runs on: main thread (JobPool), worker thread (PortJobs).

import type { MessagePort } from "node:worker_threads";
import type { Piscina } from "piscina";
import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { failure, success } from "../../../protocol/src/base/outcome.ts";
import { setImmediate } from "../../../protocol/src/base/timers.ts";
import type { Job, Jobs } from "../ports.ts";
import type { JobResult, JobTask } from "./job-entry.ts";
import { siblingUrl } from "../../../protocol/src/adapters/sibling-url.ts";

/** Maximum pending jobs. Further jobs fail with `mailboxFull`. */
const WAITING_MAX = 1_000;
const IDLE_MS = 30_000;

export type JobPoolOptions = {
  /** URL of a module that exports `runJob` (worker-module.ts). */
  readonly jobModule: string;
  readonly threadsMax: number;
};

export class JobPool implements Jobs {
  private readonly options: JobPoolOptions;
  private pool: Promise<Piscina> | undefined;
  private waiting = 0;

  constructor(options: JobPoolOptions) {
    this.options = options;
  }

  run(job: Job, done: (outcome: Outcome<Uint8Array>) => void): void {
    // The input may be a view of a large buffer, which a port would copy in full.
    this.runOwn({ ...job, input: job.input.slice() }, done);
  }

  /** The input must span its whole buffer, which is transferred. */
  private runOwn(job: OwnJob, done: (outcome: Outcome<Uint8Array>) => void): void {
    if (this.waiting >= WAITING_MAX) {
      setImmediate(() => done(failure("mailboxFull", `${WAITING_MAX} jobs are already waiting`)));
      return;
    }
    void this.runAndReply(job, done);
  }

  /** Runs the jobs that a worker thread sends through this port. */
  serve(port: MessagePort): void {
    port.on("message", ({ id, job }: JobRequest) => {
      this.runOwn(job, (outcome) => {
        const moved = outcome.ok && outcome.value.buffer instanceof ArrayBuffer;
        const reply: JobReply = { id, outcome };
        port.postMessage(reply, moved ? [outcome.value.buffer] : []);
      });
    });
  }

  close(done: () => void): void {
    void this.stop(done);
  }

  private async stop(done: () => void): Promise<void> {
    const pool = await this.pool;
    this.pool = undefined;
    await pool?.close({ force: true });
    done();
  }

  private async runAndReply(
    job: OwnJob,
    done: (outcome: Outcome<Uint8Array>) => void,
  ): Promise<void> {
    this.waiting += 1;
    const outcome = await this.runInPool(job);
    this.waiting -= 1;
    done(outcome);
  }

  private async runInPool(job: OwnJob): Promise<Outcome<Uint8Array>> {
    const task: JobTask = { jobModule: this.options.jobModule, job };
    try {
      this.pool ??= this.start();
      const pool = await this.pool;
      const result = (await pool.run(task, { transferList: [job.input.buffer] })) as JobResult;
      return result instanceof Uint8Array ? success(result) : result;
    } catch (error) {
      return failure("stopped", `job ${job.name}: ${String(error)}`);
    }
  }

  private async start(): Promise<Piscina> {
    const { Piscina } = await import("piscina");
    const pool = new Piscina({
      filename: siblingUrl(import.meta.url, "job-entry"),
      minThreads: 0,
      maxThreads: this.options.threadsMax,
      idleTimeout: IDLE_MS,
      concurrentTasksPerWorker: 1,
      atomics: "disabled",
      recordTiming: false,
    });
    // A thread that dies while idle is replaced on demand.
    pool.on("error", () => {});
    return pool;
  }
}

type OwnJob = Job & { readonly input: Uint8Array<ArrayBuffer> };
type JobRequest = { readonly id: number; readonly job: OwnJob };
type JobReply = { readonly id: number; readonly outcome: Outcome<Uint8Array> };

/** A worker thread's client for the pool. */
export class PortJobs implements Jobs {
  private readonly port: MessagePort;
  private readonly waiting = new Map<number, (outcome: Outcome<Uint8Array>) => void>();
  private nextId = 1;

  constructor(port: MessagePort) {
    this.port = port;
    port.on("message", ({ id, outcome }: JobReply) => {
      const done = this.waiting.get(id);
      this.waiting.delete(id);
      done?.(outcome);
    });
  }

  run(job: Job, done: (outcome: Outcome<Uint8Array>) => void): void {
    const id = this.nextId++;
    this.waiting.set(id, done);
    const request: JobRequest = { id, job: { ...job, input: job.input.slice() } };
    this.port.postMessage(request, [request.job.input.buffer]);
  }
}

/** Refuses every job. Used when there's no job module. */
export const noJobs: Jobs = {
  run: (job, done) =>
    void setImmediate(() =>
      done(failure("refused", `no job module is configured, so it can't run the job ${job.name}`)),
    ),
};
