// Records that create or delete topics or partitions. Leader changes don't count.

import type { MetadataRecord } from "../../../protocol/src/kafka/records/metadata-record.ts";

const kinds: ReadonlySet<MetadataRecord["kind"]> = new Set([
  "TopicRecord",
  "PartitionRecord",
  "RemoveTopicRecord",
]);

export function changeTopics(records: readonly MetadataRecord[]): boolean {
  return records.some(({ kind }) => kinds.has(kind));
}
