// Which replicas of a starting broker still have every record they acknowledged? Each data
// directory records the broker epoch that last used it, and whether all writes of that run
// survived. A directory with an older epoch than the cluster knows was restored from a copy, and
// lacks later records (KIP-966).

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
  /** Broker epoch of the run that last used the directory. */
  readonly brokerEpoch: number;
  /** True if no write of that run was lost. */
  readonly hasAllWritten: boolean;
};

/** The state of a broker's data directories at startup. */
export type Start = {
  readonly cleanStart: boolean;
  readonly hasAllWritten: boolean;
  /** Undefined if the broker runs an older release. */
  readonly directories: readonly FoundDirectory[] | undefined;
};

/**
 * Returns a test for replicas that lost nothing. `before` is the broker's previous registration.
 */
export function wholeReplicas(
  before: BrokerRegistration | undefined,
  { cleanStart, hasAllWritten, directories }: Start,
): (partition: PartitionRegistration, brokerId: number) => boolean {
  // A disk that had failed may have come back without its last writes.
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
    // The replica's directory is unknown, so all of them must be complete.
    if (directory === ZERO_UUID) return whole.size === directories.length;
    return whole.has(directory) && wasInUse(partition);
  };
}

/**
 * Returns a test for replicas in a directory known to be an older copy, which may lack far more
 * than a power failure loses.
 */
export function olderReplicas(
  before: BrokerRegistration | undefined,
  { directories = [] }: Start,
): (partition: PartitionRegistration, brokerId: number) => boolean {
  const older = directories
    .filter((found) => {
      if (before === undefined || found.brokerEpoch === DOUBTFUL_EPOCH) return false;
      // The previous run left no mark in directories that it couldn't use.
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
