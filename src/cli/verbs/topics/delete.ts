// `gofka topics delete`.

import { deleteTopics, describeTopics } from "../../../../clients/node/src/admin/topics.ts";
import { errorField, showChanges } from "../../frame/changes.ts";
import { patternOf } from "../../frame/pattern.ts";
import { verb } from "../../frame/verb.ts";
import { counted } from "../../frame/counted.ts";
import { chooseNames, namesInLine } from "../choose.ts";

export const command = verb({
  what: "deletes topics with all their records",
  takes: "TOPIC...",
  names: "topics",
  options: { "--if-exists": { what: "passes over names that do not exist" } },
  gives: { topic: "its name", ...errorField },
  changes: true,
  asksFirst: true,
  examples: ["topics delete orders", "topics delete 'test-*' --yes"],
  async run(call) {
    const { given, confirm, progress } = call;
    const requests = await call.requests();
    const topics = await describeTopics(requests, null);
    const names = topics.map(({ name }) => name);
    const words = given.has("--if-exists")
      ? given.words.filter((word) => names.some(patternOf([word])))
      : given.words;
    if (words.length === 0) return showChanges(call, []);
    const chosen = new Set(chooseNames("topic", words, names));
    // Patterns never match internal topics. They must be named exactly.
    const doomed = topics
      .filter(({ name, isInternal }) => chosen.has(name) && (!isInternal || words.includes(name)))
      .sort((a, b) => (a.name < b.name ? -1 : 1));
    const partitions = doomed.reduce((sum, topic) => sum + topic.partitions.length, 0);
    await confirm(
      `This deletes ${counted(doomed.length, "topic")} with ${counted(partitions, "partition")} ` +
        `and all their records: ${namesInLine(doomed.map(({ name }) => name))}`,
    );
    const deleted = await deleteTopics(
      requests,
      doomed.map(({ name }) => name),
      { told: (count) => progress(`${count} of ${doomed.length} topics`) },
    );
    // Brokers return results in any order.
    return showChanges(
      call,
      deleted.toSorted((a, b) => (a.topic < b.topic ? -1 : 1)),
    );
  },
});
