import type { Assignment } from "../../../clients/node/src/consumer.ts";
import type { OffsetAt } from "../../../clients/node/src/admin/offsets.ts";
import { listOffsets } from "../../../clients/node/src/admin/offsets.ts";
import type { AdminRequests, TopicPartition } from "../../../clients/node/src/admin/requests.ts";
import { describeTopics } from "../../../clients/node/src/admin/topics.ts";
import { Complaint } from "../frame/exit-codes.ts";
import type { Moment } from "./moments.ts";

export type Reading = {
  readonly topics: readonly string[];
  /** Empty means all partitions. */
  readonly partitions: readonly number[];
  readonly from: Moment | { readonly last: number };
  /**
   * Undefined means no end. A time reads to the end of the log, because timestamps can be out of
   * order.
   */
  readonly until: Moment | undefined;
  readonly readCommitted: boolean;
};

export async function placesToRead(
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
  const resolve = async (moment: Moment): Promise<readonly number[]> => {
    if ("offset" in moment) return wanted.map(() => moment.offset);
    if ("at" in moment) return moment.at === "earliest" ? starts : ends;
    return (await find(moment.timeMs)).map((offset, at) => (offset < 0 ? ends[at]! : offset));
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
      throw new Complaint(`${name} has no partition ${missing}, only 0 to ${there.length - 1}`);
    }
    const chosen = only.length === 0 ? there : there.filter((each) => only.includes(each));
    return chosen.map((partition) => ({ topic: name, partition }));
  });
}
