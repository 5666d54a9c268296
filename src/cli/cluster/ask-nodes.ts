// Queries the nodes of a local cluster for the state of its quorum and partitions. All nodes are
// asked at once, and the first successful response wins.

import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { failure } from "../../../protocol/src/base/outcome.ts";
import { Cluster } from "../../../clients/node/src/cluster.ts";
import type { ApiPair } from "../../../clients/node/src/connection.ts";
import { tcpSockets } from "../../net/sockets.ts";
import type { Draft, Infer, Message, Shape } from "../../../protocol/src/kafka/schema.ts";
import { realClock } from "../../../protocol/src/adapters/clock.ts";
import type { NodePlan } from "./plan.ts";
import { HOST } from "./plan.ts";

/** Short, because a node that can't reach the leader is slow to fail and another may respond. */
const ASK_WITHIN_MS = 3_000;

export async function askNodes<T>(
  nodes: readonly NodePlan[],
  question: (client: Cluster) => Promise<Outcome<T>>,
): Promise<Outcome<T>> {
  let fault = failure("stopped", "no node runs");
  const answers = nodes.map(async (node) => {
    const answer = await askNode(node, question, ASK_WITHIN_MS);
    if (answer.ok) return answer;
    fault = answer;
    throw new Error(answer.detail);
  });
  return await Promise.any(answers).catch(() => fault);
}

export async function askNode<T>(
  { port }: NodePlan,
  question: (client: Cluster) => Promise<Outcome<T>>,
  requestTimeoutMs: number,
): Promise<Outcome<T>> {
  const client = new Cluster(
    { sockets: tcpSockets, clock: realClock },
    { bootstrap: [{ host: HOST, port }], requestTimeoutMs },
  );
  try {
    return await question(client);
  } finally {
    client.close();
  }
}

export function ask<Q extends Shape, R extends Shape>(
  client: Cluster,
  api: ApiPair<Q, R>,
  body: Draft<Message<Q>>,
): Promise<Outcome<Infer<Message<R>>>> {
  return new Promise((resolve) => client.callAny(api, body, resolve));
}
