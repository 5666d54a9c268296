// `gofka log-dirs`.

import { describeLogDirs } from "../../../clients/node/src/admin/log-dirs.ts";
import type { AdminRequests } from "../../../clients/node/src/admin/requests.ts";
import { describeTopics } from "../../../clients/node/src/admin/topics.ts";
import { comparePartitions } from "../../../clients/node/src/group/topic-partition.ts";
import { errorField, showChanges } from "../frame/changes.ts";
import { Complaint } from "../frame/exit-codes.ts";
import { verb } from "../frame/verb.ts";
import { brokersOf, chooseNames } from "./choose.ts";

export const command = verb({
  what: "shows what lies in the directories of brokers, and how much room is left",
  takes: "[TOPIC...]",
  names: "topics",
  options: { "--broker": { what: "only of these", value: "ID,..." } },
  gives: {
    broker: "its id",
    path: "the directory",
    bytes: { what: "what lies there, in bytes; null: not told", unit: "bytes" },
    free: { what: "how much room is left; null: not told", unit: "bytes" },
    total: { what: "of the volume; null: not told", unit: "bytes" },
    replicas: {
      what: "the largest first",
      of: {
        topic: "its name",
        partition: "its number",
        bytes: { what: "how large it is", unit: "bytes" },
        behind: { what: "records that are still to come, while it is moved here", isRare: true },
      },
    },
    ...errorField,
  },
  async run(call) {
    const { given } = call;
    const named = given.text("--broker");
    const brokers = named === undefined ? null : brokersOf("--broker", named);
    const requests = await call.requests();
    const topics = given.words.length === 0 ? null : await topicsIn(requests, given.words);
    const directories = await describeLogDirs(requests, { brokers, topics });
    const missing = brokers?.find((id) => !directories.some(({ nodeId }) => nodeId === id));
    if (missing !== undefined) {
      throw new Complaint(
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
