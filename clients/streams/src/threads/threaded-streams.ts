// Runs an application on several threads. Each thread imports the topology's module and joins the
// group as a separate member, so tasks are spread over threads just as over processes.
//
// Runs on: main thread of other programs.

import type { MessagePort } from "node:worker_threads";
import { MessageChannel, Worker } from "node:worker_threads";
import type { Metric } from "../app/metrics.ts";
import type { StreamsOptions, StreamsState } from "../app/streams.ts";
import { StreamsError } from "../streams-error.ts";

/**
 * Options of `ThreadedStreams`. Options that are functions must be exported by the module as
 * `options` instead, except for `onUncaughtError`.
 */
export type ThreadedOptions = StreamsOptions & {
  /** Number of worker threads, from 1 to 1,024. */
  readonly threads: number;
  /** Decides what to do when a thread fails: replace it, or stop all threads. Default: stop. */
  readonly onUncaughtError?: (error: Error) => "replace-thread" | "stop";
};

type ThreadPorts = {
  /** The threads' entry module. */
  readonly entry: URL;
  /** Locks the state directory and returns its process id, creating one if needed. */
  takeProcess(options: StreamsOptions): { readonly processId: string; close(): void };
  /** Returns a proxy for the thread at the other end of the port. */
  reach(port: MessagePort): StreamThread;
};

type RunningThread = {
  readonly worker: Worker;
  readonly control: StreamThread;
  readonly ended: Promise<Error | undefined>;
};

const THREADS_MAX = 1_024;

export class StreamThreads {
  readonly #task: Omit<ThreadTask, "thread" | "processId">;
  readonly #options: StreamsOptions;
  readonly #count: number;
  readonly #ports: ThreadPorts;
  readonly #onUncaughtError: NonNullable<ThreadedOptions["onUncaughtError"]>;
  readonly #running = new Map<number, RunningThread>();
  readonly #finished = Promise.withResolvers<void>();
  #process: ReturnType<ThreadPorts["takeProcess"]> | undefined;
  #closing: Promise<void> | undefined;
  #error: Error | undefined;
  #isPaused = false;

  /** @internal The exported subclass supplies the ports. */
  constructor(module: URL, options: ThreadedOptions, ports: ThreadPorts) {
    const { threads, onUncaughtError = () => "stop", ...others } = options;
    if (typeof module?.href !== "string") {
      throw new TypeError('the module must be a URL: new URL("./topology.js", import.meta.url)');
    }
    if (typeof onUncaughtError !== "function") {
      throw new TypeError("onUncaughtError must be a function");
    }
    if (!Number.isInteger(threads) || threads < 1 || threads > THREADS_MAX) {
      throw new TypeError(`threads must be a number from 1 to ${THREADS_MAX}, not ${threads}`);
    }
    for (const [name, value] of Object.entries(others)) {
      const found = functionIn(name, value);
      if (found === undefined) continue;
      throw new TypeError(
        `${found} is a function, which cannot be sent to a thread: export it from ${module.href}, as options.${name}`,
      );
    }
    this.#task = { module: module.href, options: others };
    this.#options = others;
    this.#count = threads;
    this.#onUncaughtError = onUncaughtError;
    this.#ports = ports;
    this.#finished.promise.catch(() => {});
  }

  /** The error that stopped the application, if any. */
  get error(): Error | undefined {
    return this.#error;
  }

