// Measures the cost of a hop: the connection is on one worker and the partition on another.
//
// The benchmark can't control placement. The kernel picks a connection's worker, and the topic id
// determines a partition's. But with two workers, partitions 0 and 1 are always on different ones.
// Over a single connection, all batches of one partition hop and none of the other's do. The
// threads' CPU times show which is which.

import { orLess } from "../goals.ts";
import { load } from "../load.ts";
import type { ProcessRow, Rows } from "../row.ts";
import { createTopic } from "../row.ts";

type Way = {
  readonly cpuSeconds: number;
  readonly bytes: number;
  /** Each thread's share of the CPU time, busiest first. */
  readonly threads: readonly number[];
  readonly p50Ms: number;
  readonly p99Ms: number;
};

export type Crossing = { readonly none: Way; readonly all: Way };

/** Minimum difference in the second thread's share for the result to be unambiguous. */
const DIFFERENCE_MIN = 0.05;

/** Identifies the partition whose batches hop: it keeps two worker threads busy instead of one. */
export function crossing([one, other]: readonly Way[]): Crossing {
  if (one === undefined || other === undefined) throw new Error("a hop needs two partitions");
  const second = (way: Way): number => way.threads[1] ?? 0;
  const [none, all] = second(one) < second(other) ? [one, other] : [other, one];
  if (second(all) - second(none) < DIFFERENCE_MIN) {
    throw new Error(
      "can't determine which partition hops: both keep the same number of threads busy",
    );
  }
  return { none, all };
}

const GIBIBYTE = 2 ** 30;

const hop: ProcessRow = {
  kind: "process",
  alone: "gofka",
  name: "a hop between workers: CPU per GiB, all batches crossing to none",
  unit: "x",
  better: "less",
  method:
    "franz-go over one connection, 50,000 records/s of 1 KiB, linger 1 ms, acks all; p50: one in flight",
  goals: [orLess(1.25), orLess(0.1, "p50 + ms")],
  measure: async (side, _directory, settings) => {
    const broker = await side.start({ port: 0, workers: 2 });
    try {
      const topic = "hop";
      await createTopic(side, broker, topic, 2);
      const { seconds, clientCores } = settings;
      const rate = { rate: 50_000, recordBytes: 1_024, linger: "1ms", records: 2_000 };
      const times = { duration: `${2 * seconds}s`, warmup: "2s" };
      const options = { topic, partitions: 2, brokerPid: broker.pid, ...rate, ...times };
      const { ways } = await load<{ ways: readonly Way[] }>(
        "hop",
        broker.bootstrap,
        options,
        clientCores,
      );
      const { none, all } = crossing(ways);
      const cpu = (way: Way): number => way.cpuSeconds / (way.bytes / GIBIBYTE);
      const notes = { "s/GiB none": cpu(none), "s/GiB all": cpu(all), "p50 none ms": none.p50Ms };
      return {
        value: cpu(all) / cpu(none),
        notes: { "p50 + ms": all.p50Ms - none.p50Ms, ...notes, "p99 + ms": all.p99Ms - none.p99Ms },
      };
    } finally {
      await broker.stop();
    }
  },
};

export const hopRows: Rows = { hop };
