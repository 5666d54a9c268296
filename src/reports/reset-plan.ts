// Computes the offsets that a reset would commit, for `gofka groups reset` and the REST API.

import type { KafkaAdmin, OffsetAt, TopicPartition } from "../../clients/node/src/index.ts";
import { keyOf } from "./reassignments.ts";

export type ResetTarget =
  | { readonly at: "earliest" | "latest" | number }
  | { readonly offset: number }
  | { readonly shift: number };

export type Bounds = { readonly begin: number; readonly end: number };

export type PlannedOffset = TopicPartition &
  Bounds & {
    /** Null if nothing is committed. */
    readonly before: number | null;
    readonly offset: number;
    /** Reason why `offset` is the start or the end of the log instead of the target. */
    readonly adjusted: "before_start" | "after_end" | "no_later_record" | null;
  };

/** The message says what happened. The command line adds its own advice. */
export class PlanError extends Error {
  readonly reason: "no leader" | "nothing to shift";

  constructor(reason: PlanError["reason"], message: string) {
    super(message);
    this.reason = reason;
  }
}

type OffsetLookup = Pick<KafkaAdmin, "listOffsets">;
type Committed = {
  readonly groupId: string;
  readonly offsets: readonly (TopicPartition & { readonly offset: number })[];
};

/** Like Kafka's tool, clamps each offset to the partition's range. */
export async function planReset(
  admin: OffsetLookup,
  target: ResetTarget,
  partitions: readonly TopicPartition[],
  { groupId, offsets }: Committed = { groupId: "", offsets: [] },
): Promise<PlannedOffset[]> {
  const committed = new Map(offsets.map((each) => [keyOf(each), each.offset]));
  const at = "at" in target ? target.at : undefined;
  // The time comes first, so that no offset that it finds lies beyond the bounds.
  const found = typeof at === "number" ? await offsetsAt(admin, partitions, at) : [];
  const bounds = await boundsOf(admin, partitions);
  return partitions.map(({ topic, partition }, i) => {
    const before = committed.get(keyOf({ topic, partition })) ?? null;
    const { begin, end } = bounds[i]!;
    const planned = { topic, partition, before, begin, end };
    if (found[i] === -1)
      return { ...planned, offset: end, adjusted: end > begin ? "no_later_record" : null };
    const wanted = (): number => {
      if ("offset" in target) return target.offset;
      if ("at" in target) return found[i] ?? (at === "earliest" ? begin : end);
      if (before !== null) return before + target.shift;
      if (target.shift === 0) return end;
      const message = `${groupId} has no committed offset to shift for ${topic}-${partition}`;
      throw new PlanError("nothing to shift", message);
    };
    return { ...planned, ...clamped(wanted(), planned) };
  });
}

export function clamped(
  offset: number,
  { begin, end }: Bounds,
): Pick<PlannedOffset, "offset" | "adjusted"> {
  if (offset < begin) return { offset: begin, adjusted: "before_start" };
  return offset > end ? { offset: end, adjusted: "after_end" } : { offset, adjusted: null };
}

export async function boundsOf(
  admin: OffsetLookup,
  partitions: readonly TopicPartition[],
): Promise<Bounds[]> {
  const [begins, ends] = await Promise.all([
    offsetsAt(admin, partitions, "earliest"),
    offsetsAt(admin, partitions, "latest"),
  ]);
  return begins.map((begin, i) => ({ begin, end: ends[i]! }));
}

async function offsetsAt(
  admin: OffsetLookup,
  partitions: readonly TopicPartition[],
  at: OffsetAt,
): Promise<number[]> {
  const wanted = partitions.map(({ topic, partition }) => ({ topic, partition, at }));
  return (await admin.listOffsets(wanted)).map(({ topic, partition, offset, error }) => {
    if (error?.code === "LEADER_NOT_AVAILABLE") {
      throw new PlanError("no leader", `${topic}-${partition} has no leader or doesn't exist`);
    }
    if (error !== null) throw error;
    return offset;
  });
}
