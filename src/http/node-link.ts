// How the HTTP thread asks the node it belongs to: by messages to the main thread, which passes them on to the
// workers. What may be asked is in questions.ts.

import type { MessagePort } from "node:worker_threads";
import type { Outcome } from "../../protocol/src/base/outcome.ts";
import { failure } from "../../protocol/src/base/outcome.ts";
import { clearTimeout, setTimeout } from "../../protocol/src/base/timers.ts";
import type { HistoryFound, HistoryQuery } from "../../protocol/src/kafka/history-query.ts";
import type { CertificateFacts } from "../metrics/facts.ts";
import type { Readiness } from "../node/health.ts";
import type { NodePhase, NodeReport } from "../node/node-report.ts";
import type { Call } from "../runtime/actor.ts";

type NodeQuestions = {
  /** Answered when all threads have answered. */
  alive: Call<Record<string, never>, { phase: NodePhase }>;
  readiness: Call<Record<string, never>, Readiness>;
  report: Call<Record<string, never>, NodeReport>;
  /** Of listeners with TLS. */
  certificates: Call<Record<string, never>, readonly CertificateFacts[]>;
  /** Of this node. Where there is an authorizer it tells neither settings nor who asked for a change. */
  history: Call<HistoryQuery, HistoryFound>;
};

type QuestionName = keyof NodeQuestions;

/** `moves`: buffers in it that nobody but the asker needs, so that they need not be copied. */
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
      const late = failure("timeout", `the node has not answered within ${ANSWER_WITHIN_MS} ms`);
      const timer = setTimeout(() => settle(late), ANSWER_WITHIN_MS);
      waiting.set(id, settle);
      port.postMessage({ id, name, args } satisfies Question);
    });
}
