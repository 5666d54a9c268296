// Each operation's reason, as shown in the history. ISR changes need none: a replica leaves when it
// lags and joins when it has caught up.

import type { OperationName } from "./operation-protocol.ts";
import type { Why } from "./proposer.ts";

type Args = {
  readonly brokerId?: unknown;
  readonly broker?: { readonly brokerId?: unknown };
  /** Set by the front door that received the request. Another node may send any value. */
  readonly askedBy?: unknown;
};

const reasons: { readonly [Name in OperationName]?: (node: string) => string } = {
  changeConfigs: () => "settings were changed",
  createPartitions: () => "partitions were added",
  createTopics: () => "the topic was created",
  deleteTopics: () => "the topic was deleted",
  electLeaders: () => "an election was requested",
  failDirectory: (node) => `a data directory of ${node} failed`,
  failReplica: (node) => `${node} can no longer write to its replica`,
  reassignPartitions: () => "replicas were reassigned",
  registerBroker: (node) => `${node} started`,
  replaceConfigs: () => "settings were changed",
  stopBroker: (node) => `${node} shut down cleanly`,
  unregisterBroker: (node) => `${node} was unregistered`,
};

export function whyOf(name: OperationName, asked: unknown): Why {
  const { brokerId, broker, askedBy } = asked as Args;
  const id = brokerId ?? broker?.brokerId;
  const node = typeof id === "number" ? `node ${id}` : "a node";
  const because = reasons[name]?.(node) ?? "";
  return typeof askedBy === "string" ? { because, askedBy } : { because };
}
