// Tracks data directories that can't take records: blocked ones, whose disk is full or hanging, and
// failed ones.
//
// Workers report this node's blocked directories every 500 ms. A worker that stops reporting is
// stuck in a system call on some disk. We don't know which, and all of its partitions are waiting,
// so all directories are treated as blocked. The same applies if a disk keeps the node from
// following the metadata, because it would never learn that it should lead.
//
// A directory is unblocked after a few healthy seconds. If it's blocked again soon after, that
// delay doubles, so that replicas don't keep leaving and joining the ISR.

import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { MetadataRecord } from "../../../protocol/src/kafka/records/metadata-record.ts";
import type {
  BrokerRegistration,
  MetadataImage,
  PartitionRegistration,
} from "../../metadata/image.ts";
import type { Outbox } from "../../runtime/actor.ts";
import type { ControllerSelf } from "./messages.ts";
import { controllerRef } from "./messages.ts";
import { NO_LEADER } from "./partition-change.ts";
import { isBlocked, PartitionPlanner } from "./partition-planner.ts";
import type { PlanContext } from "./plan.ts";

const SILENT_MS = 3_000;
/**
 * Grace period for a stuck metadata log. Skipped if a worker has already reported its disk as
 * blocked.
 */
const METADATA_STUCK_MS = 2_000;
const RETURNS_AFTER_MS = { atLeast: 5_000, atMost: 300_000 };
/** A directory that is blocked again within this time gets a longer delay. */
const RELAPSE_WITHIN_MS = 600_000;

type Directory = {
  isBlocked: boolean;
  /** When workers stopped reporting it as blocked. Undefined while they still do. */
  fineSinceMs: number | undefined;
  returnedMs: number;
  returnsAfterMs: number;
};

type Report = { readonly blocked: readonly string[]; readonly isBehind: boolean };

export class OwnDirectories {
  readonly #ids: readonly string[];
  readonly #directories = new Map<string, Directory>();
  readonly #workers = new Map<number, Report & { readonly reportedMs: number }>();
  blocked: readonly string[] = [];
  /** Whether a disk keeps this node from following the metadata. */
  isBehind = false;
  readonly #metadataId: string | undefined;
  #stuckSinceMs: number | undefined;

  /** `ids` are the directories in use, and `metadataId` is the one that holds the metadata log. */
  constructor(ids: readonly string[], metadataId?: string) {
    this.#ids = ids;
    this.#metadataId = metadataId;
  }

  noteReport(workerIndex: number, report: Report, nowMs: number): void {
    this.#workers.set(workerIndex, { ...report, reportedMs: nowMs });
  }

  /** Records whether committed entries are waiting for the metadata log's disk. */
  metadataStuck(isStuck: boolean, nowMs: number): void {
    this.#stuckSinceMs = isStuck ? nowMs : undefined;
  }

