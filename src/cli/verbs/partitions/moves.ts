// `gofka partitions moves`.

import { listPartitionReassignments } from "../../../../clients/node/src/admin/partitions.ts";
import { verb } from "../../frame/verb.ts";

export const command = verb({
  description: "list reassignments in progress",
  gives: {
    topic: "topic name",
    partition: "partition number",
    replicas: "current and target replicas",
    adding: "replicas being added",
    removing: "replicas being removed",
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
