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
  description: "show disk usage of the brokers' data directories",
  takes: "[TOPIC...]",
  names: "topics",
  options: { "--broker": { description: "only these brokers", value: "ID,..." } },
  gives: {
    broker: "broker ID",
    path: "directory path",
    bytes: { description: "total size of its replicas; null if unknown", unit: "bytes" },
    free: { description: "free space on the volume; null if unknown", unit: "bytes" },
    total: { description: "size of the volume; null if unknown", unit: "bytes" },
    replicas: {
      description: "replicas in the directory, largest first",
      of: {
        topic: "topic name",
        partition: "partition number",
        bytes: { description: "size in bytes", unit: "bytes" },
        behind: {
          description: "records left to copy while the replica is being moved here",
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
        `broker ${missing} not found; run 'gofka cluster info' to see all brokers`,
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
