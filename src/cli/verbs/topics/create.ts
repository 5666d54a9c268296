// `gofka topics create`.

import { createTopics } from "../../../../clients/node/src/admin/topics.ts";
import { errorField, showChanges } from "../../frame/changes.ts";
import { notUnderstood } from "../../frame/exit-codes.ts";
import { verb } from "../../frame/verb.ts";
import { brokersOf } from "../choose.ts";

const PARTITIONS_MAX = 100_000;
const REPLICAS_MAX = 32_767;

export const command = verb({
  what: "makes topics",
  takes: "TOPIC...",
  options: {
    "--partitions": {
      what: "how many each is to have (default: as the brokers are set)",
      value: "N",
    },
    "--replicas": {
      what: "on how many brokers each partition is kept (default: as the brokers are set)",
      value: "N",
    },
    "--assignment": {
      what: "the brokers of each partition, with commas between partitions: 1:2,2:3,3:1",
      value: "BROKERS",
    },
    "--config": { what: "a setting of the topics", value: "KEY=VALUE", isMany: true },
    "--if-not-exists": { what: "leaves alone those that are there already" },
    "--dry-run": { what: "checks all and makes nothing" },
  },
  gives: {
    topic: "its name",
    partitions: "how many it has; null: not told",
    replicas: "how many of each partition; null: not told",
    id: { what: "its id; null: not told", isWide: true },
    ...errorField,
  },
  changes: true,
  examples: [
    "topics create orders --partitions 6",
    "topics create state --config cleanup.policy=compact --config retention.ms=-1",
  ],
  async run(call) {
    const { given, say, progress } = call;
    const assignment = given
      .text("--assignment")
      ?.split(",")
      .map((brokers) => {
        return brokersOf("--assignment", brokers.replaceAll(":", ","));
      });
    const partitions = given.number("--partitions", { min: 1, max: PARTITIONS_MAX });
    const replicationFactor = given.number("--replicas", { min: 1, max: REPLICAS_MAX });
    if (assignment !== undefined && (partitions ?? replicationFactor) !== undefined) {
      throw notUnderstood("--assignment says all: leave out --partitions and --replicas");
    }
    const configs = Object.fromEntries(given.pairs("--config"));
    const plans = [...new Set(given.words)].map((topic) => ({
      ...{ topic, partitions, replicationFactor, assignment, configs },
    }));
    const isDry = given.has("--dry-run");
    const created = await createTopics(await call.requests(), plans, {
      validateOnly: isDry,
      told: (count) => progress(`${count} of ${plans.length} topics`),
    });
    const known = (count: number): number | null => (count < 0 ? null : count);
    const isThere = given.has("--if-not-exists");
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
    if (isDry) say("nothing has been made: this was --dry-run");
    return code;
  },
});
