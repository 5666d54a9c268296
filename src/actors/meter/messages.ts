// What a meter hears: the public face of actors/meter. One on each worker that has partitions: it reads off what
// the others on its worker know, for metrics and histories. Nobody pays for it but while somebody asks.
//
// Numbers of many things come as bytes of a Float64Array, row by row; rows.ts gives them names.

import type { ActorRef, Call } from "../../runtime/actor.ts";
import { refTo } from "../../runtime/actor.ts";
import type { LogDirectoryDescription } from "../broker/messages.ts";
import type { FrontDoorCounters, FrontDoorProtocol } from "../front-door/messages.ts";
import type { ListedGroup } from "../group/messages.ts";

export { GROUP_CELLS, groupCell, numbersOf, PARTITION_CELLS, partitionCell } from "./cells.ts";

export const meterKind = "meter";

export function meterRef(workerIndex: number): ActorRef<MeterProtocol> {
  return refTo(meterKind, String(workerIndex));
}

export type PartitionsReading = {
  /** Each once. */
  readonly topics: readonly string[];
  /** `partitionCell`: a row for each replica that lives on the worker. */
  readonly cells: Uint8Array;
};

export type GroupsReading = {
  readonly groups: readonly ListedGroup[];
  readonly topics: readonly string[];
  /** `groupCell`: a row for each partition that a group has committed. */
  readonly cells: Uint8Array;
};

/** How a worker cleans its logs; all 0 before the first time. */
export type CleanerReading = {
  /** Since it was last looked for dirty logs. */
  readonly idleMs: number;
  /** Of the dirtiest log that was found then, 0 to 1. */
  readonly dirtyRatioMax: number;
  /** The longest pass of that time. */
  readonly passMsMax: number;
  /** How much the latest pass has left of what it read. */
  readonly keptRatio: number;
};

export type WorkerReading = {
  readonly partitions: PartitionsReading;
  /** What clients have asked; null: nobody answers, as while the node stops. */
  readonly counters: FrontDoorProtocol["readCounters"]["reply"] | null;
  readonly door: FrontDoorCounters | null;
  /** Microseconds that syncs took: a histogram (base/histogram.ts). */
  readonly syncs: Uint8Array;
  /** Files that wait for a sync. */
  readonly syncsWaiting: number;
  /** Changes of in-sync sets of partitions that are led here. */
  readonly isrShrinks: number;
  readonly isrExpands: number;
  /** Proposals of leaders that have not come into force. */
  readonly isrRefusals: number;
  /** Microseconds until coordinators had said whether partitions are part of a transaction: a histogram. */
  readonly joinTimes: Uint8Array;
  /** How often they said no, or nothing. */
  readonly joinsFailed: number;
  readonly cleaner: CleanerReading;
  /** Microseconds that changes of the metadata took here, and how many records they had: histograms. */
  readonly metadataTimes: Uint8Array;
  readonly metadataSizes: Uint8Array;
  /** Told by worker 0 for all. */
  readonly directories: readonly LogDirectoryDescription[];
};

export type MeterProtocol = {
  read: Call<Record<string, never>, WorkerReading>;
  readPartitions: Call<Record<string, never>, PartitionsReading>;
  /** Of the groups that are coordinated on this worker. */
  readGroups: Call<Record<string, never>, GroupsReading>;
};