  /** Re-evaluates all directories. Returns true if the set of blocked ones changed. */
  refresh(nowMs: number): boolean {
    this.isBehind = this.#isBehind(nowMs);
    const reported = this.#reported(nowMs);
    for (const id of reported) this.#markBlocked(id, nowMs);
    for (const [id, directory] of this.#directories) {
      if (reported.has(id) || !directory.isBlocked) continue;
      directory.fineSinceMs ??= nowMs;
      if (nowMs - directory.fineSinceMs < directory.returnsAfterMs) continue;
      directory.isBlocked = false;
      directory.returnedMs = nowMs;
    }
    const before = this.blocked;
    this.blocked = [...this.#directories].flatMap(([id, { isBlocked }]) => (isBlocked ? [id] : []));
    return this.blocked.join() !== before.join();
  }

  #isBehind(nowMs: number): boolean {
    const workers = [...this.#workers.values()];
    if (workers.some(({ isBehind }) => isBehind)) return true;
    if (this.#stuckSinceMs === undefined) return false;
    const isKnown = workers.some(({ blocked }) => blocked.some((id) => id === this.#metadataId));
    return isKnown || nowMs - this.#stuckSinceMs >= METADATA_STUCK_MS;
  }

  #reported(nowMs: number): ReadonlySet<string> {
    const workers = [...this.#workers.values()];
    const isSilent = workers.some(({ reportedMs }) => nowMs - reportedMs > SILENT_MS);
    if (isSilent || this.isBehind) return new Set(this.#ids);
    return new Set(workers.flatMap(({ blocked }) => blocked));
  }

  #markBlocked(id: string, nowMs: number): void {
    const { atLeast, atMost } = RETURNS_AFTER_MS;
    const directory = this.#directories.get(id);
    if (directory === undefined) {
      const returnsAfterMs = atLeast;
      const fresh = { isBlocked: true, fineSinceMs: undefined, returnedMs: 0, returnsAfterMs };
      return void this.#directories.set(id, fresh);
    }
    directory.fineSinceMs = undefined;
    if (directory.isBlocked) return;
    directory.isBlocked = true;
    const isRelapse = nowMs - directory.returnedMs < RELAPSE_WITHIN_MS;
    directory.returnsAfterMs = isRelapse ? Math.min(atMost, 2 * directory.returnsAfterMs) : atLeast;
  }
}

// Each broker reports its blocked directories in its heartbeat, and every controller remembers them
// in case it leads next. They aren't in the metadata log, because a broker that restarts or
// recovers reports that within one heartbeat.
//
// While a directory is blocked, in-sync replicas elsewhere lead its partitions
// (partition-change.ts).

export class BlockedDirectories {
  /** Directory ids by broker id. */
  readonly #ids = new Map<number, ReadonlySet<string>>();

  /** Records the broker's latest heartbeat. Returns true if anything changed. */
  update(brokerId: number, directoryIds: readonly string[]): boolean {
    const before = this.#ids.get(brokerId);
    const isSame =
      directoryIds.length === (before?.size ?? 0) &&
      directoryIds.every((id) => before?.has(id) === true);
    if (isSame) return false;
    if (directoryIds.length === 0) this.#ids.delete(brokerId);
    else this.#ids.set(brokerId, new Set(directoryIds));
    return true;
  }

  get any(): boolean {
    return this.#ids.size > 0;
  }

  has(brokerId: number, directoryId: string): boolean {
    return this.#ids.get(brokerId)?.has(directoryId) === true;
  }
}

/**
 * Moves leadership away from blocked directories and removes their replicas from the ISR, if the
 * remaining replicas are enough.
 */
export function movesFromBlocked(context: PlanContext): readonly MetadataRecord[] {
  const { image } = context;
  const planner = new PartitionPlanner(context);
  const records: MetadataRecord[] = [];
  for (const topic of image.topics()) {
    for (const partition of topic.partitions) {
      if (!hasBlockedMember(context, image, partition)) continue;
      const record = planner.change(topic, partition, {});
      if (record !== undefined) records.push(record);
    }
  }
  return records;
}

function hasBlockedMember(
  context: PlanContext,
  image: MetadataImage,
  partition: PartitionRegistration,
): boolean {
  const { leader, isr } = partition;
  if (leader === NO_LEADER || isr.length < 2) return false;
  return isr.some((brokerId) => {
    const broker = image.brokers().get(brokerId);
    return broker !== undefined && isBlocked(context, partition, broker);
  });
}

// Failed data directories are reported to the active controller until it acknowledges them.

const REPORT_RETRY_MS = 500;

export class FailedDirectories {
  readonly #out: Pick<Outbox<ControllerSelf>, "ask" | "startTimer">;
  /** This node's current registration. */
  readonly #broker: () => BrokerRegistration | undefined;
  readonly #unreported = new Set<string>();

  constructor(
    out: Pick<Outbox<ControllerSelf>, "ask" | "startTimer">,
    broker: () => BrokerRegistration | undefined,
  ) {
    this.#out = out;
    this.#broker = broker;
  }

  failed(directoryId: string): void {
    this.#unreported.add(directoryId);
    this.report();
  }

  report(): void {
    if (this.#unreported.size === 0) return;
    const broker = this.#broker();
    if (broker === undefined) return this.#retryLater();
    const { brokerId, brokerEpoch } = broker;
    for (const directoryId of this.#unreported) {
      const args = { brokerId, brokerEpoch, directoryId };
      const options = {
        timeoutMs: Infinity,
        context: { directoryId },
        into: "failureReported",
      } as const;
      this.#out.ask(controllerRef(), "failDirectory", args, options);
    }
  }

  reportAnswered(directoryId: string, errorCode: ErrorCode): void {
    if (errorCode === ErrorCode.NONE) this.#unreported.delete(directoryId);
    else this.#retryLater();
  }

  #retryLater(): void {
    this.#out.startTimer("failures", REPORT_RETRY_MS, "failuresDue", {});
  }
}
