// Why an operation writes what it writes, in words for the history. Changes of in-sync sets speak for themselves: who left
// lacked records, who came has them.

import type { OperationName } from "./operation-protocol.ts";
import type { Why } from "./proposer.ts";

type Args = {
  readonly brokerId?: unknown;
  readonly broker?: { readonly brokerId?: unknown };
  /** Told by the front door that the client came to; another node may say anything. */
  readonly askedBy?: unknown;
};

const reasons: { readonly [Name in OperationName]?: (node: string) => string } = {
  changeConfigs: () => "settings were changed",
  createPartitions: () => "partitions were added",
  createTopics: () => "the topic was created",
  deleteTopics: () => "the topic was deleted",
  electLeaders: () => "an election was asked for",
  failDirectory: (node) => `a data directory of ${node} failed`,
  failReplica: (node) => `${node} can write nothing more to its replica`,
  reassignPartitions: () => "replicas were reassigned",
  registerBroker: (node) => `${node} started`,
  replaceConfigs: () => "settings were changed",
  stopBroker: (node) => `${node} was stopped in good order`,
  unregisterBroker: (node) => `${node} was unregistered`,
};

export function whyOf(name: OperationName, asked: unknown): Why {
  const { brokerId, broker, askedBy } = asked as Args;
  const id = brokerId ?? broker?.brokerId;
  const node = typeof id === "number" ? `node ${id}` : "a node";
  const because = reasons[name]?.(node) ?? "";
  return typeof askedBy === "string" ? { because, askedBy } : { because };
}
