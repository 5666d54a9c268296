// An in-memory log for a group's records, and builders for its contents.

import { idAfterType, Replay } from "../../../src/actors/coordinator/replay.ts";
import type { StoredRecord } from "../../../src/actors/coordinator/records.ts";
import type { CommitArgs } from "../../../src/actors/group/messages.ts";
import {
  buildBatch,
  nextOffsetOf,
  stampBaseOffset,
} from "../../../protocol/src/kafka/record-batch.ts";

export class GroupLog {
  readonly #replay = new Replay(idAfterType);
  endOffset = 0;

  append(batch: Uint8Array): void {
    stampBaseOffset(batch, 0, this.endOffset);
    this.#replay.add(batch, this.endOffset);
    this.endOffset = nextOffsetOf(batch);
  }

  /** Returns the records of the only group in the log. */
  stored(): readonly StoredRecord[] {
    const [records] = [...this.#replay.byId()].map(([, each]) => each);
    return records ?? [];
  }
}

/** Builds a transaction marker for the producer. */
export function endMarker(producerId: number, isCommit: boolean): Uint8Array {
  const key = Uint8Array.of(0, 0, 0, isCommit ? 1 : 0);
  const record = { key, value: new Uint8Array(6), timestampMs: 0 };
  const options = { producerId, producerEpoch: 0, transactional: true, control: true };
  return buildBatch([record], options);
}

/** Converts `{ "t-0": 5 }` to the topics of a commit request. */
export function toCommit(
  offsets: Readonly<Record<string, number>>,
  { metadata, topicId }: { readonly metadata: string; readonly topicId: string },
): CommitArgs["topics"] {
  return Object.entries(offsets).map(([key, offset]) => {
    const [name, partition] = key.split("-");
    const partitionIndex = Number(partition);
    const committed = { partitionIndex, offset: BigInt(offset), leaderEpoch: 1, metadata };
    return { name: name!, topicId, partitions: [committed] };
  });
}
