// `gofka topics delete`.

import { deleteTopics, describeTopics } from "../../../../clients/node/src/admin/topics.ts";
import { errorField, showChanges } from "../../frame/call.ts";
import { chooseNames, patternOf } from "../choose.ts";
import { verb } from "../../frame/verb.ts";
import { counted, namesInLine } from "../../../reports/text.ts";

export const command = verb({
  description: "delete topics and all their records",
  takes: "TOPIC...",
  names: "topics",
  options: { "--if-exists": { description: "skip topics that don't exist" } },
  gives: { topic: "topic name", ...errorField },
  changes: true,
  confirms: true,
  examples: ["topics delete orders", "topics delete 'test-*' --yes"],
  async run(call) {
    const { args, confirm, progress } = call;
    const requests = await call.requests();
    const topics = await describeTopics(requests, null);
    const names = topics.map(({ name }) => name);
    const words = args.has("--if-exists")
      ? args.words.filter((word) => names.some(patternOf([word])))
      : args.words;
    if (words.length === 0) return showChanges(call, []);
    const chosen = new Set(chooseNames("topic", words, names));
    // Patterns never match internal topics. They must be named exactly.
    const toDelete = topics
      .filter(({ name, isInternal }) => chosen.has(name) && (!isInternal || words.includes(name)))
      .sort((a, b) => (a.name < b.name ? -1 : 1));
    const partitions = toDelete.reduce((sum, topic) => sum + topic.partitions.length, 0);
    await confirm(
      `This deletes ${counted(toDelete.length, "topic")} with ${counted(partitions, "partition")} ` +
        `and all their records: ${namesInLine(toDelete.map(({ name }) => name))}`,
    );
    const deleted = await deleteTopics(
      requests,
      toDelete.map(({ name }) => name),
      { onProgress: (count) => progress(`${count} of ${toDelete.length} topics`) },
    );
    // Brokers return results in any order.
    return showChanges(
      call,
      deleted.toSorted((a, b) => (a.topic < b.topic ? -1 : 1)),
    );
  },
});
