// The meter's public messages. Each worker with partitions has one meter, which collects statistics
// from the other actors for metrics and history. It only does work on request.
//
// Tables are sent row by row as the bytes of a Float64Array. rows.ts provides named access.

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
  /** Distinct topic names. */
  readonly topics: readonly string[];
  /** One row per replica on the worker. See `partitionCell`. */
  readonly cells: Uint8Array;
};

export type GroupsReading = {
  readonly groups: readonly ListedGroup[];
  readonly topics: readonly string[];
  /** One row per committed offset. See `groupCell`. */
  readonly cells: Uint8Array;
};

/** Log cleaner statistics. All are 0 before the first run. */
export type CleanerReading = {
  /** Time since the last scan for dirty logs. */
  readonly idleMs: number;
  /** Ratio of the dirtiest log in that scan, from 0 to 1. */
  readonly dirtyRatioMax: number;
  /** Duration of the longest pass in that run. */
  readonly passMsMax: number;
  /** Fraction of its input that the latest pass kept. */
  readonly keptRatio: number;
};

export type WorkerReading = {
  readonly partitions: PartitionsReading;
  /** Request counters. Null if the front door doesn't answer, such as during shutdown. */
  readonly counters: FrontDoorProtocol["readCounters"]["reply"] | null;
  readonly door: FrontDoorCounters | null;
  /** Histogram of sync times in microseconds (base/histogram.ts). */
  readonly syncs: Uint8Array;
  /** Number of files waiting for a sync. */
  readonly syncsWaiting: number;
  /** In-sync set changes for partitions that are led here. */
  readonly isrShrinks: number;
  readonly isrExpands: number;
  /** Proposed in-sync set changes that were rejected. */
  readonly isrRefusals: number;
  /** Histogram of transaction verification times in microseconds. */
  readonly joinTimes: Uint8Array;
  /** Number of verifications that were rejected or got no answer. */
  readonly joinsFailed: number;
  readonly cleaner: CleanerReading;
  /** Histograms of metadata updates on this worker: duration in microseconds, and record count. */
  readonly metadataTimes: Uint8Array;
  readonly metadataSizes: Uint8Array;
  /** Only worker 0 reports these. */
  readonly directories: readonly LogDirectoryDescription[];
};

export type MeterProtocol = {
  read: Call<Record<string, never>, WorkerReading>;
  readPartitions: Call<Record<string, never>, PartitionsReading>;
  /** Reads the groups that are coordinated on this worker. */
  readGroups: Call<{ readonly only?: GroupChoice }, GroupsReading>;
};

/** These groups, and at most `othersMax` more. */
export type GroupChoice = { readonly groupIds: readonly string[]; readonly othersMax: number };
