// Reports to the controller when the metadata is wrong about a replica on this worker: it has
// failed, its log is missing, or it's in a different data directory.

import { ZERO_UUID } from "../../../protocol/src/base/uuid.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { Routine } from "../../runtime/routine.ts";
import { ask, sleep } from "../../runtime/routine.ts";
import { controllerRef } from "../controller/messages.ts";
import type { BrokerContext } from "./context.ts";
import type { LocalPartition, Partitions } from "./partitions.ts";
import { lacksLog, registrationOf } from "./partitions.ts";

const REPLY_TIMEOUT_MS = 30_000;
const FAILED_RETRY_MS = 500;
/** A disk can fail thousands of replicas at once, and the controller's mailbox is bounded. */
const FAILED_REPORTS_AT_ONCE = 16;
const MOVED_RETRY_MS = 200;
const MOVED_PER_REPORT = 1_000;

export class ReplicaReports {
  readonly #context: BrokerContext;
  readonly #partitions: Partitions;
  /** Keys of failed partitions that haven't been reported yet. */
  readonly #failed = new Set<string>();
  #failedReporters = 0;
  readonly #moved = new Set<LocalPartition>();
  #isReportingMoved = false;

  constructor(context: BrokerContext, partitions: Partitions) {
    this.#context = context;
    this.#partitions = partitions;
  }

  // ------------------------------------------------------------ failed replicas

  /**
   * Has the controller move leadership away and shrink the in-sync set. An only replica isn't
   * reported.
   */
  reportFailed(key: string): void {
    this.#failed.add(key);
    if (this.#failedReporters === FAILED_REPORTS_AT_ONCE) return;
    this.#failedReporters += 1;
    this.#context.out.run(this.#sendFailed());
  }

  *#sendFailed(): Routine<void> {
    for (const key of this.#failed) {
      this.#failed.delete(key);
      const partition = this.#partitions.get(key);
      if (partition === undefined) continue;
      // A failed directory is reported once for all its replicas, so give that report time to take
      // effect.
      if (isCoveredByDirectory(partition) && this.#isTrusted(partition))
        yield* sleep(FAILED_RETRY_MS);
      yield* this.#failUntilAccepted(partition);
    }
    this.#failedReporters -= 1;
  }

  /**
   * Gives up the eligibility of replicas whose folder is missing, before an empty log takes its
   * place. A clean shutdown vouches for a whole data directory, so the controller could otherwise
   * elect that empty log.
   */
  *reportMissingLogs(opening: readonly LocalPartition[]): Routine<void> {
    const context = this.#context;
    for (const partition of opening) {
      if (!lacksLog(partition)) continue;
      const eligible = registrationOf(context.image, partition)?.eligibleLeaderReplicas;
      if (eligible?.includes(context.settings.nodeId) === true)
        yield* this.#failUntilAccepted(partition);
    }
  }

  *#failUntilAccepted(partition: LocalPartition): Routine<void> {
    const context = this.#context;
    const { nodeId: brokerId } = context.settings;
    const { topicId, index } = partition;
    while (!context.isDraining && this.#isTrusted(partition)) {
      const broker = context.image?.brokers().get(brokerId);
      if (broker === undefined) return;
      const args = { brokerId, brokerEpoch: broker.brokerEpoch, topicId, index };
      const reply = yield* ask(controllerRef(), "failReplica", args, REPLY_TIMEOUT_MS);
      if (reply.ok && reply.value.errorCode === ErrorCode.NONE) return;
      yield* sleep(FAILED_RETRY_MS);
    }
  }

  /**
   * Returns true if the replica leads, is in sync or is eligible, and another replica could take
   * over.
   */
  #isTrusted(partition: LocalPartition): boolean {
    const { image, settings } = this.#context;
    const registration = partition.isLeaving ? undefined : registrationOf(image, partition);
    if (registration === undefined || registration.replicas.length < 2) return false;
    const { leader, isr, eligibleLeaderReplicas } = registration;
    return [leader, ...isr, ...(eligibleLeaderReplicas ?? [])].includes(settings.nodeId);
  }

  // ------------------------------------------------------------ moved replicas

  /**
   * Reports those replicas whose data directory differs from the metadata, until it matches. The
   * controller uses the metadata to decide which replicas a failed, full or replaced disk affects.
   */
  reportMoved(opened: readonly LocalPartition[]): void {
    for (const partition of opened) if (isMoved(partition)) this.#moved.add(partition);
    if (this.#isReportingMoved || this.#moved.size === 0) return;
    this.#isReportingMoved = true;
    this.#context.out.run(this.#sendMoved());
  }

  *#sendMoved(): Routine<void> {
    const context = this.#context;
    const { nodeId: brokerId } = context.settings;
    while (!context.isDraining && this.#moved.size > 0) {
      const { brokerEpoch = -1 } = context.image?.brokers().get(brokerId) ?? {};
      const replicas = [...this.#moved]
        .filter((partition) => (registrationOf(context.image, partition)?.leader ?? -1) >= 0)
        .slice(0, MOVED_PER_REPORT)
        .map(({ topicId, index, dataDirectory }) => ({
          topicId,
          index,
          directoryId: dataDirectory!.directoryId,
        }));
      if (replicas.length > 0) {
        const args = { brokerId, brokerEpoch, replicas };
        yield* ask(controllerRef(), "assignDirectories", args, REPLY_TIMEOUT_MS);
      }
      yield* sleep(MOVED_RETRY_MS);
      for (const partition of this.#moved) if (!isMoved(partition)) this.#moved.delete(partition);
    }
    this.#isReportingMoved = false;
  }
}

function isCoveredByDirectory({ dataDirectory, assignedTo }: LocalPartition): boolean {
  if (dataDirectory === undefined) return true;
  return dataDirectory.failure !== undefined && dataDirectory.directoryId === assignedTo;
}

function isMoved({ dataDirectory, assignedTo, isLeaving }: LocalPartition): boolean {
  if (isLeaving || dataDirectory === undefined || dataDirectory.failure !== undefined) return false;
  return assignedTo !== ZERO_UUID && assignedTo !== dataDirectory.directoryId;
}
