// `gofka topics add-partitions`.

import { createPartitions, describeTopics } from "../../../../clients/node/src/admin/topics.ts";
import { errorField, showChanges } from "../../frame/call.ts";
import { usageError } from "../../frame/errors.ts";
import { verb } from "../../frame/verb.ts";
import { chooseNames } from "../choose.ts";

const PARTITIONS_MAX = 100_000;

export const command = verb({
  description: "gives topics more partitions",
  takes: "TOPIC...",
  names: "topics",
  options: {
    "--to": { description: "how many there are to be", value: "N" },
    "--by": { description: "how many are to come", value: "N" },
    "--dry-run": { description: "checks all and changes nothing" },
  },
  gives: {
    topic: "its name",
    before: "how many partitions it had",
    partitions: "how many it has now",
    ...errorField,
  },
  changes: true,
  details: `Records with a key go to other partitions afterwards, so the order of those with the same key ends there.
Partitions cannot be taken away again.`,
  examples: ["topics add-partitions orders --to 12"],
  async run(call) {
    const { args, say } = call;
    const to = args.number("--to", { min: 1, max: PARTITIONS_MAX });
    const by = args.number("--by", { min: 1, max: PARTITIONS_MAX });
    if ((to === undefined) === (by === undefined)) {
      throw usageError(`${args.called} needs either --to N or --by N`);
    }
    const requests = await call.requests();
    const topics = await describeTopics(requests, null);
    const names = new Set(
      chooseNames(
        "topic",
        args.words,
        topics.map(({ name }) => name),
      ),
    );
    const plans = topics
      .filter(({ name }) => names.has(name))
      .map(({ name: topic, partitions }) => {
        const before = partitions.length;
        return { topic, before, count: to ?? before + (by ?? 0) };
      });
    const validateOnly = args.has("--dry-run");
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
