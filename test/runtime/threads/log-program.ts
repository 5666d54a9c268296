// Started by log.test.ts. Its workers log many lines and then die.

import type { RunningWorker } from "../../../src/runtime/ports.ts";
import type { CreateWorker } from "../../../src/runtime/threads/worker-module.ts";
import { createLog } from "../../../src/runtime/threads/log.ts";
import { createThreads } from "../../../src/runtime/threads/threads.ts";
import { isMainThread } from "node:worker_threads";

const LINES = 500;

export const createWorker: CreateWorker = ({ log }, _settings, events): RunningWorker => ({
  start: () => {},
  stop: (_drainMs, done) => done(),
  stats: () => ({
    actors: 0,
    mailboxMessages: 0,
    mailboxBytes: 0,
    pendingCalls: 0,
    messagesHandled: 0,
  }),
  request: () => {
    for (let line = 0; line < LINES; line++) log.write("info", "line", { line });
    log.write("debug", "not to be seen", {});
    events.ended({ kind: "escaped", detail: "in the middle of it" });
  },
});

async function main(): Promise<void> {
  const options = { level: "info", pretty: process.argv[2] === "pretty" } as const;
  const log = await createLog(options, { worker: "main" });
  const workerModule = new URL(import.meta.url);
  const threads = createThreads({ workerModule, workerCount: 2, log: options });
  let alive = 2;
  for (const workerIndex of [0, 1]) {
    const worker = threads.start(
      workerIndex,
      {},
      {
        ready: () => worker.request("talk", {}, () => {}),
        ended: ({ kind }) => {
          log.write("warn", "worker ended", { workerIndex, kind });
          alive -= 1;
          if (alive === 0) threads.close(() => process.exit(0));
        },
        stopNode: () => {},
      },
    );
  }
}

if (isMainThread) void main();
