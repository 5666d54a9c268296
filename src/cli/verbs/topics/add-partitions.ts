// `gofka topics add-partitions`.

import { createPartitions, describeTopics } from "../../../../clients/node/src/admin/topics.ts";
import { errorField, showChanges } from "../../frame/call.ts";
import { usageError } from "../../frame/errors.ts";
import { verb } from "../../frame/verb.ts";
import { chooseNames } from "../choose.ts";

const PARTITIONS_MAX = 100_000;

export const command = verb({
  description: "add partitions to topics",
  takes: "TOPIC...",
  names: "topics",
  options: {
    "--to": { description: "new total number of partitions", value: "N" },
    "--by": { description: "number of partitions to add", value: "N" },
    "--dry-run": { description: "validate without making changes" },
  },
  gives: {
    topic: "topic name",
    before: "previous number of partitions",
    partitions: "new number of partitions",
    ...errorField,
  },
  changes: true,
  details: `Adding partitions changes which partition a key maps to, so per-key ordering isn't preserved across
the change. Partitions can't be removed.`,
  examples: ["topics add-partitions orders --to 12"],
  async run(call) {
    const { args, say } = call;
    const to = args.number("--to", { min: 1, max: PARTITIONS_MAX });
    const by = args.number("--by", { min: 1, max: PARTITIONS_MAX });
    if ((to === undefined) === (by === undefined)) {
      throw usageError(`${args.called} requires either --to N or --by N`);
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
    if (validateOnly) say("dry run: nothing was changed");
    return showChanges(
      call,
      plans.map(({ topic, before, count }) => {
        const error = errors.get(topic) ?? null;
        return { topic, before, partitions: error === null ? count : before, error };
      }),
    );
  },
});
