// ---------------------------------------------------------------- reading

import { createHash } from "node:crypto";
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import type { FetchedRecord } from "../../../clients/node/src/fetched-records.ts";
import { AbortedTransactions, readFetched } from "../../../clients/node/src/fetched-records.ts";
import { batchesIn } from "../dump/batch-file.ts";
import { Complaint } from "../frame/exit-codes.ts";
import type { SegmentFile, TopicFile } from "./layout.ts";
import { LAYOUT_VERSION } from "./layout.ts";

export type FoundSegment = SegmentFile & { readonly path: string };
export type Archive = { readonly topic: TopicFile; readonly segments: readonly FoundSegment[] };

/** `folder` holds topic.json, or is a parent directory that contains exactly one topic. */
export function openArchive(folder: string): Archive {
  const own = folderOf(folder);
  const topic = readJson(join(own, "topic.json")) as TopicFile;
  const segments = readdirSync(own, { recursive: true, encoding: "utf8" })
    .filter((name) => /\d{20}-[\w-]+\.json$/.test(name))
    .map((name) => {
      const path = join(own, name.slice(0, -".json".length));
      return { ...(readJson(join(own, name)) as SegmentFile), path: `${path}.log` };
    })
    .sort((a, b) => a.partition - b.partition || a.startOffset - b.startOffset);
  return { topic, segments };
}

function folderOf(folder: string): string {
  let names: readonly string[];
  try {
    names = readdirSync(folder, { recursive: true, encoding: "utf8" });
  } catch (error) {
    throw new Complaint(`cannot read ${folder}: ${(error as Error).message}`);
  }
  const found = names.filter((name) => /(?:^|[\\/])topic\.json$/.test(name));
  const [only] = found;
  if (only !== undefined && found.length === 1)
    return join(folder, only.slice(0, -"topic.json".length));
  const what =
    only === undefined ? "has no exported topic" : `has ${found.length} topics: name one`;
  throw new Complaint(`${folder} ${what}`);
}

function readJson(path: string): unknown {
  try {
    const value = JSON.parse(readFileSync(path, "utf8")) as { version?: unknown };
    if (value.version === LAYOUT_VERSION) return value;
  } catch (error) {
    throw new Complaint(`cannot read ${path}: ${(error as Error).message}`);
  }
  throw new Complaint(`${path} was written by a newer gofka`);
}

/** Throws if the file's size or checksum doesn't match its metadata. */
export function checkSegment({ path, bytes, sha256 }: FoundSegment): void {
  const found = statSync(path, { throwIfNoEntry: false })?.size;
  if (found !== bytes) throw new Complaint(`${path} has ${found ?? "no"} bytes, not ${bytes}`);
  const hash = createHash("sha256");
  for (const { batch } of batchesIn(path)) hash.update(batch);
  if (hash.digest("hex") !== sha256)
    throw new Complaint(`${path} is damaged: its checksum differs`);
}

/** Skips transaction markers and aborted records. */
export function* recordsIn(segment: FoundSegment): Generator<readonly FetchedRecord[]> {
  const aborted = new AbortedTransactions(segment.abortedTransactions);
  let offset = segment.startOffset;
  for (const { batch } of batchesIn(segment.path)) {
    const { records, nextOffset, damaged } = readFetched(batch, offset, aborted);
    if (damaged) throw new Complaint(`${segment.path}: the batch at offset ${offset} is damaged`);
    offset = nextOffset;
    yield records;
  }
}
