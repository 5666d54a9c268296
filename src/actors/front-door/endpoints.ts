// Broker addresses and leader hints, for the listener that a client connected to.

import type { PartitionRegistration } from "../../metadata/image.ts";
import type { RequestContext } from "./request-context.ts";

export type NodeEndpoint = {
  readonly nodeId: number;
  readonly host: string;
  readonly port: number;
  readonly rack: string | null;
};

/** Returns undefined if the broker has no address on the client's listener. */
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

/** Unfenced brokers with an address on the client's listener, sorted by id. */
export function aliveEndpoints(context: RequestContext): readonly NodeEndpoint[] {
  return [...context.image.brokers().values()]
    .filter(({ fenced }) => !fenced)
    .map(({ brokerId }) => brokerId)
    .sort((a, b) => a - b)
    .map((nodeId) => endpointOf(context, nodeId))
    .filter((endpoint) => endpoint !== undefined);
}

/**
 * The node to report as controller. Every broker forwards admin requests, so any will do (KIP-500).
 * We prefer this node, since it's known to be alive and reachable by the client.
 */
export function anyController(
  { services }: RequestContext,
  alive: readonly NodeEndpoint[],
): number {
  const nearest = alive.find(({ nodeId }) => nodeId === services.nodeId) ?? alive[0];
  return nearest?.nodeId ?? -1;
}

/**
 * Collects leader addresses for clients that contacted the wrong broker, which saves them a
 * Metadata request (KIP-951).
 */
export class LeaderHints {
  readonly #context: RequestContext;
  readonly #endpoints = new Map<number, NodeEndpoint>();

  constructor(context: RequestContext) {
    this.#context = context;
  }

  /** Returns a partition's `currentLeader` field, and remembers the leader's address. */
  leaderOf({ leader, leaderEpoch }: PartitionRegistration): {
    leaderId: number;
    leaderEpoch: number;
  } {
    const endpoint = endpointOf(this.#context, leader);
    if (endpoint !== undefined) this.#endpoints.set(leader, endpoint);
    return { leaderId: leader, leaderEpoch };
  }

  /** The response's `nodeEndpoints` field. */
  get nodeEndpoints(): readonly NodeEndpoint[] {
    return [...this.#endpoints.values()];
  }
}
