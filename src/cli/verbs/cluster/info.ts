// `gofka cluster info`.

import { bootstrapAddress } from "../../../../protocol/src/base/bootstrap-address.ts";
import {
  describeCluster,
  describeFeatures,
} from "../../../../clients/node/src/admin/cluster-state.ts";
import { describeTopics } from "../../../../clients/node/src/admin/topics.ts";
import { verb } from "../../frame/verb.ts";

export const command = verb({
  description: "shows the brokers of a cluster, and how much it has",
  gives: {
    cluster: "its id",
    software: "Gofka or Kafka, as far as its features tell",
    topics: "how many there are, without those that the cluster keeps for itself",
    partitions: "how many those have",
    brokers: {
      description: "those that are there",
      of: {
        broker: "its id",
        address: "where clients find it",
        leads: "of how many partitions it is the leader",
        replicas: "of how many it keeps one",
        rack: { description: "where it stands", isRare: true },
        fenced: { description: "clients are not sent to it", isRare: true },
      },
    },
  },
  isOne: true,
  async run({ show, requests: connect }) {
    const requests = await connect();
    const [{ clusterId, brokers }, topics, features] = await Promise.all([
      describeCluster(requests),
      describeTopics(requests, null),
      describeFeatures(requests),
    ]);
    const own = topics.filter(({ isInternal }) => !isInternal);
    const leads = new Map<number, number>();
    const keeps = new Map<number, number>();
    const count = (counts: Map<number, number>, broker: number): void =>
      void counts.set(broker, (counts.get(broker) ?? 0) + 1);
    for (const { leader, replicas } of topics.flatMap(({ partitions }) => partitions)) {
      count(leads, leader);
      for (const replica of replicas) count(keeps, replica);
    }
    show([
      {
        cluster: clusterId,
        software: features.some(({ feature }) => feature === "gofka.version") ? "Gofka" : "Kafka",
        topics: own.length,
        partitions: own.reduce((sum, { partitions }) => sum + partitions.length, 0),
        brokers: brokers.map(({ nodeId, host, port, rack, isFenced }) => ({
          broker: nodeId,
          address: bootstrapAddress({ host, port }),
          leads: leads.get(nodeId) ?? 0,
          replicas: keeps.get(nodeId) ?? 0,
          rack,
          fenced: isFenced || null,
        })),
      },
    ]);
  },
});