  /** Resolves once all threads are running. If one can't start, stops them all and rejects. */
  async start(): Promise<void> {
    if (this.#process !== undefined) {
      throw new StreamsError(
        "an application can be started only once; create a new one to run it again",
      );
    }
    this.#process = this.#ports.takeProcess(this.#options);
    const numbers = Array.from({ length: this.#count }, (_, index) => index + 1);
    await Promise.all(numbers.map((thread) => this.#begin(thread)));
    if (this.#error !== undefined) throw this.#error;
  }

  async #begin(thread: number): Promise<void> {
    const running = startThread(this.#ports, {
      ...this.#task,
      processId: this.#process?.processId ?? "",
      thread,
    });
    this.#running.set(thread, running);
    if (this.#isPaused) void running.control.pause();
    // If the start fails, the thread exits with the error and may be replaced.
    const over = running.ended.then((error) => this.#hasEnded(thread, running, error));
    await Promise.race([running.control.start().catch(() => over), over]);
  }

  async #hasEnded(thread: number, running: RunningThread, error: Error | undefined): Promise<void> {
    if (this.#running.get(thread) === running) this.#running.delete(thread);
    if (error === undefined || this.#closing !== undefined) return;
    if (this.#onUncaughtError(error) === "replace-thread") return this.#begin(thread);
    this.#error ??= error;
    await this.close();
  }

  /** Returns `RUNNING` if all threads are running, and otherwise the state of one that isn't. */
  async state(): Promise<StreamsState> {
    if (this.#process === undefined) return "CREATED";
    const states = await this.#askAll((thread) => thread.state());
    const isOver = this.#closing !== undefined && states.length === 0;
    if (isOver) return this.#error === undefined ? "NOT_RUNNING" : "ERROR";
    return states.find((state) => state !== "RUNNING") ?? "RUNNING";
  }

  /** Returns the metrics of all threads. */
  async metrics(): Promise<Metric[]> {
    return (await this.#askAll((thread) => thread.metrics())).flat();
  }

  /**
   * Calls the module's `questions[name](app, ...parameters)` on each thread, and returns the first
   * result that isn't undefined.
   */
  async ask(name: string, ...parameters: readonly unknown[]): Promise<unknown> {
    for (const running of this.#running.values()) {
      const answer = await replyOf(running, (thread) => thread.ask(name, parameters));
      if (answer !== undefined) return answer;
    }
    return undefined;
  }

  /** Stops processing on all threads until `resume()`. */
  async pause(): Promise<void> {
    this.#isPaused = true;
    await this.#askAll((thread) => thread.pause());
  }

  /** Continues processing after `pause()`. */
  async resume(): Promise<void> {
    this.#isPaused = false;
    await this.#askAll((thread) => thread.resume());
  }

  /** Resolves after `close()`. Rejects if an error stops the application. */
  finished(): Promise<void> {
    return this.#finished.promise;
  }

  /** Commits finished work on every thread, leaves the group, and stops the threads. */
  close(): Promise<void> {
    this.#closing ??= this.#close();
    return this.#closing;
  }

  async #close(): Promise<void> {
    const threads = [...this.#running.values()];
    await Promise.all(
      threads.map(async ({ control, ended }) => {
        await Promise.race([control.close().catch(() => {}), ended]);
        await ended;
      }),
    );
    this.#process?.close();
    if (this.#error === undefined) this.#finished.resolve();
    else this.#finished.reject(this.#error);
  }

  /** Calls `close()` at the end of an `await using` block. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  /** Skips threads that exit before they reply. */
  async #askAll<T>(ask: (thread: StreamThread) => Promise<T>): Promise<T[]> {
    const threads = [...this.#running.values()];
    const replies = await Promise.all(threads.map((running) => replyOf(running, ask)));
    return replies.filter((answer) => answer !== undefined);
  }
}

/** Returns undefined if the thread exits before it replies. */
async function replyOf<T>(
  { control, ended }: RunningThread,
  ask: (thread: StreamThread) => Promise<T>,
): Promise<T | undefined> {
  return await Promise.race([ask(control), ended.then(() => undefined)]);
}

/** Returns the path of the first function in an option, if any. */
function functionIn(name: string, value: unknown): string | undefined {
  if (typeof value === "function") return name;
  if (typeof value !== "object" || value === null || ArrayBuffer.isView(value)) return undefined;
  // A class instance's methods aren't among its own keys.
  const keys = name === "logger" ? ["debug", "info", "warn", "error"] : Object.keys(value);
  const parts = value as Readonly<Record<string, unknown>>;
  const key = keys.find((each) => typeof parts[each] === "function");
  return key === undefined ? undefined : `${name}.${key}`;
}

function startThread(ports: ThreadPorts, task: ThreadTask): RunningThread {
  const { port1, port2 } = new MessageChannel();
  const worker = new Worker(ports.entry, {
    name: `streams-${task.thread}`,
    workerData: { task, control: port2 },
    transferList: [port2],
  });
  const control = ports.reach(port1);
  const ended = new Promise<Error | undefined>((resolve) => {
    let error: Error | undefined;
    worker.on("error", (reason) => {
      error = reason instanceof Error ? reason : new StreamsError(String(reason));
    });
    worker.on("exit", () => {
      port1.close();
      resolve(error);
    });
  });
  return { worker, control, ended };
}

// ------------------------------------------------------------ the interface between the threads

/** Startup data of a worker thread. */
export type ThreadTask = {
  /** URL of the topology's module. */
  readonly module: string;
  /** Cloneable options only. Functions come from the module. */
  readonly options: Readonly<Record<string, unknown>>;
  readonly processId: string;
  /** Thread number, starting at 1. */
  readonly thread: number;
};

/** A worker thread, as its parent sees it. */
export interface StreamThread {
  /** Resolves once the thread's tasks are running. */
  start(): Promise<void>;
  close(): Promise<void>;
  pause(): Promise<void>;
  resume(): Promise<void>;
  state(): Promise<StreamsState>;
  metrics(): Promise<Metric[]>;
  /** Calls a function that the module exports under `questions`. */
  ask(question: string, parameters: readonly unknown[]): Promise<unknown>;
}
