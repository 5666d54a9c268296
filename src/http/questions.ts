// What the HTTP thread may ask the node. start-node.ts answers, on the main thread: plain data both ways.

import type { Outcome } from "../../protocol/src/base/outcome.ts";
import type { CertificateFacts } from "../metrics/facts.ts";
import type { NodePhase, NodeReport, NodeStanding } from "../node/node-report.ts";
import type { HistoryFound, HistoryQuery } from "../../protocol/src/kafka/history-query.ts";
import type { Call } from "../runtime/actor.ts";

export type NodeQuestions = {
  /** Answered when all threads have answered. */
  alive: Call<Record<string, never>, { phase: NodePhase }>;
  standing: Call<Record<string, never>, NodeStanding>;
  report: Call<Record<string, never>, NodeReport>;
  /** Of listeners with TLS. */
  certificates: Call<Record<string, never>, readonly CertificateFacts[]>;
  /** Of this node. Where there is an authorizer it tells neither settings nor who asked for a change. */
  history: Call<HistoryQuery, HistoryFound>;
};
export type QuestionName = keyof NodeQuestions;

/** `moves`: buffers in it that nobody but the asker needs, so that they need not be copied. */
export type Answered<T> = Outcome<T> & { readonly moves?: readonly ArrayBuffer[] };

export type NodeAnswers = {
  readonly [K in QuestionName]: (
    args: NodeQuestions[K]["args"],
  ) => Promise<Answered<NodeQuestions[K]["reply"]>>;
};
