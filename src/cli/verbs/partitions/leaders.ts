// `gofka partitions leaders`.

import { describeTopics } from "../../../../clients/node/src/admin/topics.ts";
import { verb } from "../../frame/verb.ts";
import { chooseNames } from "../choose.ts";

export const command = verb({
  description: "show the current and preferred leader of each partition",
  takes: "[TOPIC...]",
  names: "topics",
  options: {
    "--not-preferred": { description: "only partitions not led by their preferred replica" },
    "--broker": { description: "only partitions with a replica on this broker", value: "ID" },
  },
  gives: {
    topic: "topic name",
    partition: "partition number",
    leader: "ID of the leader; null if none",
    preferred: "preferred leader (the first replica)",
    replicas: "brokers with a replica",
    inSync: "in-sync replicas",
  },
  async run({ args, show, requests }) {
    const broker = args.number("--broker");
    const topics = await describeTopics(await requests(), null);
    const names = new Set(
      chooseNames(
        "topic",
        args.words,
        topics.map(({ name }) => name),
      ),
    );
    const rows = topics
      .filter(({ name }) => names.has(name))
      .flatMap(({ name, partitions }) =>
        partitions.map(({ partition, leader, replicas, isr }) => ({
          ...{ topic: name, partition, leader: leader < 0 ? null : leader },
          ...{ preferred: replicas[0] ?? null, replicas, inSync: isr },
        })),
      )
      .filter(({ leader, preferred }) => !args.has("--not-preferred") || leader !== preferred)
      .filter(({ replicas }) => broker === undefined || replicas.includes(broker));
    show(rows.sort((a, b) => (a.topic === b.topic ? 0 : a.topic < b.topic ? -1 : 1)));
  },
});
