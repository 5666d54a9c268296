// Where clients reach brokers, and who leads what, in the terms of the listener they came in on.

import type { PartitionRegistration } from "../../metadata/image.ts";
import type { RequestContext } from "./request-context.ts";

export type NodeEndpoint = {
  readonly nodeId: number;
  readonly host: string;
  readonly port: number;
  readonly rack: string | null;
};

/** Where clients of this listener reach a broker; `undefined` when they cannot. */
export function endpointOf(context: RequestContext, nodeId: number): NodeEndpoint | undefined {
  const endpoint = advertisedOf(context, nodeId);
  if (endpoint === undefined || !context.config.advertisesReachedHost) return endpoint;
  return { ...endpoint, host: context.connection.facts.local.host };
}

function advertisedOf(context: RequestContext, nodeId: number): NodeEndpoint | undefined {
  const { services, config, connection, image } = context;
  const { listener } = connection.facts;
  if (nodeId === services.nodeId) {
    const place = config.listeners.find(({ name }) => name === listener)?.advertised;
    return place ? { nodeId, host: place.host, port: place.port, rack: config.rack } : undefined;
  }
  const broker = image.brokers().get(nodeId);
  const endPoint = broker?.endPoints.find(({ name }) => name === listener);
  if (broker === undefined || endPoint === undefined) return undefined;
  return { nodeId, host: endPoint.host, port: endPoint.port, rack: broker.rack };
}

/** Brokers that clients of this listener can reach, by id. */
export function aliveEndpoints(context: RequestContext): readonly NodeEndpoint[] {
  return [...context.image.brokers().values()]
    .filter(({ fenced }) => !fenced)
    .map(({ brokerId }) => brokerId)
    .sort((a, b) => a - b)
    .map((nodeId) => endpointOf(context, nodeId))
    .filter((endpoint) => endpoint !== undefined);
}

/**
 * Any broker passes admin requests on to the controller, so any of them may be named (KIP-500). This one is
 * there, and the client has come to it: another may be the one that dies next.
 */
export function anyController(
  { services }: RequestContext,
  alive: readonly NodeEndpoint[],
): number {
  const nearest = alive.find(({ nodeId }) => nodeId === services.nodeId) ?? alive[0];
  return nearest?.nodeId ?? -1;
}

/**
 * Where the leader is, for clients that came to the wrong broker, so that they need not ask for
 * metadata first (KIP-951).
 */
export class LeaderHints {
  readonly #context: RequestContext;
  readonly #endpoints = new Map<number, NodeEndpoint>();

  constructor(context: RequestContext) {
    this.#context = context;
  }

  /** The field `currentLeader` of a partition. */
  leaderOf({ leader, leaderEpoch }: PartitionRegistration): {
    leaderId: number;
    leaderEpoch: number;
  } {
    const endpoint = endpointOf(this.#context, leader);
    if (endpoint !== undefined) this.#endpoints.set(leader, endpoint);
    return { leaderId: leader, leaderEpoch };
  }

  /** The field `nodeEndpoints` of the response. */
  get nodeEndpoints(): readonly NodeEndpoint[] {
    return [...this.#endpoints.values()];
  }
}
