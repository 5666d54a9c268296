// What the thread that started an application and its worker threads say to one another.
//
// Runs on: main thread, worker threads.

import type { Metric } from "../app/metrics.ts";
import type { StreamsState } from "../app/streams.ts";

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
