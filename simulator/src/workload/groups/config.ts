// Draws a world's consumer groups from the seed, including how often their members misbehave.

import type { Prng } from "../../../../src/base/prng.ts";
import type { AssignorName } from "../../../../clients/node/src/group/assignors/index.ts";
import { clientAssignors } from "../../../../clients/node/src/group/assignors/index.ts";
import type { GroupConsumerOptions } from "../../../../clients/node/src/group/group-consumer-options.ts";

export type GroupDraw = {
  readonly options: GroupConsumerOptions & {
    readonly sessionTimeoutMs: number;
    readonly maxPollIntervalMs: number;
  };
  readonly members: number;
  /** Members pick a protocol at random on each join, so the group keeps converting. */
  readonly isMixed: boolean;
  /** Uses static membership: a restarted member takes over its predecessor's assignment. */
  readonly areStatic: boolean;
  /** Subscribes by pattern instead of by topic names. */
  readonly byPattern: boolean;
  /** Mean time that a member spends processing the result of a poll. */
  readonly workMs: number;
  /** Mean time between events of each kind, per member. 0 disables the kind. */
  readonly restless: {
    readonly leaveMs: number;
    /** The application stops polling for a while. */
    readonly stallMs: number;
    /** The process pauses, and may resume as a zombie. */
    readonly freezeMs: number;
    /** The member commits with an old generation. */
    readonly oldCommitMs: number;
  };
};

/**
 * Returns broker settings with intervals short enough that each timer fires within a few seconds.
 */
export function drawGroupBroker(groups: readonly GroupDraw[], prng: Prng): Record<string, string> {
  const heartbeatMs = prng.pick([100, 300]);
  const sessions = groups.map(({ options }) => options.sessionTimeoutMs);
  // An empty group without offsets is deleted. The checker couldn't distinguish that from a static
  // member returning to its old generation.
  const mayVanish = groups.every(({ areStatic }) => !areStatic);
  return {
    "group.initial.rebalance.delay.ms": String(prng.pick([0, 50, 500])),
    "group.min.session.timeout.ms": "100",
    "group.consumer.min.heartbeat.interval.ms": "50",
    "group.consumer.heartbeat.interval.ms": String(heartbeatMs),
    "group.consumer.min.session.timeout.ms": "100",
    "group.consumer.session.timeout.ms": String(Math.max(1_000, ...sessions)),
    "group.consumer.min.assignment.interval.ms": "0",
    "group.consumer.assignment.interval.ms": String(prng.pick([0, 200])),
    "offsets.topic.num.partitions": String(prng.pick([1, 1, 3])),
    "offsets.retention.check.interval.ms": String(
      prng.pick(mayVanish ? [300, 2_000, 600_000] : [600_000]),
    ),
    "offsets.load.buffer.size": String(prng.pick([500, 5_000, 5_242_880])),
  };
}

/** Long enough for sessions to survive a restart of the node. */
export const LONG_SESSION_MS = 2_500;

export function drawGroups(prng: Prng): GroupDraw[] {
  const count = prng.pick([0, 0, 0, 1, 1, 2]);
  return Array.from({ length: count }, (_, index) => drawGroup(index, prng));
}

function drawGroup(index: number, prng: Prng): GroupDraw {
  const names = Object.keys(clientAssignors) as AssignorName[];
  const sessionTimeoutMs = prng.pick([1_000, LONG_SESSION_MS]);
  const often = (): number => prng.pick([0, 0, 1_000, 4_000]);
  const isMixed = prng.below(4) === 0;
  return {
    options: {
      groupId: `group${index}`,
      protocol: prng.pick(["classic", "classic", "consumer"]),
      assignors: prng.pick([[prng.pick(names)], ["cooperative-sticky"], ["range", "sticky"]]),
      sessionTimeoutMs,
      heartbeatIntervalMs: sessionTimeoutMs / 5,
      maxPollIntervalMs: prng.pick([1_500, 4_000]),
      maxPollRecords: prng.pick([20, 100, 500]),
      autoCommit: prng.below(3) === 0,
      autoCommitIntervalMs: prng.pick([50, 500]),
      offsetReset: "earliest",
      metadataMaxAgeMs: prng.pick([500, 3_000]),
      maxWaitMs: prng.pick([300, 1_000]),
      // On a slow network, fetching the whole backlog at once would exceed the request timeout.
      maxBytes: 20_000,
      partitionMaxBytes: 20_000,
    },
    members: prng.between(1, 3),
    isMixed,
    areStatic: !isMixed && prng.below(4) === 0,
    byPattern: prng.below(4) === 0,
    workMs: prng.pick([20, 50, 100]),
    restless: {
      leaveMs: often(),
      stallMs: often(),
      freezeMs: often(),
      oldCommitMs: prng.pick([0, 300, 1_000]),
    },
  };
}

/** Returns a group whose members often leave and stall, to provoke bugs quickly. */
export function restlessGroup(protocol: "classic" | "consumer", prng: Prng): GroupDraw {
  const drawn = drawGroup(0, prng);
  return {
    ...drawn,
    options: {
      ...drawn.options,
      protocol,
      sessionTimeoutMs: LONG_SESSION_MS,
      autoCommit: false,
    },
    members: 3,
    isMixed: false,
    areStatic: false,
    restless: { leaveMs: 700, stallMs: 1_000, freezeMs: 0, oldCommitMs: 200 },
  };
}
