// How the HTTP thread asks the node it belongs to: by messages to the main thread, which passes them on to the
// workers. What may be asked is in questions.ts.

import type { MessagePort } from "node:worker_threads";
import type { Outcome } from "../../protocol/src/base/outcome.ts";
import { failure } from "../../protocol/src/base/outcome.ts";
import { clearTimeout, setTimeout } from "../../protocol/src/base/timers.ts";
import type { NodeQuestions, QuestionName } from "./questions.ts";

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
