// Clusters.

import Type from "typebox";
import { clusterRoute } from "../../route.ts";

export const clusterRoutes = [
  clusterRoute(
    {
      id: "getKafkaCluster",
      method: "GET",
      path: "",
      tag: "Clusters",
      summary: "Describe a cluster",
      response: Type.Object({ cluster_id: Type.String() }, { title: "KafkaCluster" }),
    },
    async ({ caller }) => ({ cluster_id: caller.clusterId }),
  ),
];
