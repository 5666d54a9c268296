// Finds the data directory of each partition, and keeps the metadata truthful about it (KIP-858).
//
// The controller assigns a directory to each new replica. A replica that an administrator has moved is opened where it is.
// A replica whose directory is gone is copied again from its leader. An only replica stays offline instead, because an empty
// log in its place would pass for the real one (ADR 0013).

import { ZERO_UUID } from "../../../protocol/src/base/uuid.ts";
import type { Routine } from "../../runtime/routine.ts";
import { ask, attempt, sleep } from "../../runtime/routine.ts";
import { readTopicId } from "../../storage/data-directory/partition-directory.ts";
import { controllerRef } from "../controller/messages.ts";
import { retireDirectory } from "./log-directory.ts";
import { registrationOf } from "./registrations.ts";
import type { BrokerState, LogDirectory, OwnPartition } from "./state.ts";

const ANSWER_TIMEOUT_MS = 30_000;
const ASK_AGAIN_MS = 200;
const REPLICAS_PER_REPORT = 1_000;

export function* findHomes(b: BrokerState, partitions: readonly OwnPartition[]): Routine<void> {
  const loads = new Map(b.directories.map((directory) => [directory, directory.names.size]));
  let copied = 0;
  for (const own of partitions) {
    const assigned = b.directories.find(({ directoryId }) => directoryId === own.assignedTo);
    own.home = (yield* existingHome(b, own, assigned)) ?? assigned;
    if (own.home !== undefined) continue;
    const isAssigned = own.assignedTo !== ZERO_UUID;
    if (isAssigned && !mayCopyAgain(b, own)) continue;
    own.home = emptiest(loads);
    copied += Number(isAssigned);
  }
  if (copied === 0) return;
  const event =
    "a data directory is missing or was replaced: copying its replicas from their leaders";
  b.out.log("warn", event, { replicas: copied });
}

/** Why a partition is not opened; null when it may be. */
export function offlineReason({ home, assignedTo, directory }: OwnPartition): string | null {
  if (home?.failure !== undefined) return `the data directory ${home.path} is offline`;
  if (home !== undefined) return null;
  return (
    `its data directory (directory.id ${assignedTo}) is unreadable, not mounted or not in log.dirs; ` +
    `if that disk is lost, create an empty folder "${directory}" in a data directory and restart the node`
  );
}

/**
 * The directory that holds the partition. Two hold it when a disk returns after its replicas were copied again: the assigned
 * one is current, and the other copy is set aside.
 */
function* existingHome(
  b: BrokerState,
  { directory, topicId }: OwnPartition,
  assigned: LogDirectory | undefined,
): Routine<LogDirectory | undefined> {
  let home = assigned?.names.has(directory) === true ? assigned : undefined;
  for (const other of b.directories) {
    if (other === assigned || !other.names.has(directory)) continue;
    // The folder may belong to a deleted topic of the same name.
    const foundId = yield* readTopicId(`${other.path}/${directory}`);
    if (home === undefined) {
      if (foundId === topicId || (foundId === undefined && assigned === undefined)) home = other;
    } else if (foundId === topicId) {
      yield* attempt(
        retireDirectory(b, other.path, directory, `${home.path} has the current copy`),
      );
    }
  }
  return home;
}

/** Not while a directory is unreadable: the replica is probably there. */
function mayCopyAgain(b: BrokerState, own: OwnPartition): boolean {
  const hasCopies = (registrationOf(b, own)?.replicas.length ?? 1) > 1;
  return hasCopies && !own.role.leads && b.directories.every((each) => each.failure === undefined);
}

function emptiest(loads: Map<LogDirectory, number>): LogDirectory | undefined {
  const [least] = [...loads]
    .filter(([{ failure }]) => failure === undefined)
    .sort(([, one], [, other]) => one - other);
  if (least !== undefined) loads.set(least[0], least[1] + 1);
  return least?.[0];
}

/**
 * Reports replicas whose directory differs from the metadata, until it agrees. The controller goes by the
 * metadata when it decides which replicas a failed, full or replaced disk has taken along.
 */
export class MovedReplicas {
  readonly #b: BrokerState;
  readonly #moved = new Set<OwnPartition>();
  #isReporting = false;

  constructor(b: BrokerState) {
    this.#b = b;
  }

  look(partitions: Iterable<OwnPartition>): void {
    for (const own of partitions) if (this.#isMoved(own)) this.#moved.add(own);
    if (this.#isReporting || this.#moved.size === 0) return;
    this.#isReporting = true;
    this.#b.out.run(this.#report());
  }

  #isMoved(own: OwnPartition): boolean {
    const { home, assignedTo, leaving } = own;
    if (leaving || home === undefined || home.failure !== undefined) return false;
    return assignedTo !== ZERO_UUID && assignedTo !== home.directoryId;
  }

  *#report(): Routine<void> {
    const b = this.#b;
    while (!b.draining && this.#moved.size > 0) {
      const { nodeId: brokerId } = b.settings;
      const { brokerEpoch = -1 } = b.image?.brokers().get(brokerId) ?? {};
      const replicas = [...this.#moved]
        .filter((own) => (registrationOf(b, own)?.leader ?? -1) >= 0)
        .slice(0, REPLICAS_PER_REPORT)
        .map(({ topicId, index, home }) => ({ topicId, index, directoryId: home!.directoryId }));
      if (replicas.length > 0) {
        const args = { brokerId, brokerEpoch, replicas };
        yield* ask(controllerRef(), "assignDirectories", args, ANSWER_TIMEOUT_MS);
      }
      yield* sleep(ASK_AGAIN_MS);
      for (const own of this.#moved) if (!this.#isMoved(own)) this.#moved.delete(own);
    }
    this.#isReporting = false;
  }
}
