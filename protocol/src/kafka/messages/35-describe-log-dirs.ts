// DescribeLogDirs (key 35): lists a broker's log directories and their replicas.
//
// v2 flexible; v3 a top-level error; v4 volume size and free space; v5 cordoned directories
// (KIP-1066).

import type { Infer } from "../schema.ts";
import { arrayOf, boolean, int16, int32, int64, message, string } from "../schema.ts";

export const DescribeLogDirsRequest = message(
  { name: "DescribeLogDirsRequest", apiKey: 35, versions: [1, 5], flexibleFrom: 2 },
  {
    /** null: all. */
    topics: arrayOf({
      topic: string,
      partitions: arrayOf(int32),
    }).nullable(),
  },
);
export type DescribeLogDirsRequest = Infer<typeof DescribeLogDirsRequest>;

export const DescribeLogDirsResponse = message(
  { name: "DescribeLogDirsResponse", apiKey: 35, versions: [1, 5], flexibleFrom: 2 },
  {
    throttleTimeMs: int32,
    errorCode: int16.from(3).ignorable(),
    results: arrayOf({
      errorCode: int16,
      logDir: string,
      topics: arrayOf({
        name: string,
        partitions: arrayOf({
          partitionIndex: int32,
          partitionSize: int64,
          /** Number of offsets by which a replica that is being moved lags the current one. */
          offsetLag: int64,
          /** The replica is being moved here and not in use yet. */
          isFutureKey: boolean,
        }),
      }),
      /** Size of the volume, or -1 if unknown. */
      totalBytes: int64.from(4).orElse(-1).ignorable(),
      usableBytes: int64.from(4).orElse(-1).ignorable(),
      isCordoned: boolean.from(5).orElse(false).ignorable(),
    }),
  },
);
export type DescribeLogDirsResponse = Infer<typeof DescribeLogDirsResponse>;
