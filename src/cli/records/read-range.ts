// Resolves where reading starts and ends (`beginning`, `end`, an offset, a time, or the last N
// records) to offsets for each partition.

import type { OffsetAt } from "../../../clients/node/src/admin/offsets.ts";
import { listOffsets } from "../../../clients/node/src/admin/offsets.ts";
import type { AdminRequests, TopicPartition } from "../../../clients/node/src/admin/requests.ts";
import { describeTopics } from "../../../clients/node/src/admin/topics.ts";
import type { Assignment } from "../../../clients/node/src/consumer.ts";
import { dateOf } from "../../../protocol/src/base/iso-date.ts";
import type { TimeUnit } from "../../../protocol/src/base/time-units.ts";
import { unitsMs } from "../../../protocol/src/base/time-units.ts";
import { CommandError, usageError } from "../frame/errors.ts";

type Position =
  | { readonly at: "earliest" | "latest" }
  | { readonly offset: number }
  | { readonly timeMs: number };

export const POSITION = "beginning|end|OFFSET|TIME";

const names: Readonly<Record<string, Position>> = {
  beginning: { at: "earliest" },
  earliest: { at: "earliest" },
  end: { at: "latest" },
  latest: { at: "latest" },
};

export function positionOf(option: string, text: string, nowMs: number): Position {
  const named = Object.hasOwn(names, text) ? names[text] : undefined;
  if (named !== undefined) return named;
  if (/^\d{1,16}$/.test(text)) return { offset: Number(text) };
  const [, count, unit] = /^(\d{1,9})([smhd])$/.exec(text) ?? [];
  if (count !== undefined) return { timeMs: nowMs - Number(count) * unitsMs[unit as TimeUnit] };
  const timeMs = dateOf(text);
  if (timeMs !== undefined) return { timeMs };
  throw usageError(
    `${option} must be beginning, end, an offset, a time such as 2027-01-31T12:00, or an age such as 15m (s, m, h, d); got "${text}"`,
  );
}

export type Reading = {
  readonly topics: readonly string[];
  /** Empty means all partitions. */
  readonly partitions: readonly number[];
  readonly from: Position | { readonly last: number };
  /**
   * Undefined means no end. A time reads to the end of the log, because timestamps can be out of
   * order.
   */
  readonly until: Position | undefined;
  readonly readCommitted: boolean;
};

export async function assignmentsFor(
  requests: AdminRequests,
  { topics, partitions, from, until, readCommitted }: Reading,
): Promise<Assignment[]> {
  const wanted = await partitionsOf(requests, topics, partitions);
  const find = async (at: OffsetAt): Promise<readonly number[]> => {
    const asked = wanted.map((place) => ({ ...place, at }));
    const found = await listOffsets(requests, asked, { readCommitted });
    return found.map(({ offset, error }) => {
      if (error !== null) throw error;
      return offset;
    });
  };
  const [starts, ends] = await Promise.all([find("earliest"), find("latest")]);
  /** A time after the last record resolves to the end of the log. */
  const resolve = async (position: Position): Promise<readonly number[]> => {
    if ("offset" in position) return wanted.map(() => position.offset);
    if ("at" in position) return position.at === "earliest" ? starts : ends;
    return (await find(position.timeMs)).map((offset, at) => (offset < 0 ? ends[at]! : offset));
  };
  const first =
    "last" in from ? ends.map((end) => Math.max(0, end - from.last)) : await resolve(from);
  const stop = until === undefined ? undefined : "timeMs" in until ? ends : await resolve(until);
  return wanted.map((place, at) => {
    // Clamp the start to the offsets that exist.
    const offset = Math.min(Math.max(first[at]!, starts[at]!), ends[at]!);
    const last = stop?.[at];
    return { ...place, offset, ...(last === undefined ? {} : { until: last }) };
  });
}

async function partitionsOf(
  requests: AdminRequests,
  topics: readonly string[],
  only: readonly number[],
): Promise<TopicPartition[]> {
  const described = await describeTopics(requests, [...new Set(topics)]);
  return described.flatMap(({ name, partitions, error }) => {
    if (error !== null) throw error;
    const there = partitions.map(({ partition }) => partition);
    const missing = only.find((partition) => !there.includes(partition));
    if (missing !== undefined) {
      throw new CommandError(
        `${name} has no partition ${missing}; valid partitions are 0 to ${there.length - 1}`,
      );
    }
    const chosen = only.length === 0 ? there : there.filter((each) => only.includes(each));
    return chosen.map((partition) => ({ topic: name, partition }));
  });
}
