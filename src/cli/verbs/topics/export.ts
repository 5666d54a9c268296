// `gofka topics export`.

import { mkdirSync, readdirSync } from "node:fs";
import { join } from "node:path";
import type { AdminRequests } from "../../../../clients/node/src/admin/requests.ts";
import { ClientError } from "../../../../clients/node/src/client-error.ts";
import type { Assignment } from "../../../../clients/node/src/consumer.ts";
import { checkFetched } from "../../../../clients/node/src/fetched-records.ts";
import type { Fetched } from "../../../../clients/node/src/fetcher.ts";
import { Fetcher } from "../../../../clients/node/src/fetcher.ts";
import { describeError, ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { TopicFile } from "../../records/archive.ts";
import { LAYOUT_VERSION, SegmentWriter, writeWhole } from "../../records/archive.ts";
import { CommandError } from "../../frame/errors.ts";
import { verb } from "../../frame/verb.ts";
import { assignmentsFor } from "../../records/read-range.ts";
import { knownTopic } from "../../records/new-topic.ts";

export const command = verb({
  description: "export a topic's record batches to files",
  takes: "TOPIC FOLDER",
  names: "topics",
  gives: {
    partition: "partition number",
    begin: "first exported offset",
    end: "offset after the last exported record",
    segments: "number of segment files",
  },
  details: `Each topic gets its own subdirectory, which must be empty. Every segment file has a metadata file
that is written last. Records of open transactions are not exported. For readable output, use
gofka consume TOPIC --until end --format json instead.`,
  examples: ["topics export orders ./backup"],
  async run({ args, requests: connect, show, progress }) {
    const [name = "", folder = ""] = args.words;
    const requests = await connect();
    const topic = await describe(requests, name);
    const own = join(folder, topic.clusterId, `${name}-${topic.topicId}`);
    makeEmpty(own);
    const places = await assignmentsFor(requests, {
      topics: [name],
      partitions: [],
      from: { at: "earliest" },
      until: { at: "latest" },
      readCommitted: true,
    });
    const writers = places.map(({ partition }) => {
      return new SegmentWriter(join(own, String(partition)), partition);
    });
    await copyBatches(requests, places, writers, progress);
    writeWhole(join(own, "topic.json"), topic);
    show(
      places.map(({ partition, offset: begin, until: end = begin }, at) => ({
        ...{ partition, begin, end, segments: writers[at]!.segments },
      })),
    );
  },
});

/** Requires an empty directory: files of an earlier export would be imported as extra records. */
function makeEmpty(own: string): void {
  let names: readonly string[];
  try {
    mkdirSync(own, { recursive: true });
    names = readdirSync(own);
  } catch (error) {
    throw new CommandError(`cannot write to ${own}: ${(error as Error).message}`);
  }
  if (names.length === 0) return;
  const found = names.includes("topic.json")
    ? "already contains an export"
    : "already contains an incomplete export";
  throw new CommandError(`${own} ${found} of this topic; remove it, or use another directory`);
}

async function describe(requests: AdminRequests, name: string): Promise<TopicFile> {
  const [{ topicId, partitions, configs }, { clusterId }] = await Promise.all([
    knownTopic(requests, name),
    requests.metadata([]),
  ]);
  return {
    version: LAYOUT_VERSION,
    topic: name,
    topicId: topicId ?? "no-id",
    clusterId: clusterId ?? "no-id",
    partitions: partitions.length,
    configs,
  };
}

/**
 * Streams batches to disk. A partition is fetched again only after its last batches are written.
 */
async function copyBatches(
  { cluster }: AdminRequests,
  places: readonly Assignment[],
  writers: readonly SegmentWriter[],
  progress: (what: string) => void,
): Promise<void> {
  const open = places.filter(({ offset, until = 0 }) => offset < until);
  let left = open.length;
  if (left === 0) return;
  await new Promise<void>((resolve, reject) => {
    const take = ({ topic, index, fetchOffset, errorCode, records, aborted }: Fetched) => {
      const at = places.findIndex(({ partition }) => partition === index);
      const { until = 0 } = places[at]!;
      const { name, retriable } = describeError(errorCode);
      if (errorCode !== ErrorCode.NONE) {
        if (retriable) return fetchOffset;
        throw new ClientError("refused", name, `${topic}-${index} at ${fetchOffset}`);
      }
      const checked = checkFetched(records, fetchOffset);
      if (checked.damaged && checked.nextOffset < until) {
        throw new ClientError(
          "refused",
          "CORRUPT_MESSAGE",
          `${topic}-${index} at ${checked.nextOffset}`,
        );
      }
      const nextOffset = writers[at]!.write(records, fetchOffset, until, aborted);
      progress(`partition ${index}: offset ${nextOffset} of ${until}`);
      if (nextOffset < until) return nextOffset;
      writers[at]!.finish();
      left -= 1;
      if (left === 0) resolve();
      return undefined;
    };
    const fetcher = new Fetcher(cluster, { readCommitted: true }, (fetched) => {
      try {
        return take(fetched);
      } catch (error) {
        // A full disk, for example.
        reject(error instanceof ClientError ? error : new CommandError((error as Error).message));
        return undefined;
      }
    });
    for (const { topic, partition, offset } of open) fetcher.assign(topic, partition, offset);
  });
}
