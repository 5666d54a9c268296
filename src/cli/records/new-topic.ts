// Creates a topic modeled on another and fills it with records, for `topics copy` and `topics
// import`.

import type { AdminRequests } from "../../../clients/node/src/admin/requests.ts";
import { createTopics } from "../../../clients/node/src/admin/topics.ts";
import type { Call } from "../frame/call.ts";
import { counted } from "../frame/counted.ts";
import { Complaint, ExitCode } from "../frame/exit-codes.ts";
import type { Options } from "../frame/verb.ts";
import { Interruption } from "./interruption.ts";
import type { RecordToSend } from "./json-record.ts";
import { Retention, RETENTION_KEY, retentionOf } from "./retention.ts";
import { RecordSender } from "./sender.ts";

export type MovedRecords = readonly (Pick<RecordToSend, "key" | "value" | "headers"> & {
  readonly partition: number;
  readonly timestamp: number;
})[];

/** Partition count and settings of the source topic. */
export type Model = {
  readonly partitions: number;
  readonly configs: Readonly<Record<string, string>>;
};

export const newTopicOptions = {
  "--replicas": { what: "on how many brokers each partition is kept", value: "N" },
  "--config": {
    what: "a setting of the new topic, instead of the old one's",
    value: "KEY=VALUE",
    isMany: true,
  },
} as const satisfies Options;

export const newTopicFields = {
  topic: "the new one's name",
  partitions: "how many it has",
  records: "how many were written",
};

export const aboutRetention =
  "If records are older than the new topic's retention, that is raised, so that they stay.";

/** Returns the row that the command shows. */
export async function fillNewTopic(
  { given, progress, say }: Pick<Call, "given" | "progress" | "say">,
  requests: AdminRequests,
  topic: string,
  { partitions, configs: old }: Model,
  parts: () => AsyncIterable<MovedRecords> | Iterable<MovedRecords>,
): Promise<{ topic: string; partitions: number; records: number }> {
  const replicationFactor = given.number("--replicas", { min: 1 });
  const chosen = Object.fromEntries(given.pairs("--config"));
  const configs = { ...old, ...chosen };
  const [created] = await createTopics(requests, [
    { topic, partitions, replicationFactor, configs },
  ]);
  if (created?.error) throw created.error;
  const retentionMs = await retentionOf(requests, topic);
  const retention = new Retention(requests, topic, retentionMs, RETENTION_KEY in chosen);
  const sender = new RecordSender(requests.cluster, { compression: "lz4" });
  let written = 0;
  let failure: string | undefined;
  const interruption = new Interruption();
  try {
    for await (const records of parts()) {
      await retention.makeRoomFor(records);
      for (const { timestamp: timestampMs, partition, key, value, headers } of records) {
        sender.send(topic, { key, value, headers, partition, timestampMs }, (error) => {
          if (error === undefined) written += 1;
          else failure ??= error.message;
        });
      }
      progress(counted(written, "record"));
      await sender.hasRoom();
      if (interruption.exitCode > 0) failure ??= "it was interrupted";
      if (failure !== undefined) break;
    }
  } finally {
    await sender.settled();
    interruption.stop();
  }
  if (failure !== undefined) {
    throw new Complaint(
      `${topic} is not complete, it has ${counted(written, "record")}: ${failure}; ` +
        `gofka topics delete ${topic}, and begin again`,
      interruption.exitCode || ExitCode.FAILED,
    );
  }
  if (retention.report !== undefined) say(retention.report);
  return { topic, partitions, records: written };
}
