// Reports replicas that can't be written until the node restarts: their disk has failed, or a part of it. The
// controller lets other replicas lead and takes these out of the in-sync set. A partition without other replicas
// stays as it is.
//
// A directory that has failed as a whole is reported once for all its replicas (controller/directory-health.ts).
// Each of them is reported here only if the metadata still counts it afterwards.

import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { Routine } from "../../runtime/routine.ts";
import { ask, sleep } from "../../runtime/routine.ts";
import { controllerRef } from "../controller/messages.ts";
import { registrationOf } from "./registrations.ts";
import type { BrokerState, OwnPartition } from "./state.ts";

const ANSWER_TIMEOUT_MS = 30_000;
const ASK_AGAIN_MS = 500;
/** A disk may take thousands of replicas along, and the controller's mailbox is bounded. */
const REPORTS_AT_ONCE = 16;

export class FailedReplicas {
  readonly #b: BrokerState;
  /** Keys of partitions still to be reported. */
  readonly #waiting = new Set<string>();
  #reporting = 0;

  constructor(b: BrokerState) {
    this.#b = b;
  }

  report(key: string): void {
    this.#waiting.add(key);
    if (this.#reporting === REPORTS_AT_ONCE) return;
    this.#reporting += 1;
    this.#b.out.run(this.#reportWaiting());
  }

  *#reportWaiting(): Routine<void> {
    for (const key of this.#waiting) {
      this.#waiting.delete(key);
      const own = this.#b.partitions.get(key);
      if (own !== undefined) yield* reportFailed(this.#b, own);
    }
    this.#reporting -= 1;
  }
}

/**
 * Gives up the eligibility of replicas whose folder is missing, before an empty log takes its place. The marks of a clean stop
 * speak for a whole directory, and the controller would elect that log.
 */
export function* disownMissingLogs(
  b: BrokerState,
  opening: readonly OwnPartition[],
): Routine<void> {
  const { nodeId } = b.settings;
  for (const own of opening) {
    if (own.home?.names.has(own.directory) !== false) continue;
    const isEligible = registrationOf(b, own)?.eligibleLeaderReplicas?.includes(nodeId) === true;
    if (isEligible) yield* reportUntilNoted(b, own);
  }
}

function* reportFailed(b: BrokerState, own: OwnPartition): Routine<void> {
  if (isReportedByDirectory(own) && countsInMetadata(b, own)) yield* sleep(ASK_AGAIN_MS);
  yield* reportUntilNoted(b, own);
}

function* reportUntilNoted(b: BrokerState, own: OwnPartition): Routine<void> {
  while (!b.draining && countsInMetadata(b, own)) {
    const { nodeId: brokerId } = b.settings;
    const broker = b.image?.brokers().get(brokerId);
    if (broker === undefined) return;
    const { topicId, index } = own;
    const args = { brokerId, brokerEpoch: broker.brokerEpoch, topicId, index };
    const asked = yield* ask(controllerRef(), "failReplica", args, ANSWER_TIMEOUT_MS);
    if (asked.ok && asked.value.errorCode === ErrorCode.NONE) return;
    yield* sleep(ASK_AGAIN_MS);
  }
}

function isReportedByDirectory({ home, assignedTo }: OwnPartition): boolean {
  return home === undefined || (home.failure !== undefined && home.directoryId === assignedTo);
}

/** Whether the replica leads, is in sync or may be elected, and there are others to take its place. */
function countsInMetadata(b: BrokerState, own: OwnPartition): boolean {
  const partition = own.leaving ? undefined : registrationOf(b, own);
  if (partition === undefined || partition.replicas.length < 2) return false;
  const { leader, isr, eligibleLeaderReplicas } = partition;
  return [leader, ...isr, ...(eligibleLeaderReplicas ?? [])].includes(b.settings.nodeId);
}
