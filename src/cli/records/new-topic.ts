// Creates a topic modeled on another and fills it with records, for `topics copy` and `topics
// import`.

import { describeConfigs } from "../../../clients/node/src/admin/configs.ts";
import type { AdminRequests } from "../../../clients/node/src/admin/requests.ts";
import type { DescribedTopic } from "../../../clients/node/src/admin/topics.ts";
import { createTopics, describeTopics } from "../../../clients/node/src/admin/topics.ts";
import type { Call } from "../frame/call.ts";
import { CommandError, ExitCode } from "../frame/errors.ts";
import { counted } from "../../reports/text.ts";
import type { Options } from "../frame/verb.ts";
import { Interruption } from "../signals.ts";
import type { RecordToSend } from "./json-record.ts";
import { Retention, RETENTION_KEY, retentionOf } from "./retention.ts";
import { RecordSender } from "./sender.ts";

export type MovedRecords = readonly (Pick<RecordToSend, "key" | "value" | "headers"> & {
  readonly partition: number;
  readonly timestamp: number;
})[];

/** Partition count and settings of the source topic. */
type Model = {
  readonly partitions: number;
  readonly configs: Readonly<Record<string, string>>;
};

export const newTopicOptions = {
  "--replicas": { description: "replication factor of the new topic", value: "N" },
  "--config": {
    description: "override a setting of the new topic",
    value: "KEY=VALUE",
    isMany: true,
  },
} as const satisfies Options;

export const newTopicFields = {
  topic: "name of the new topic",
  partitions: "number of partitions",
  records: "number of records written",
};

export const aboutRetention =
  "If records are older than the new topic's retention, the retention is raised to keep them.";

/** Returns the row that the command shows. */
export async function fillNewTopic(
  { args, progress, say }: Pick<Call, "args" | "progress" | "say">,
  requests: AdminRequests,
  topic: string,
  { partitions, configs: old }: Model,
  parts: () => AsyncIterable<MovedRecords> | Iterable<MovedRecords>,
): Promise<{ topic: string; partitions: number; records: number }> {
  const replicationFactor = args.number("--replicas", { min: 1 });
  const chosen = Object.fromEntries(args.pairs("--config"));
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
      if (interruption.exitCode > 0) failure ??= "interrupted";
      if (failure !== undefined) break;
    }
  } finally {
    await sender.settled();
    interruption.stop();
  }
  if (failure !== undefined) {
    throw new CommandError(
      `${topic} is incomplete after ${counted(written, "record")}: ${failure}; run 'gofka topics delete ${topic}' and try again`,
      interruption.exitCode || ExitCode.FAILED,
    );
  }
  if (retention.report !== undefined) say(retention.report);
  return { topic, partitions, records: written };
}

type KnownTopic = DescribedTopic & { readonly configs: Readonly<Record<string, string>> };

/** Describes a source topic, including the settings that were set on it. */
export async function knownTopic(requests: AdminRequests, name: string): Promise<KnownTopic> {
  const [[found], [described]] = await Promise.all([
    describeTopics(requests, [name]),
    describeConfigs(requests, [{ type: "topic", name }]),
  ]);
  const error = found?.error ?? described?.error ?? null;
  if (found === undefined || error !== null)
    throw error ?? new CommandError(`topic "${name}" not found`);
  const configs = (described?.configs ?? []).flatMap((config) =>
    config.source === "topic" && config.value !== null ? [[config.name, config.value]] : [],
  );
  return { ...found, configs: Object.fromEntries(configs) as KnownTopic["configs"] };
}
