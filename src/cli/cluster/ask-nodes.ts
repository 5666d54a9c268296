// Asks the nodes of a local cluster over Kafka's protocol, all at once: the first that can tell is enough.

import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { failure } from "../../../protocol/src/base/outcome.ts";
import { Cluster } from "../../../clients/node/src/cluster.ts";
import type { ApiPair } from "../../../clients/node/src/connection.ts";
import { tcpSockets } from "../../net/sockets.ts";
import type { Draft, Infer, Message, Shape } from "../../../protocol/src/kafka/schema.ts";
import { realClock } from "../../../protocol/src/adapters/clock.ts";
import type { NodePlan } from "./plan.ts";
import { HOST } from "./plan.ts";

/** A node that cannot reach the one that leads says so after a while; another may know better. */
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
