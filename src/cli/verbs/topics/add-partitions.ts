// `gofka topics add-partitions`.

import { createPartitions, describeTopics } from "../../../../clients/node/src/admin/topics.ts";
import { errorField, showChanges } from "../../frame/changes.ts";
import { notUnderstood } from "../../frame/exit-codes.ts";
import { verb } from "../../frame/verb.ts";
import { chooseNames } from "../choose.ts";

const PARTITIONS_MAX = 100_000;

export const command = verb({
  what: "gives topics more partitions",
  takes: "TOPIC...",
  names: "topics",
  options: {
    "--to": { what: "how many there are to be", value: "N" },
    "--by": { what: "how many are to come", value: "N" },
    "--dry-run": { what: "checks all and changes nothing" },
  },
  gives: {
    topic: "its name",
    before: "how many partitions it had",
    partitions: "how many it has now",
    ...errorField,
  },
  changes: true,
  more: `Records with a key go to other partitions afterwards, so the order of those with the same key ends there.
Partitions cannot be taken away again.`,
  examples: ["topics add-partitions orders --to 12"],
  async run(call) {
    const { given, say } = call;
    const to = given.number("--to", { min: 1, max: PARTITIONS_MAX });
    const by = given.number("--by", { min: 1, max: PARTITIONS_MAX });
    if ((to === undefined) === (by === undefined)) {
      throw notUnderstood(`${given.called} needs either --to N or --by N`);
    }
    const requests = await call.requests();
    const topics = await describeTopics(requests, null);
    const names = new Set(
      chooseNames(
        "topic",
        given.words,
        topics.map(({ name }) => name),
      ),
    );
    const plans = topics
      .filter(({ name }) => names.has(name))
      .map(({ name: topic, partitions }) => {
        const before = partitions.length;
        return { topic, before, count: to ?? before + (by ?? 0) };
      });
    const validateOnly = given.has("--dry-run");
    const changed = await createPartitions(requests, plans, { validateOnly });
    const errors = new Map(changed.map(({ topic, error }) => [topic, error]));
    if (validateOnly) say("nothing has been changed: this was --dry-run");
    return showChanges(
      call,
      plans.map(({ topic, before, count }) => {
        const error = errors.get(topic) ?? null;
        return { topic, before, partitions: error === null ? count : before, error };
      }),
    );
  },
});
