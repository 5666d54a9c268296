// Options of a group consumer, with Kafka's defaults, and the membership type they select.

import { uuidText } from "../../../../protocol/src/base/uuid.ts";
import type { FetcherOptions } from "../fetcher.ts";
import type { ClientAssignor } from "./assignors/assignor.ts";
import type { AssignorName } from "./assignors/index.ts";
import { clientAssignors } from "./assignors/index.ts";
import { ClassicMembership } from "./classic-membership.ts";
import { ConsumerMembership } from "./consumer-membership.ts";
import { FixedMembership } from "./fixed-membership.ts";
import type { MemberSurroundings } from "./member-base.ts";
import type { Membership } from "./membership.ts";
import type { OffsetReset, OffsetResetOf } from "./start-positions.ts";
import type { TopicPartition } from "./topic-partition.ts";

export type GroupConsumerOptions = FetcherOptions & {
  readonly groupId: string;
  /** Reads these partitions without joining the group. */
  readonly fixedPartitions?: readonly TopicPartition[];
  /** Makes this a static member, which keeps its partitions across a restart (KIP-345). */
  readonly groupInstanceId?: string;
  /**
   * The consumer's rack, for rack-aware assignment (KIP-881) and fetching from followers (KIP-392).
   */
  readonly rackId?: string;
  /**
   * With `consumer`, the coordinator assigns partitions and rebalances are incremental (KIP-848).
   */
  readonly protocol?: "classic" | "consumer";
  /** Consumer protocol only. Default: the coordinator chooses. */
  readonly serverAssignor?: string;
  /**
   * Classic protocol only, in order of preference. The group picks one that all members support.
   */
  readonly assignors?: readonly (AssignorName | ClientAssignor)[];
  /**
   * Classic protocol only, like `heartbeatIntervalMs`. In the consumer protocol, the coordinator
   * sets both.
   */
  readonly sessionTimeoutMs?: number;
  readonly heartbeatIntervalMs?: number;
  /** Maximum time between polls before the member leaves the group. Also the rebalance timeout. */
  readonly maxPollIntervalMs?: number;
  readonly maxPollRecords?: number;
  readonly autoCommit?: boolean;
  readonly autoCommitIntervalMs?: number;
  /** Start position if there's no committed offset. */
  readonly offsetReset?: OffsetReset | OffsetResetOf;
  /** Interval for refreshing topic metadata. */
  readonly metadataMaxAgeMs?: number;
};

export type ResolvedOptions = Required<
  Omit<GroupConsumerOptions, Exclude<keyof FetcherOptions, "rackId"> | "fixedPartitions">
> &
  Pick<GroupConsumerOptions, "fixedPartitions">;

export function resolveOptions(options: GroupConsumerOptions): ResolvedOptions {
  return {
    groupId: options.groupId,
    ...(options.fixedPartitions && { fixedPartitions: options.fixedPartitions }),
    groupInstanceId: options.groupInstanceId ?? "",
    rackId: options.rackId ?? "",
    protocol: options.protocol ?? "classic",
    serverAssignor: options.serverAssignor ?? "",
    assignors: options.assignors ?? ["range", "cooperative-sticky"],
    // Requests carry whole milliseconds.
    sessionTimeoutMs: Math.trunc(options.sessionTimeoutMs ?? 45_000),
    heartbeatIntervalMs: options.heartbeatIntervalMs ?? 3_000,
    maxPollIntervalMs: Math.trunc(options.maxPollIntervalMs ?? 300_000),
    maxPollRecords: options.maxPollRecords ?? 500,
    autoCommit: options.autoCommit ?? true,
    autoCommitIntervalMs: options.autoCommitIntervalMs ?? 5_000,
    offsetReset: options.offsetReset ?? "latest",
    metadataMaxAgeMs: options.metadataMaxAgeMs ?? 300_000,
  };
}

export function joinGroupAs(options: ResolvedOptions, around: MemberSurroundings): Membership {
  const { fixedPartitions } = options;
  if (fixedPartitions !== undefined) return new FixedMembership(fixedPartitions, around.events);
  const common = {
    groupId: options.groupId,
    groupInstanceId: options.groupInstanceId === "" ? null : options.groupInstanceId,
    rebalanceTimeoutMs: options.maxPollIntervalMs,
    rackId: options.rackId === "" ? null : options.rackId,
  };
  if (options.protocol === "consumer") {
    const { random } = around.cluster.ports;
    if (random === undefined) throw new RangeError("the consumer protocol needs a random port");
    const memberId = uuidText(random.bytes(16));
    const serverAssignor = options.serverAssignor === "" ? null : options.serverAssignor;
    const consumer = { ...common, memberId, serverAssignor };
    return new ConsumerMembership(around, consumer);
  }
  const { sessionTimeoutMs, heartbeatIntervalMs } = options;
  const assignors = options.assignors.map((each) =>
    typeof each === "string" ? clientAssignors[each] : each,
  );
  const classic = { ...common, sessionTimeoutMs, heartbeatIntervalMs, assignors };
  return new ClassicMembership(around, classic);
}
