// `gofka topics create`.

import { createTopics } from "../../../../clients/node/src/admin/topics.ts";
import { errorField, showChanges } from "../../frame/call.ts";
import { usageError } from "../../frame/errors.ts";
import { verb } from "../../frame/verb.ts";
import { brokersOf } from "../choose.ts";

const PARTITIONS_MAX = 100_000;
const REPLICAS_MAX = 32_767;

export const command = verb({
  description: "create topics",
  takes: "TOPIC...",
  options: {
    "--partitions": {
      description: "number of partitions (default: the broker's num.partitions)",
      value: "N",
    },
    "--replicas": {
      description: "replication factor (default: the broker's default.replication.factor)",
      value: "N",
    },
    "--assignment": {
      description: "brokers for each partition, such as 1:2,2:3,3:1",
      value: "BROKERS",
    },
    "--config": { description: "topic setting", value: "KEY=VALUE", isMany: true },
    "--if-not-exists": { description: "skip topics that already exist" },
    "--dry-run": { description: "validate without making changes" },
  },
  gives: {
    topic: "topic name",
    partitions: "number of partitions; null if unknown",
    replicas: "replication factor; null if unknown",
    id: { description: "topic ID; null if unknown", isWide: true },
    ...errorField,
  },
  changes: true,
  examples: [
    "topics create orders --partitions 6",
    "topics create state --config cleanup.policy=compact --config retention.ms=-1",
  ],
  async run(call) {
    const { args, say, progress } = call;
    const assignment = args
      .text("--assignment")
      ?.split(",")
      .map((brokers) => {
        return brokersOf("--assignment", brokers.replaceAll(":", ","));
      });
    const partitions = args.number("--partitions", { min: 1, max: PARTITIONS_MAX });
    const replicationFactor = args.number("--replicas", { min: 1, max: REPLICAS_MAX });
    if (assignment !== undefined && (partitions ?? replicationFactor) !== undefined) {
      throw usageError("--assignment can't be used with --partitions or --replicas");
    }
    const configs = Object.fromEntries(args.pairs("--config"));
    const plans = [...new Set(args.words)].map((topic) => ({
      ...{ topic, partitions, replicationFactor, assignment, configs },
    }));
    const isDry = args.has("--dry-run");
    const created = await createTopics(await call.requests(), plans, {
      validateOnly: isDry,
      onProgress: (count) => progress(`${count} of ${plans.length} topics`),
    });
    const known = (count: number): number | null => (count < 0 ? null : count);
    const isThere = args.has("--if-not-exists");
    const code = showChanges(
      call,
      created.map(({ topic, topicId, partitions: count, replicationFactor: factor, error }) => ({
        topic,
        partitions: known(count),
        replicas: known(factor),
        id: isDry ? null : topicId,
        error: isThere && error?.code === "TOPIC_ALREADY_EXISTS" ? null : error,
      })),
    );
    if (isDry) say("dry run: nothing was changed");
    return code;
  },
});
