// Sends encoded records to a topic.

import type { ProduceBatchResponse } from "../../api/operations.ts";
import { request } from "../../kit/index.ts";

/** `entries` are results of `entryJson`. */
export async function sendEntries(
  topic: string,
  entries: readonly string[],
): Promise<ProduceBatchResponse> {
  const body = `{"entries":[${entries.join(",")}]}`;
  const response = await request("produceRecordsBatch", { topic_name: topic }, { body });
  return (await response.json()) as ProduceBatchResponse;
}
