// `gofka partitions moves`.

import { listPartitionReassignments } from "../../../../clients/node/src/admin/partitions.ts";
import { verb } from "../../frame/verb.ts";

export const command = verb({
  description: "shows which replicas are on their way to other brokers",
  gives: {
    topic: "its name",
    partition: "its number",
    replicas: "the brokers that keep it or will",
    adding: "those that are still to come",
    removing: "those that will go then",
  },
  async run({ show, requests }) {
    const moves = await listPartitionReassignments(await requests());
    show(
      moves.map(({ topic, partition, replicas, addingReplicas, removingReplicas }) => ({
        ...{ topic, partition, replicas },
        ...{ adding: addingReplicas, removing: removingReplicas },
      })),
    );
  },
});
