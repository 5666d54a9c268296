// A group as its records in the offsets topic tell.

import type { StoredRecord } from "../coordinator/records.ts";
import { watchSession } from "./classic/sessions.ts";
import { restoreGroup } from "./classic/store.ts";
import { applyRecord } from "./consumer/apply.ts";
import { newConsumerGroup } from "./consumer/consumer-group.ts";
import { armDeadlines, nextDeadlineMs } from "./consumer/deadlines.ts";
import { groupContextOf } from "./consumer/group-context.ts";
import { readRecord } from "./records.ts";
import type { GroupState } from "./state.ts";

export function restore(g: GroupState, records: readonly StoredRecord[]): void {
  const { groupId } = g;
  for (const record of records) {
    const read = readRecord(record);
    if (!read.ok) {
      g.out.log("error", "skipped an unreadable group record in __consumer_offsets", {
        groupId,
        detail: read.detail,
      });
      continue;
    }
    switch (read.value.kind) {
      case "offset": {
        const { topic, partition, stored } = read.value;
        const { producerId } = record;
        if (producerId === undefined) g.offsets.put(topic, partition, stored);
        else g.offsets.transactions.put(producerId, { topic, partition, stored });
        break;
      }
      case "groupMetadata":
        g.isStored = true;
        restoreGroup(g, read.value.value);
        break;
      case "consumerGroup":
        applyRecord((g.consumer ??= newConsumerGroup(groupId)), read.value.record);
        break;
      case "unknown":
        g.out.log("warn", "skipped a group record of an unknown type in __consumer_offsets", {
          groupId,
          type: read.value.type,
        });
    }
  }
  if (g.consumer === undefined) return;
  armDeadlines(g.consumer, groupContextOf(g));
  watchSession(g, nextDeadlineMs(g.consumer));
}
