// ---------------------------------------------------------------- disks

import { describeFeatures } from "../../../../clients/node/src/admin/cluster-state.ts";
import type { LogDirectory } from "../../../../clients/node/src/admin/log-dirs.ts";
import { describeLogDirs } from "../../../../clients/node/src/admin/log-dirs.ts";
import type { AdminRequests } from "../../../../clients/node/src/admin/requests.ts";
import { GOFKA_VERSION } from "../../../metadata/features.ts";
import { reserveBytesOf } from "../../../storage/data-directory/disk-reserve.ts";

/** Default maximum size of a batch. */
const BATCH_BYTES = 1024 * 1024;

export async function diskProblems(
  requests: AdminRequests,
  brokers: readonly number[],
): Promise<readonly string[]> {
  const directories = await describeLogDirs(requests, { brokers, topics: [] });
  // Gofka cordons a blocked directory automatically. In Apache Kafka, cordoning is deliberate.
  const isGofka =
    directories.some(({ isCordoned }) => isCordoned) &&
    (await describeFeatures(requests)).some(({ feature }) => feature === GOFKA_VERSION);
  return directories.flatMap((directory) => problemOf(directory, isGofka) ?? []);
}

function problemOf(directory: LogDirectory, isGofka: boolean): string | undefined {
  const { nodeId, path, error, usableBytes, totalBytes, isCordoned } = directory;
  if (error !== null && path === "") {
    // Other errors, such as a missing permission, don't indicate a disk problem.
    const isStuck = error.code === "timeout" || error.code === "KAFKA_STORAGE_ERROR";
    return isStuck ? `broker ${nodeId} does not report its disks: one may hang` : undefined;
  }
  const name = `the data directory ${path} of broker ${nodeId}`;
  if (error !== null) return `${name} is offline; repair or replace its disk and restart the node`;
  if (usableBytes !== null && usableBytes < reserveBytesOf(totalBytes ?? 0) + BATCH_BYTES) {
    return `${name} is full; gofka log-dirs --broker ${nodeId} shows what takes the room`;
  }
  return isCordoned && isGofka
    ? `${name} takes no records: its disk hangs, or was full and has too little room yet`
    : undefined;
}
