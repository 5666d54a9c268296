// `gofka log-dirs`.

import { describeLogDirs } from "../../../clients/node/src/admin/log-dirs.ts";
import type { AdminRequests } from "../../../clients/node/src/admin/requests.ts";
import { describeTopics } from "../../../clients/node/src/admin/topics.ts";
import { comparePartitions } from "../../../clients/node/src/group/topic-partition.ts";
import { errorField, showChanges } from "../frame/call.ts";
import { CommandError } from "../frame/errors.ts";
import { verb } from "../frame/verb.ts";
import { brokersOf, chooseNames } from "./choose.ts";

export const command = verb({
  description: "shows what lies in the directories of brokers, and how much room is left",
  takes: "[TOPIC...]",
  names: "topics",
  options: { "--broker": { description: "only of these", value: "ID,..." } },
  gives: {
    broker: "its id",
    path: "the directory",
    bytes: { description: "what lies there, in bytes; null: not told", unit: "bytes" },
    free: { description: "how much room is left; null: not told", unit: "bytes" },
    total: { description: "of the volume; null: not told", unit: "bytes" },
    replicas: {
      description: "the largest first",
      of: {
        topic: "its name",
        partition: "its number",
        bytes: { description: "how large it is", unit: "bytes" },
        behind: {
          description: "records that are still to come, while it is moved here",
          isRare: true,
        },
      },
    },
    ...errorField,
  },
  async run(call) {
    const { args } = call;
    const named = args.text("--broker");
    const brokers = named === undefined ? null : brokersOf("--broker", named);
    const requests = await call.requests();
    const topics = args.words.length === 0 ? null : await topicsIn(requests, args.words);
    const directories = await describeLogDirs(requests, { brokers, topics });
    const missing = brokers?.find((id) => !directories.some(({ nodeId }) => nodeId === id));
    if (missing !== undefined) {
      throw new CommandError(
        `there is no broker ${missing}; gofka cluster info shows which there are`,
      );
    }
    return showChanges(
      call,
      directories.map(({ nodeId, path, totalBytes, usableBytes, replicas, error }) => ({
        ...{ broker: nodeId, path, free: usableBytes, total: totalBytes, error },
        bytes: error === null ? replicas.reduce((sum, { bytes }) => sum + bytes, 0) : null,
        replicas: replicas
          .toSorted((a, b) => b.bytes - a.bytes || comparePartitions(a, b))
          .map(({ topic, partition, bytes, offsetLag, isFuture }) => ({
            ...{ topic, partition, bytes, behind: isFuture ? offsetLag : null },
          })),
      })),
    );
  },
});

/** Validates names, because a misspelled topic would otherwise just show no replicas. */
async function topicsIn(
  requests: AdminRequests,
  words: readonly string[],
): Promise<readonly string[]> {
  const topics = await describeTopics(requests, null);
  return chooseNames(
    "topic",
    words,
    topics.map(({ name }) => name),
  );
}
