// Broker keys for creating and deleting topics, and for electing their leaders.

import type { ConfigDefinition } from "../definition.ts";
import { boolean, int, long } from "../definition.ts";

export const topicDefaultDefinitions: readonly ConfigDefinition[] = [
  int("num.partitions", "1", "medium", "Default number of partitions for a new topic.", {
    atLeast: 1,
  }),
  int(
    "default.replication.factor",
    "1",
    "medium",
    "Default number of replicas for a new topic.",
  ),
  boolean(
    "auto.create.topics.enable",
    "true",
    "high",
    "Whether a metadata request for a missing topic creates it.",
  ),
  boolean("delete.topic.enable", "true", "high", "Whether clients may delete topics."),
  int(
    "min.insync.replicas",
    "1",
    "high",
    "Replicas that must have a write before it's acknowledged with `acks=all`.",
    { atLeast: 1, scope: "cluster-wide" },
  ),
  boolean(
    "unclean.leader.election.enable",
    "false",
    "high",
    "Whether a replica that missed writes may lead when no other is left.",
    { scope: "cluster-wide" },
  ),
  long(
    "unclean.leader.election.interval.ms",
    "300000",
    "medium",
    "How often partitions without a leader are checked for an unclean election.",
    { atLeast: 1, internal: true },
  ),
  boolean(
    "auto.leader.rebalance.enable",
    "true",
    "high",
    "Whether leadership moves back to the preferred replicas automatically.",
  ),
  long(
    "leader.imbalance.check.interval.seconds",
    "300",
    "high",
    "How often the leader balance is checked.",
    { atLeast: 1 },
  ),
];
