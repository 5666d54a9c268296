// Manages the HTTP thread from the main thread. It starts before the node, so health checks work
// during startup, and it's restarted if it dies. Kafka clients run on other threads and aren't
// affected.

import type { MessagePort } from "node:worker_threads";
import { MessageChannel, Worker } from "node:worker_threads";
import { StartRefused } from "../base/start-refused.ts";
import { clearTimeout, setTimeout } from "../../protocol/src/base/timers.ts";
import type { HttpSettings } from "../config/http-config.ts";
import type { Logger, SocketAddress } from "../runtime/ports.ts";
import type { NodeReply, NodeAnswers, Question, Reply } from "./node-link.ts";
import type { HttpStatus, HttpThreadData } from "./server.ts";

/** Heap limit, far above normal use. Exceeding it kills only this thread. */
const MEMORY_MIB = 512;
const RESTART_AFTER_MS = 1_000;

export type HttpThread = { readonly address: SocketAddress; end(): Promise<void> };

export type HttpThreadOptions = {
  /** URL of http-main.ts. */
  readonly module: string;
  readonly settings: HttpSettings;
  readonly answers: NodeAnswers;
  /** Called when an API thread has ended, to close its connections. */
  readonly apiEnded: () => void;
  readonly log: Logger;
  /** If true, the thread doesn't keep the process alive once it's listening. */
  readonly isBackground?: boolean;
};

/** Resolves once the server is listening. Rejects if it can't listen. */
export async function startHttp(options: HttpThreadOptions): Promise<HttpThread> {
  const { settings, log } = options;
  let thread = await begin(options);
  const { port } = thread;
  let hasEnded = false;
  let timer: ReturnType<typeof setTimeout> | undefined;
  const again = { ...options, settings: { ...settings, port } };
  const watch = (): void => {
    thread.worker.once("exit", () => {
      if (hasEnded) return;
      log.write("error", "the HTTP thread died; restarting it", {});
      restartSoon();
    });
  };
  const restartSoon = (): void => {
    timer = setTimeout(() => void restart(), RESTART_AFTER_MS);
  };
  const restart = async (): Promise<void> => {
    try {
      thread = await begin(again);
      if (hasEnded) return void thread.worker.terminate();
      watch();
    } catch (error) {
      log.write("error", "cannot restart the HTTP thread", { error: String(error) });
      if (!hasEnded) restartSoon();
    }
  };
  watch();
  log.write("info", "listening for HTTP", { host: settings.host, port });
  return {
    address: { host: settings.host, port },
    async end() {
      hasEnded = true;
      clearTimeout(timer);
      await thread.worker.terminate();
    },
  };
}

type StartedThread = { readonly worker: Worker; readonly port: number };

async function begin(options: HttpThreadOptions): Promise<StartedThread> {
  const { module, settings, answers, log } = options;
  const node = new MessageChannel();
  const news = new MessageChannel();
  const workerData: HttpThreadData = { settings, node: node.port2, news: news.port2 };
  const worker = new Worker(new URL(module), {
    name: "gofka-http",
    workerData,
    transferList: [node.port2, news.port2],
    resourceLimits: { maxOldGenerationSizeMb: MEMORY_MIB },
  });
  serve(node.port1, answers);
  const listening = new Promise<number>((resolve, reject) => {
    const refuse = (reason: string): void => {
      const where = `gofka.http.host ${settings.host}, gofka.http.port ${settings.port}`;
      reject(new StartRefused(`cannot listen for HTTP (${where}): ${reason}`));
    };
    news.port1.on("message", (message: HttpStatus) => {
      if (message.news === "listening") resolve(message.port);
      else if (message.news === "cannotListen") refuse(message.reason);
      else if (message.news === "apiStarted") {
        serve(message.link, answers);
        message.link.once("close", options.apiEnded).unref();
      } else log.write("error", "an HTTP request failed", { error: message.error });
    });
    worker.on("error", (error) => {
      log.write("error", "unexpected exception in the HTTP thread", { error: error.stack });
      refuse(error.message);
    });
    worker.once("exit", () => refuse("the HTTP thread exited"));
  });
  try {
    const port = await listening;
    if (options.isBackground) for (const each of [worker, node.port1, news.port1]) each.unref();
    return { worker, port };
  } catch (error) {
    await worker.terminate();
    throw error;
  }
}

function serve(port: MessagePort, answers: NodeAnswers): void {
  port.on("message", ({ id, name, args }: Question) => {
    const answer = answers[name] as (args: unknown) => Promise<NodeReply<unknown>>;
    void answer(args).then(({ moves = [], ...outcome }) =>
      port.postMessage({ id, outcome } satisfies Reply, moves),
    );
  });
}
