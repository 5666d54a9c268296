// Places new replicas on brokers and data directories, and validates assignments that clients
// specify (`StripedReplicaPlacer`, `ReplicationControlManager.validateManualPartitionAssignment`).

import { ZERO_UUID } from "../../../protocol/src/base/uuid.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { MetadataRecord } from "../../../protocol/src/kafka/records/metadata-record.ts";
import type { BrokerRegistration, MetadataImage } from "../../metadata/image.ts";
import { requireLevel } from "./feature-levels.ts";
import { NO_LEADER, preferUnblocked } from "./partition-change.ts";
import { isUsable } from "./partition-planner.ts";
import type { PlanContext, Refusal } from "./plan.ts";
import { refusal } from "./plan.ts";

export type Replicas = readonly number[];

/**
 * Brokers that may get replicas. Includes fenced brokers, which are expected back, but not those
 * that are shutting down.
 */
export function placeableBrokers(image: MetadataImage): readonly BrokerRegistration[] {
  return [...image.brokers().values()]
    .filter(({ fenced, inControlledShutdown }) => fenced || !inControlledShutdown)
    .sort((a, b) => a.brokerId - b.brokerId);
}

/** Assigns replicas to `count` partitions, spread over racks and brokers. */
export function placePartitions(
  context: PlanContext,
  count: number,
  replicationFactor: number,
): readonly Replicas[] | Refusal {
  const { image, random } = context;
  const impossible = (why: string): Refusal =>
    refusal(
      ErrorCode.INVALID_REPLICATION_FACTOR,
      `Unable to replicate the partition ${replicationFactor} time(s): ${why}`,
    );
  const brokers = placeableBrokers(image);
  if (!brokers.some(isUsable)) {
    return impossible(
      "All brokers are currently fenced, or have all their log directories cordoned.",
    );
  }
  if (replicationFactor > brokers.length) {
    return impossible(
      `The target replication factor of ${replicationFactor} cannot be reached because only ` +
        `${brokers.length} broker(s) are registered or some brokers have all their log ` +
        "directories cordoned.",
    );
  }
  const problem = replicationFactor > 1 ? requireLevel(image, "replicas") : undefined;
  if (problem !== undefined) return problem;
  const placer = new StripedPlacer(brokers, random);
  return Array.from({ length: count }, () => placer.place(replicationFactor));
}

/** Validates a client's own assignment for a new partition. */
export function placementProblem(
  context: PlanContext,
  replicas: Replicas,
  partitionId: number,
  replicationFactor: number | undefined,
): Refusal | undefined {
  const problem = assignmentProblem(context, replicas, replicationFactor);
  if (problem !== undefined) return problem;
  const { image } = context;
  if (replicas.some((brokerId) => isUsable(image.brokers().get(brokerId)!))) return undefined;
  return refusal(
    ErrorCode.INVALID_REPLICA_ASSIGNMENT,
    "All brokers specified in the manual partition assignment for partition " +
      `${partitionId} are fenced or in controlled shutdown.`,
  );
}

/** Validates a list of replicas (`validateManualPartitionAssignment`). */
export function assignmentProblem(
  context: PlanContext,
  replicas: Replicas,
  replicationFactor: number | undefined,
): Refusal | undefined {
  const { image } = context;
  const wrong = (message: string): Refusal =>
    refusal(ErrorCode.INVALID_REPLICA_ASSIGNMENT, `The manual partition assignment ${message}`);
  if (replicas.length === 0) return wrong("includes an empty replica list.");
  const sorted = [...replicas].sort((a, b) => a - b);
  const stranger = sorted.find((brokerId) => !image.brokers().has(brokerId));
  if (stranger !== undefined) {
    return wrong(`includes broker ${stranger}, but no such broker is registered.`);
  }
  const twice = sorted.find((brokerId, at) => sorted[at - 1] === brokerId);
  if (twice !== undefined) return wrong(`includes the broker ${twice} more than once.`);
  if (replicationFactor !== undefined && replicas.length !== replicationFactor) {
    return wrong(
      `includes a partition with ${replicas.length} replica(s), but this is not consistent with ` +
        `previous partitions, which have ${replicationFactor} replica(s).`,
    );
  }
  return replicas.length > 1 ? requireLevel(image, "replicas") : undefined;
}

/**
 * Builds a new partition. All usable replicas are in sync, and the first one leads. A replica on a
 * blocked disk isn't usable.
 */
export function newPartition(
  { image, directories, isDirectoryBlocked }: PlanContext,
  topicId: string,
  partitionId: number,
  replicas: Replicas,
  leaderEpoch = 0,
): MetadataRecord {
  const places = new Map(replicas.map((id) => [id, directories.next(image, id)]));
  const isr = preferUnblocked(
    replicas.filter((brokerId) => isUsable(image.brokers().get(brokerId)!)),
    (brokerId) => isDirectoryBlocked(brokerId, places.get(brokerId)!),
  );
  const value = {
    partitionId,
    topicId,
    replicas,
    isr,
    removingReplicas: [],
    addingReplicas: [],
    leader: isr[0] ?? NO_LEADER,
    leaderRecoveryState: 0,
    leaderEpoch,
    partitionEpoch: 0,
    directories: [...places.values()],
    eligibleLeaderReplicas: null,
    lastKnownElr: null,
  };
  return { kind: "PartitionRecord", value };
}

// A new replica goes to its broker's data directory with the fewest partitions, unless that disk is
// full or hanging. (In Kafka, the broker chooses and reports the directory: KIP-858.)

