// What the history of a node consists of, as JSON in its file and in answers: who led a partition and who was in sync,
// settings, nodes, and how groups of consumers shared their partitions. docs/HISTORY.md has the same as a table.

/** What is told of each kind, for readers of docs/HISTORY.md. */
export const happenings = {
  partitions:
    "who leads partitions, who is in sync and where their replicas are; also when they are created and deleted",
  setting: "a setting of a topic, a broker or a group",
  node: "a node starts, serves clients, is away, or is removed",
  controller: "another node is the controller",
  rebalance: "a group begins to share its partitions anew, and why",
  shared: "it has shared them: how long that took, who came and went, and who was last",
} as const;

/** The same for their fields. */
export const eventFields = {
  what: ["all", "one of the kinds above"],
  atMs: ["all", "when, in milliseconds since 1970"],
  offset: ["all but rebalances", "where the metadata log has it; the same on all nodes"],
  because: ["all", "why, in words; left out where it speaks for itself"],
  by: ["all", "who asked for it: user, client id and address"],
  topic: ["partitions", "its name"],
  partitions: ["partitions", "as `0-3,7`: all that went the same way"],
  leader: ["partitions", "before and after; -1: nobody, null: not there"],
  inSync: ["partitions", "node ids before and after"],
  replicas: ["partitions", "node ids before and after"],
  of: ["setting", "`topic`, `broker`, `group` or `other`"],
  name: ["setting", "whose it is; empty: of all brokers"],
  key: ["setting", "its name"],
  value: ["setting", "before and after; null: not set, `[hidden]`: a secret"],
  node: ["node, controller", "its id"],
  is: ["node", "`starting`, `serving`, `away` or `removed`"],
  group: ["rebalance, shared", "its id"],
  generation: ["rebalance, shared", "the generation, or epoch, that ended or began"],
  cause: ["rebalance", "what happened, as `member left`"],
  "client, member, host": ["rebalance", "whose doing it was"],
  reason: ["rebalance", "what the client gave as its reason"],
  topics: ["rebalance", "those whose number of partitions changed"],
  tookMs: ["shared", "since it began"],
  members: ["shared", "how many it has now"],
  changes: ["shared", "who came and went, at most fifty; `changeCount` has them all"],
  halfMs: ["shared", "when half of the members had done their part"],
  last: ["shared", "the three that did theirs last, and when"],
} as const;

/** Of the partitions of one topic, all that went the same way at the same moment. */
export type PartitionsChanged = {
  readonly what: "partitions";
  readonly topic: string;
  /** `0-3,7`. */
  readonly partitions: string;
  /** Before and after; null: it was not there yet, or is no more; -1: nobody led. */
  readonly leader: readonly [number | null, number | null];
  /** Before and after. */
  readonly inSync: readonly [readonly number[], readonly number[]];
  readonly replicas: readonly [readonly number[], readonly number[]];
};

export type SettingChanged = {
  readonly what: "setting";
  readonly of: "topic" | "broker" | "group" | "other";
  /** Of a broker: empty where it holds for all. */
  readonly name: string;
  readonly key: string;
  /** Before and after; null: not set. What is secret is told as `[hidden]`. */
  readonly value: readonly [string | null, string | null];
};

export type NodeChanged = {
  readonly what: "node";
  readonly node: number;
  /** `serving`: clients are sent to it; `away`: they are not; `removed`: it is not registered any more. */
  readonly is: "starting" | "serving" | "away" | "removed";
};

export type ControllerChanged = { readonly what: "controller"; readonly node: number };

/** A group begins to share its partitions anew. */
export type RebalanceBegan = {
  readonly what: "rebalance";
  readonly group: string;
  /** The generation, or the epoch, that it ended. */
  readonly generation: number;
  readonly cause: string;
  /** Whose doing it was; empty: no single one's. */
  readonly client: string;
  readonly member: string;
  readonly host: string;
  /** What the client itself gave as its reason. */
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
  /** `late`: it did not come back, or did not fetch its share, within the rebalance timeout. */
  readonly did: "joined" | "left" | "timed out" | "late" | "came back" | "reads other topics";
};

/** A group has shared its partitions, and reads on. */
export type RebalanceOver = {
  readonly what: "shared";
  readonly group: string;
  readonly generation: number;
  /** Since it began. */
  readonly tookMs: number;
  /** That it has now. */
  readonly members: number;
  /** At most fifty by name. */
  readonly changes: readonly MemberChange[];
  readonly changeCount: number;
  /** When half of the members had done their part, since it began; null: that was not looked at. */
  readonly halfMs: number | null;
  /** Those who did theirs last, the very last one first; at most three. */
  readonly last: readonly LateMember[];
};

export type LateMember = {
  readonly client: string;
  readonly member: string;
  readonly host: string;
  /** Since the rebalance began. */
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
  /** Where the metadata log has it, the same on all nodes; left out of what one node alone has seen. */
  readonly offset?: number;
  /** Left out: it speaks for itself. */
  readonly because?: string;
  /** Who asked for it: user, client id and address. */
  readonly by?: string;
};

/** `0-3,7` for 0, 1, 2, 3, 7; ascending. */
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
