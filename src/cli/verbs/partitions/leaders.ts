// `gofka partitions leaders`.

import { describeTopics } from "../../../../clients/node/src/admin/topics.ts";
import { verb } from "../../frame/verb.ts";
import { chooseNames } from "../choose.ts";

export const command = verb({
  description: "shows who leads each partition, and who would by preference",
  takes: "[TOPIC...]",
  names: "topics",
  options: {
    "--not-preferred": { description: "only those that another than the first replica leads" },
    "--broker": { description: "only those with a replica on this broker", value: "ID" },
  },
  gives: {
    topic: "its name",
    partition: "its number",
    leader: "the broker that leads; null: none does",
    preferred: "the first replica",
    replicas: "the brokers that keep it",
    inSync: "those of them that have all",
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