/** Lives for one plan, and also counts the replicas that the plan has placed so far. */
export class DirectoryChooser {
  readonly #isBlocked: (brokerId: number, directoryId: string) => boolean;
  /** Partition count by directory id. */
  #counts: Map<string, number> | undefined;

  constructor(isBlocked: (brokerId: number, directoryId: string) => boolean = () => false) {
    this.#isBlocked = isBlocked;
  }

  next(image: MetadataImage, brokerId: number): string {
    const all = image.brokers().get(brokerId)?.logDirs ?? [];
    const able = all.filter((id) => !this.#isBlocked(brokerId, id));
    const [first, ...others] = able.length > 0 ? able : all;
    if (first === undefined || others.length === 0) return first ?? ZERO_UUID;
    const counts = (this.#counts ??= countPartitions(image));
    const countOf = (id: string): number => counts.get(id) ?? 0;
    const chosen = others.reduce((least, id) => (countOf(id) < countOf(least) ? id : least), first);
    counts.set(chosen, countOf(chosen) + 1);
    return chosen;
  }
}

function countPartitions(image: MetadataImage): Map<string, number> {
  const counts = new Map<string, number>();
  for (const { partitions } of image.topics()) {
    for (const { directories } of partitions) {
      for (const id of directories) counts.set(id, (counts.get(id) ?? 0) + 1);
    }
  }
  return counts;
}

// Striped placement: leaders rotate through the racks, and through the brokers within each rack.
// Followers go to other racks if possible. Once every unfenced broker has received a leader, the
// order is shuffled, so that the same brokers aren't always paired.

export type PlaceableBroker = {
  readonly brokerId: number;
  readonly rack: string | null;
  readonly fenced: boolean;
};

type Random = () => number;

export class StripedPlacer {
  readonly #racks: Rack[];
  readonly #random: Random;
  readonly #unfenced: number;
  #epoch = 0;
  #offset = 0;

  /** At least one of `brokers` must be unfenced. */
  constructor(brokers: readonly PlaceableBroker[], random: Random) {
    this.#random = random;
    this.#unfenced = brokers.filter(({ fenced }) => !fenced).length;
    const names = [...new Set(brokers.map(({ rack }) => rack ?? ""))].sort();
    this.#racks = names.map((name) => {
      const here = brokers.filter(({ rack }) => (rack ?? "") === name);
      const idsOf = (fenced: boolean): number[] =>
        here.filter((broker) => broker.fenced === fenced).map(({ brokerId }) => brokerId);
      return new Rack(new Round(idsOf(false)), new Round(idsOf(true)));
    });
    this.#shuffle();
  }

  /** Returns distinct brokers for the next partition, leader first. */
  place(replicationFactor: number): readonly number[] {
    if (this.#epoch === this.#unfenced && this.#unfenced > 1) {
      this.#shuffle();
      this.#epoch = 0;
    }
    const count = this.#racks.length;
    const start = this.#offset % count;
    const inOrder = this.#racks.map((_, at) => this.#racks[(start + at) % count]!);
    const replicas: number[] = [];
    let led: Rack | undefined;
    for (const rack of inOrder) {
      const leader = rack.nextUnfenced(this.#epoch);
      if (leader === undefined) continue;
      replicas.push(leader);
      led = rack;
      break;
    }
    // Skip the leader's rack in the first round.
    for (let at = 0; replicas.length < replicationFactor; at++) {
      const rack = inOrder[at % count]!;
      if (rack === led && at < count) continue;
      const follower = rack.next(this.#epoch);
      if (follower !== undefined) replicas.push(follower);
    }
    this.#epoch += 1;
    this.#offset += 1;
    return replicas;
  }

  #shuffle(): void {
    shuffle(this.#racks, this.#random);
    for (const rack of this.#racks) rack.shuffle(this.#random);
  }
}

class Rack {
  readonly #unfenced: Round;
  readonly #fenced: Round;

  constructor(unfenced: Round, fenced: Round) {
    this.#unfenced = unfenced;
    this.#fenced = fenced;
  }

  nextUnfenced(epoch: number): number | undefined {
    return this.#unfenced.next(epoch);
  }

  /** Fenced brokers come last. */
  next(epoch: number): number | undefined {
    return this.#unfenced.next(epoch) ?? this.#fenced.next(epoch);
  }

  shuffle(random: Random): void {
    this.#unfenced.shuffle(random);
    this.#fenced.shuffle(random);
  }
}

/** Yields each broker once per epoch. Every epoch starts with a different broker. */
class Round {
  readonly #brokerIds: number[];
  #epoch = -1;
  #taken = 0;
  #offset = 0;

  constructor(brokerIds: number[]) {
    this.#brokerIds = brokerIds;
  }

  next(epoch: number): number | undefined {
    const count = this.#brokerIds.length;
    if (count === 0) return undefined;
    if (this.#epoch !== epoch) {
      this.#epoch = epoch;
      this.#taken = 0;
      this.#offset = (this.#offset + 1) % count;
    }
    if (this.#taken >= count) return undefined;
    return this.#brokerIds[(this.#offset + this.#taken++) % count];
  }

  shuffle(random: Random): void {
    shuffle(this.#brokerIds, random);
    this.#epoch = -1;
  }
}

function shuffle<T>(items: T[], random: Random): void {
  for (let at = items.length - 1; at > 0; at--) {
    const other = random() % (at + 1);
    [items[at], items[other]] = [items[other]!, items[at]!];
  }
}
