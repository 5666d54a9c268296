// `gofka topics list`.

import { ZERO_UUID } from "../../../../protocol/src/base/uuid.ts";
import { verb } from "../../frame/verb.ts";
import { patternOf } from "../choose.ts";

export const command = verb({
  description: "list topics",
  takes: "[PATTERN...]",
  names: "topics",
  options: {
    "--internal": { description: "include internal topics" },
    "--unhealthy": { description: "only topics with leaderless or under-replicated partitions" },
  },
  gives: {
    topic: "topic name",
    partitions: "number of partitions",
    replicas: "replication factor",
    lacking: {
      description:
        "number of partitions without a leader, or with an offline or out-of-sync replica",
      isRare: true,
    },
    internal: { description: "whether it is an internal topic", isWide: true },
    id: { description: "topic ID; null if unknown", isWide: true },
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
