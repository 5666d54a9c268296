// Records the commits and assignments of a world's group members, for the checkers.

import type { Identity } from "../../../../clients/node/src/group/membership.ts";

/** An offset commit for a single partition. */
export type Commit = {
  readonly offset: number;
  readonly sentAtMs: number;
  /** `unknown`: the commit may have taken effect, or still may. */
  outcome: "pending" | "ok" | "refused" | "unknown";
  settledAtMs: number;
};

/** `who` stays the same when a static member restarts. */
export type Grant = {
  readonly who: string;
  /** The coordinator made the assignment between these two times. */
  readonly askedAtMs: number;
  readonly atMs: number;
};

export class GroupHistory {
  readonly groupId: string;
  /** Commits by partition key, in the order sent. */
  readonly commits = new Map<string, Commit[]>();
  /** Generation or member epoch -> partition -> assigned member. */
  readonly ownersIn = new Map<number, Map<string, string>>();
  /** Latest assignment of each partition. */
  readonly grants = new Map<string, Grant>();
  /** Generation -> partition -> member that still owned it when joining. */
  readonly keptInto = new Map<number, Map<string, string>>();
  /** Members that left, died, or learned that they were removed. */
  readonly ended = new Set<string>();
  /** Time when each member's membership was last confirmed. */
  readonly confirmedAtMs = new Map<string, number>();
  latestGeneration = -1;
  /** A time by which the latest generation had started. */
  latestAtMs = -1;
  /**
   * Join time of the first known member since the group was created or recreated. Earlier requests
   * are obsolete.
   */
  firstEnteredAtMs = -1;
  /** Time when the group was last recreated, restarting at its first generation. */
  beganAtMs = -1;

  constructor(groupId: string) {
    this.groupId = groupId;
  }

  get hasCommitted(): boolean {
    return [...this.commits.values()].some((all) => all.some(({ outcome }) => outcome === "ok"));
  }

  recreate(atMs: number): void {
    this.ownersIn.clear();
    this.keptInto.clear();
    this.latestGeneration = -1;
    this.beganAtMs = atMs;
  }

  commitSent(partitionKey: string, offset: number, sentAtMs: number): Commit {
    const commit: Commit = { offset, sentAtMs, outcome: "pending", settledAtMs: Infinity };
    const commits = this.commits.get(partitionKey);
    if (commits === undefined) this.commits.set(partitionKey, [commit]);
    else commits.push(commit);
    return commit;
  }
}

export class GroupHistories {
  private readonly groups = new Map<string, GroupHistory>();

  of(groupId: string): GroupHistory {
    let group = this.groups.get(groupId);
    if (group === undefined) {
      group = new GroupHistory(groupId);
      this.groups.set(groupId, group);
    }
    return group;
  }
}

export function whoIs({ memberId, groupInstanceId }: Identity): string {
  return groupInstanceId ?? memberId;
}
