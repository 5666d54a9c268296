// The events in a node's history, as stored and served in JSON: changes to leaders, in-sync
// replicas, settings and nodes, and consumer group rebalances. The tables in docs/HISTORY.md are
// generated from this file.

/** Description of each event kind, for docs/HISTORY.md. */
export const happenings = {
  partitions:
    "partitions were created or deleted, or their leader, in-sync replicas or replicas changed",
  setting: "a setting of a topic, broker or group changed",
  node: "a node started, became available to clients, went away or was removed",
  controller: "another node became the controller",
  rebalance: "a group started to rebalance, and why",
  shared: "a group finished rebalancing: the duration, membership changes and slowest members",
} as const;

/** Description of each field, for docs/HISTORY.md. */
export const eventFields = {
  what: ["all", "one of the kinds above"],
  atMs: ["all", "time in milliseconds since 1970"],
  offset: ["all but rebalances", "offset in the metadata log; the same on all nodes"],
  because: ["all", "the cause; absent if it's obvious"],
  by: ["all", "the requester's user, client id and address"],
  topic: ["partitions", "topic name"],
  partitions: ["partitions", "the partitions that changed in the same way, such as `0-3,7`"],
  leader: [
    "partitions",
    "node id before and after; -1 for no leader, null if the partition didn't exist",
  ],
  inSync: ["partitions", "node ids before and after"],
  replicas: ["partitions", "node ids before and after"],
  of: ["setting", "`topic`, `broker`, `group` or `other`"],
  name: ["setting", "resource name; empty for the default of all brokers"],
  key: ["setting", "setting name"],
  value: ["setting", "value before and after; null if unset, `[hidden]` for a secret"],
  node: ["node, controller", "node id"],
  is: ["node", "`starting`, `serving`, `away` or `removed`"],
  group: ["rebalance, shared", "group id"],
  generation: ["rebalance, shared", "the generation or epoch that ended or started"],
  cause: ["rebalance", "the trigger, such as `member left`"],
  "client, member, host": ["rebalance", "the member that caused it"],
  reason: ["rebalance", "the reason that the client gave"],
  topics: ["rebalance", "topics whose partition count changed"],
  tookMs: ["shared", "duration of the rebalance"],
  members: ["shared", "number of members afterward"],
  changes: ["shared", "members that joined or left, at most 50; `changeCount` has the total"],
  halfMs: ["shared", "time until half of the members had finished"],
  last: ["shared", "the three slowest members, with their times"],
} as const;

/** Covers all partitions of one topic that changed in the same way at the same time. */
export type PartitionsChanged = {
  readonly what: "partitions";
  readonly topic: string;
  /** Partition ranges, such as `0-3,7`. */
  readonly partitions: string;
  /** Leader before and after. Null if the partition didn't exist, -1 if it had no leader. */
  readonly leader: readonly [number | null, number | null];
  /** Node ids before and after. */
  readonly inSync: readonly [readonly number[], readonly number[]];
  readonly replicas: readonly [readonly number[], readonly number[]];
};

export type SettingChanged = {
  readonly what: "setting";
  readonly of: "topic" | "broker" | "group" | "other";
  /** Resource name. Empty for a default that applies to all brokers. */
  readonly name: string;
  readonly key: string;
  /** Value before and after, or null if unset. Secrets appear as `[hidden]`. */
  readonly value: readonly [string | null, string | null];
};

export type NodeChanged = {
  readonly what: "node";
  readonly node: number;
  /**
   * Clients are directed to a `serving` node but not to one that is `away`. `removed` means
   * unregistered.
   */
  readonly is: "starting" | "serving" | "away" | "removed";
};

export type ControllerChanged = { readonly what: "controller"; readonly node: number };

/** A group started to rebalance. */
export type RebalanceBegan = {
  readonly what: "rebalance";
  readonly group: string;
  /** The generation or epoch that the rebalance ended. */
  readonly generation: number;
  readonly cause: string;
  /** Client id of the member that caused it. Empty if no single member did. */
  readonly client: string;
  readonly member: string;
  readonly host: string;
  /** Reason that the client gave. */
  readonly reason: string | null;
  readonly topics: readonly {
    readonly name: string;
    readonly partitionsBefore: number;
    readonly partitions: number;
  }[];
};

export type MemberChange = {
  readonly client: string;
  readonly member: string;
  readonly host: string;
  /** `late` means the member didn't rejoin or sync within the rebalance timeout. */
  readonly did: "joined" | "left" | "timed out" | "late" | "came back" | "reads other topics";
};

/** A group finished rebalancing. */
export type RebalanceOver = {
  readonly what: "shared";
  readonly group: string;
  readonly generation: number;
  /** Duration of the rebalance. */
  readonly tookMs: number;
  /** Number of members after the rebalance. */
  readonly members: number;
  /** At most 50 entries. `changeCount` has the total. */
  readonly changes: readonly MemberChange[];
  readonly changeCount: number;
  /** Time until half of the members had finished, or null if it wasn't measured. */
  readonly halfMs: number | null;
  /** The slowest members, slowest first. At most three. */
  readonly last: readonly LateMember[];
};

export type LateMember = {
  readonly client: string;
  readonly member: string;
  readonly host: string;
  /** Time since the rebalance started. */
  readonly afterMs: number;
};

export type Happening =
  | PartitionsChanged
  | SettingChanged
  | NodeChanged
  | ControllerChanged
  | RebalanceBegan
  | RebalanceOver;

export type HistoryEvent = Happening & {
  /** Milliseconds since 1970. */
  readonly atMs: number;
  /**
   * Offset in the metadata log, which is the same on all nodes. Absent for events that only one
   * node saw.
   */
  readonly offset?: number;
  /** The cause. Absent if it's obvious. */
  readonly because?: string;
  /** The requester's user, client id and address. */
  readonly by?: string;
};

export type AssignedMember = {
  readonly member: string;
  readonly client: string;
  readonly host: string;
  /** The member's `group.instance.id`, or null. */
  readonly instance: string | null;
  /** `partitions` holds ranges, such as `0-3,7`. */
  readonly topics: readonly { readonly topic: string; readonly partitions: string }[];
};

/**
 * A group's assignment at the end of a rebalance. It isn't a `HistoryEvent`: nodes store it
 * separately, and return it only on request.
 */
export type GroupAssigned = {
  readonly what: "assigned";
  readonly group: string;
  readonly generation: number;
  /** Milliseconds since 1970. */
  readonly atMs: number;
  /** Null if the assignment was too large to record. */
  readonly members: readonly AssignedMember[] | null;
  /** True if topics that you may not describe were left out. */
  readonly hidesTopics?: boolean;
};

/** Formats ascending numbers as ranges: 0, 1, 2, 3, 7 becomes `0-3,7`. */
export function rangesOf(numbers: readonly number[]): string {
  const parts: string[] = [];
  for (let at = 0; at < numbers.length; at++) {
    const first = numbers[at]!;
    while (numbers[at + 1] === numbers[at]! + 1) at += 1;
    const last = numbers[at]!;
    parts.push(first === last ? `${first}` : `${first}-${last}`);
  }
  return parts.join(",");
}

export function isInRanges(ranges: string, number: number): boolean {
  return ranges.split(",").some((part) => {
    const [first = "", last = first] = part.split("-");
    return first !== "" && Number(first) <= number && number <= Number(last);
  });
}
