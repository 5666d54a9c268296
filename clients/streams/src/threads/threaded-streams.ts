// An application on several threads of a process. Each thread imports the module with the topology, and is a member of
// the application's group by itself, so the cluster shares the tasks out among them as among processes.
//
//   const app = new ThreadedStreams(new URL("./topology.js", import.meta.url), { threads: 4, applicationId, brokers });
//   await app.start();
//
// The module exports its topology by default. Options that are functions cannot be sent to a thread: it exports them
// under `options`, and under `questions` what is asked of its stores.
//
// Runs on: main thread of other programs.

import type { MessagePort } from "node:worker_threads";
import { MessageChannel, Worker } from "node:worker_threads";
import type { Metric } from "../app/metrics.ts";
import type { StreamsOptions, StreamsState } from "../app/streams.ts";
import { StreamsError } from "../streams-error.ts";

export type ThreadedOptions = StreamsOptions & {
  readonly threads: number;
  /** What an error in one of the threads means: the thread is replaced, or, if left out, all of them stop. */
  readonly onUncaughtError?: (error: Error) => "replace-thread" | "stop";
};

type ThreadPorts = {
  /** What each thread begins with. */
  readonly entry: URL;
  /** Takes the state directory for this process. Its id is there, or made now. */
  takeProcess(options: StreamsOptions): { readonly processId: string; close(): void };
  /** The thread at the other end of the port. */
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

  /** @internal The package's class has one without ports. */
  constructor(module: URL, options: ThreadedOptions, ports: ThreadPorts) {
    const { threads, onUncaughtError = () => "stop", ...others } = options;
    if (typeof module?.href !== "string") {
      throw new TypeError('the module has to be a URL: new URL("./topology.js", import.meta.url)');
    }
    if (typeof onUncaughtError !== "function") {
      throw new TypeError("onUncaughtError has to be a function");
    }
    if (!Number.isInteger(threads) || threads < 1 || threads > THREADS_MAX) {
      throw new TypeError(`threads has to be a number from 1 to ${THREADS_MAX}, not ${threads}`);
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

  /** Why it stopped by itself. */
  get error(): Error | undefined {
    return this.#error;
  }

  /** Resolves when all threads run. Rejects when one cannot: none is left running then. */
  async start(): Promise<void> {
    if (this.#process !== undefined) {
      throw new StreamsError("an application is started once: make a new one to run it again");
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
    // One that ends instead says why by its end, and another may take its place.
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

  /** That of the thread that is furthest from running. */
  async state(): Promise<StreamsState> {
    if (this.#process === undefined) return "CREATED";
    const states = await this.#askAll((thread) => thread.state());
    const isOver = this.#closing !== undefined && states.length === 0;
    if (isOver) return this.#error === undefined ? "NOT_RUNNING" : "ERROR";
    return states.find((state) => state !== "RUNNING") ?? "RUNNING";
  }

  /** Of all threads, one after the other. */
  async metrics(): Promise<Metric[]> {
    return (await this.#askAll((thread) => thread.metrics())).flat();
  }

  /** Asks thread by thread what the module exports as `questions[name]`, until there is an answer. */
  async ask(name: string, ...parameters: readonly unknown[]): Promise<unknown> {
    for (const running of this.#running.values()) {
      const answer = await replyOf(running, (thread) => thread.ask(name, parameters));
      if (answer !== undefined) return answer;
    }
    return undefined;
  }

  /** Records wait until `resume`. */
  async pause(): Promise<void> {
    this.#isPaused = true;
    await this.#askAll((thread) => thread.pause());
  }

  async resume(): Promise<void> {
    this.#isPaused = false;
    await this.#askAll((thread) => thread.resume());
  }

  /** Resolves when it has ended, by `close`; rejects when an error has ended it. */
  finished(): Promise<void> {
    return this.#finished.promise;
  }

  /** Each thread commits what is done and leaves the group. */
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

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  /** Without those that end meanwhile. */
  async #askAll<T>(ask: (thread: StreamThread) => Promise<T>): Promise<T[]> {
    const threads = [...this.#running.values()];
    const replies = await Promise.all(threads.map((running) => replyOf(running, ask)));
    return replies.filter((answer) => answer !== undefined);
  }
}

/** Undefined: the thread has ended, and will not answer. */
async function replyOf<T>(
  { control, ended }: RunningThread,
  ask: (thread: StreamThread) => Promise<T>,
): Promise<T | undefined> {
  return await Promise.race([ask(control), ended.then(() => undefined)]);
}

/** The name of the first function in an option; undefined: it has none. */
function functionIn(name: string, value: unknown): string | undefined {
  if (typeof value === "function") return name;
  if (typeof value !== "object" || value === null || ArrayBuffer.isView(value)) return undefined;
  // Those of a class are not among its keys.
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

// What the thread that started an application and its worker threads say to one another.
//
// Runs on: main thread, worker threads.

/** What a worker thread is started with. */
export type ThreadTask = {
  /** The module with the topology, as a URL. */
  readonly module: string;
  /** What can be sent; functions come from the module. */
  readonly options: Readonly<Record<string, unknown>>;
  readonly processId: string;
  /** From 1 on. */
  readonly thread: number;
};

/** A worker thread, as the one that started it sees it. */
export interface StreamThread {
  /** Resolves when its tasks are being worked on. */
  start(): Promise<void>;
  close(): Promise<void>;
  pause(): Promise<void>;
  resume(): Promise<void>;
  state(): Promise<StreamsState>;
  metrics(): Promise<Metric[]>;
  /** Calls a function that the module exports under `questions`. */
  ask(question: string, parameters: readonly unknown[]): Promise<unknown>;
}
