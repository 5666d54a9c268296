// Which replicas of a broker that starts still have every record that they had acknowledged. Each data directory tells
// which run of the broker left it, and whether that run's writes are all there. The cluster knows the latest run: a
// directory of an earlier one was restored from a copy, and lacks what came later (KIP-966).

import { ZERO_UUID } from "../../../protocol/src/base/uuid.ts";
import { writesEpochs } from "../../metadata/features.ts";
import type { BrokerRegistration, PartitionRegistration } from "../../metadata/image.ts";
import {
  COPIED_EPOCH,
  DOUBTFUL_EPOCH,
  UNTOLD_EPOCH,
} from "../../storage/data-directory/shutdown-marks.ts";
import { hasDisk } from "./partition-planner.ts";

export type FoundDirectory = {
  readonly directoryId: string;
  /** Epoch of the run that left it. */
  readonly brokerEpoch: number;
  /** Nothing that this run had written is lost. */
  readonly hasAllWritten: boolean;
};

/** How a broker has found its data directories. */
export type Start = {
  readonly cleanStart: boolean;
  readonly hasAllWritten: boolean;
  /** Undefined: a broker of an earlier release doesn't tell. */
  readonly directories: readonly FoundDirectory[] | undefined;
};

/** `before`: the broker's latest registration. */
export function wholeReplicas(
  before: BrokerRegistration | undefined,
  { cleanStart, hasAllWritten, directories }: Start,
): (partition: PartitionRegistration, brokerId: number) => boolean {
  // A disk that had failed may have come back without what was written last.
  const wasInUse = (partition: PartitionRegistration): boolean =>
    before !== undefined && hasDisk(partition, before);
  if (directories === undefined) {
    return (partition) => cleanStart || (hasAllWritten && wasInUse(partition));
  }
  const whole = new Set(
    directories.filter((each) => isWhole(before, each)).map(({ directoryId }) => directoryId),
  );
  return (partition, brokerId) => {
    const directory = partition.directories[partition.replicas.indexOf(brokerId)] ?? ZERO_UUID;
    // No one knows where it lies.
    if (directory === ZERO_UUID) return whole.size === directories.length;
    return whole.has(directory) && wasInUse(partition);
  };
}

/** Replicas in a directory that is known to be an older copy. It may lack much more than a power cut takes. */
export function olderReplicas(
  before: BrokerRegistration | undefined,
  { directories = [] }: Start,
): (partition: PartitionRegistration, brokerId: number) => boolean {
  const older = directories
    .filter((found) => {
      if (before === undefined || found.brokerEpoch === DOUBTFUL_EPOCH) return false;
      // The latest run left no mark in a directory that it couldn't use.
      const isMarked =
        found.brokerEpoch === COPIED_EPOCH || before.logDirs.includes(found.directoryId);
      return isMarked && !isOfRun(before, found);
    })
    .map(({ directoryId }) => directoryId);
  return (partition, brokerId) =>
    older.includes(partition.directories[partition.replicas.indexOf(brokerId)]!);
}

function isWhole(before: BrokerRegistration | undefined, found: FoundDirectory): boolean {
  return found.hasAllWritten && before !== undefined && isOfRun(before, found);
}

function isOfRun(run: BrokerRegistration, { brokerEpoch }: FoundDirectory): boolean {
  return brokerEpoch === UNTOLD_EPOCH ? !writesEpochs(run) : brokerEpoch === run.brokerEpoch;
}
