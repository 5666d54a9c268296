// `gofka cluster info`.

import { bootstrapAddress } from "../../../../protocol/src/base/bootstrap-address.ts";
import {
  describeCluster,
  describeFeatures,
} from "../../../../clients/node/src/admin/cluster-state.ts";
import { describeTopics } from "../../../../clients/node/src/admin/topics.ts";
import { loadByNode } from "../../../reports/node-load.ts";
import { verb } from "../../frame/verb.ts";

export const command = verb({
  description: "show a cluster's brokers and size",
  gives: {
    cluster: "cluster ID",
    software: "Gofka or Kafka, inferred from the cluster's features",
    topics: "number of topics, excluding internal ones",
    partitions: "number of partitions in those topics",
    brokers: {
      description: "registered brokers",
      of: {
        broker: "broker ID",
        address: "advertised address",
        leads: "number of partitions that it leads",
        replicas: "number of replicas that it hosts",
        rack: { description: "rack ID", isRare: true },
        fenced: { description: "whether the broker is fenced", isRare: true },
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
    const loads = loadByNode(topics);
    show([
      {
        cluster: clusterId,
        software: features.some(({ feature }) => feature === "gofka.version") ? "Gofka" : "Kafka",
        topics: own.length,
        partitions: own.reduce((sum, { partitions }) => sum + partitions.length, 0),
        brokers: brokers.map(({ nodeId, host, port, rack, isFenced }) => ({
          broker: nodeId,
          address: bootstrapAddress({ host, port }),
          leads: loads.get(nodeId)?.leaders ?? 0,
          replicas: loads.get(nodeId)?.replicas ?? 0,
          rack,
          fenced: isFenced || null,
        })),
      },
    ]);
  },
});
