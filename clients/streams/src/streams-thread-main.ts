// Entry point of a `ThreadedStreams` worker. It imports the topology's module and runs it as a
// member of the application's group. When the application ends, the thread exits with its error, if
// any.
//
// Runs on: worker threads of other programs.

import { workerData } from "node:worker_threads";
import type { MessagePort } from "node:worker_threads";
import * as comlink from "comlink";
import { controlEndpoint } from "../../../protocol/src/adapters/control-endpoint.ts";
import { Streams } from "./index.ts";
import type { StreamsOptions, Topology } from "./index.ts";
import type { StreamThread, ThreadTask } from "./threads/threaded-streams.ts";

type Question = (app: Streams, ...parameters: readonly unknown[]) => unknown;

type TopologyModule = {
  readonly default?: Topology;
  readonly options?: Partial<StreamsOptions>;
  readonly questions?: Readonly<Record<string, Question>>;
};

const { task, control } = workerData as { task: ThreadTask; control: MessagePort };

async function begin(): Promise<void> {
  const module: TopologyModule = await import(task.module);
  const { default: topology, options, questions = {} } = module;
  if (typeof topology?.subtopologies !== "function") {
    throw new TypeError(`${task.module} must export its topology as the default export`);
  }
  const given = { ...task.options, ...options } as StreamsOptions;
  const app = new Streams(topology, given, { processId: task.processId, thread: task.thread });
  const thread: StreamThread = {
    start: () => app.start(),
    close: () => app.close(),
    pause: async () => app.pause(),
    resume: async () => app.resume(),
    state: async () => app.state,
    metrics: async () => app.metrics(),
    ask: async (name, parameters) => {
      const question = questions[name];
      if (question !== undefined) return question(app, ...parameters);
      const names = Object.keys(questions).join(", ") || "none";
      throw new RangeError(`${task.module} has no question ${name}; it has ${names}`);
    },
  };
  comlink.expose(thread, controlEndpoint(control));
  await app.finished();
  // Exit even if the module has left timers or sockets open.
  process.exit();
}

// An unhandled rejection ends the thread and reaches the parent as an error event.
void begin();
