// Queries from the HTTP and API threads to their node. They go as plain data to the main thread,
// where start/answer-http.ts answers them with the help of the workers.

import type { MessagePort } from "node:worker_threads";
import type { Outcome } from "../../protocol/src/base/outcome.ts";
import { failure } from "../../protocol/src/base/outcome.ts";
import { clearTimeout, setTimeout } from "../../protocol/src/base/timers.ts";
import type { HistoryFound, HistoryQuery } from "../../protocol/src/kafka/history-query.ts";
import type { FrontDoorProtocol } from "../actors/front-door/messages.ts";
import type { Operation } from "../actors/internal-link/messages.ts";
import type { CertificateFacts } from "../metrics/facts.ts";
import type { Readiness } from "../node/health.ts";
import type { NodePhase, NodeReport } from "../node/node-report.ts";
import type { Call } from "../runtime/actor.ts";

type NodeQuestions = {
  /** Answered once every worker has responded. */
  alive: Call<Record<string, never>, { phase: NodePhase }>;
  readiness: Call<Record<string, never>, Readiness>;
  report: Call<Record<string, never>, NodeReport>;
  /** Certificates of the TLS listeners. */
  certificates: Call<Record<string, never>, readonly CertificateFacts[]>;
  /** This node's history. With an authorizer, setting changes and principals are left out. */
  history: Call<HistoryQuery, HistoryFound>;
  passwordLogins: FrontDoorProtocol["passwordLogins"];
  /** Opens an internal connection, and returns its id. */
  connect: Call<Omit<Extract<Operation, { do: "open" }>, "do">, number>;
  /** Has no deadline, because a read waits for as long as the connection is idle. */
  operate: Call<{ id: number; operation: Operation }, Uint8Array | null>;
};

type QuestionName = keyof NodeQuestions;

/** `moves` lists buffers in the reply that can be transferred instead of copied. */
export type NodeReply<T> = Outcome<T> & { readonly moves?: readonly ArrayBuffer[] };

export type NodeAnswers = {
  readonly [K in QuestionName]: (
    args: NodeQuestions[K]["args"],
  ) => Promise<NodeReply<NodeQuestions[K]["reply"]>>;
};

export type AskNode = <K extends QuestionName>(
  name: K,
  args: NodeQuestions[K]["args"],
) => Promise<Outcome<NodeQuestions[K]["reply"]>>;

export type Question = { readonly id: number; readonly name: QuestionName; readonly args: unknown };
export type Reply = { readonly id: number; readonly outcome: Outcome<unknown> };

const ANSWER_WITHIN_MS = 10_000;

export function linkToNode(port: MessagePort): AskNode {
  const waiting = new Map<number, (outcome: Outcome<unknown>) => void>();
  let lastId = 0;
  port.on("message", ({ id, outcome }: Reply) => waiting.get(id)?.(outcome));
  return (name, args) =>
    new Promise((resolve) => {
      const id = ++lastId;
      const settle = (outcome: Outcome<unknown>): void => {
        clearTimeout(timer);
        waiting.delete(id);
        resolve(outcome as Parameters<typeof resolve>[0]);
      };
      const late = failure("timeout", `the node didn't respond within ${ANSWER_WITHIN_MS} ms`);
      const timer = name === "operate" ? undefined : setTimeout(settle, ANSWER_WITHIN_MS, late);
      waiting.set(id, settle);
      port.postMessage({ id, name, args } satisfies Question);
    });
}
