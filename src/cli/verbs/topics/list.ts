// `gofka topics list`.

import { ZERO_UUID } from "../../../../protocol/src/base/uuid.ts";
import { verb } from "../../frame/verb.ts";
import { patternOf } from "../choose.ts";

export const command = verb({
  description: "shows the topics",
  takes: "[PATTERN...]",
  names: "topics",
  options: {
    "--internal": { description: "also those that the cluster keeps for itself" },
    "--unhealthy": { description: "only those that lack a leader or a replica" },
  },
  gives: {
    topic: "its name",
    partitions: "how many it has",
    replicas: "how many of each partition",
    lacking: {
      description: "partitions without a leader, or with a replica that is offline or out of sync",
      isRare: true,
    },
    internal: { description: "whether the cluster keeps it for itself", isWide: true },
    id: { description: "its id; null: the broker does not tell", isWide: true },
  },
  examples: ["topics list", "topics list 'orders-*' --format json"],
  async run({ args, show, requests }) {
    // Use the raw response: converting it is slow with tens of thousands of topics.
    const { topics } = await (await requests()).metadata(null);
    const isWanted = patternOf(args.words);
    const [showsInternal, onlyLacking] = [args.has("--internal"), args.has("--unhealthy")];
    const rows = [];
    for (const { name, partitions, isInternal, topicId } of topics) {
      if (name === null || (isInternal && !showsInternal) || !isWanted(name)) continue;
      let lacking = 0;
      for (const { leaderId, isrNodes, replicaNodes, offlineReplicas } of partitions) {
        const isShort = isrNodes.length < replicaNodes.length || offlineReplicas.length > 0;
        if (leaderId < 0 || isShort) lacking++;
      }
      if (lacking === 0 && onlyLacking) continue;
      rows.push({
        topic: name,
        partitions: partitions.length,
        replicas: partitions[0]?.replicaNodes.length ?? 0,
        ...{ lacking, internal: isInternal },
        id: topicId === ZERO_UUID ? null : topicId,
      });
    }
    rows.sort((a, b) => (a.topic < b.topic ? -1 : 1));
    show(rows);
  },
});
