// The leader's duties in a classic group: decode all subscriptions, fetch the topics' metadata and
// run the group's assignor. Afterward the leader watches partition counts and racks, because no
// other member does.

import type { Outcome } from "../../../../protocol/src/base/outcome.ts";
import { failure, success } from "../../../../protocol/src/base/outcome.ts";
import type { JoinGroupResponse } from "../../../../protocol/src/kafka/messages/11-join-group.ts";
import type { Cluster } from "../cluster.ts";
import type { ClientAssignor, GroupMember } from "./assignors/assignor.ts";
import { assignmentBytes, readSubscription } from "./consumer-protocol.ts";
import { keyOf } from "./topic-partition.ts";

type EncodedAssignments = readonly {
  readonly memberId: string;
  readonly assignment: Uint8Array;
}[];

export class GroupLeader {
  private readonly cluster: Cluster;
  private readonly assignors: readonly ClientAssignor[];
  /**
   * Snapshot of the metadata used for the last assignment. Undefined unless this member is the
   * leader.
   */
  private sharedOut: string | undefined;
  private topics: readonly string[] = [];

  constructor(cluster: Cluster, assignors: readonly ClientAssignor[]) {
    this.cluster = cluster;
    this.assignors = assignors;
  }

  resign(): void {
    this.sharedOut = undefined;
    this.topics = [];
  }

  /** Topics that any member of the group subscribes to. */
  get watchedTopics(): readonly string[] {
    return this.topics;
  }

  /** True if partition counts or replica racks changed since the last assignment. */
  sawChange(): boolean {
    return this.sharedOut !== undefined && this.sharedOut !== this.picture();
  }

  /** Computes the assignments. A `refused` failure is permanent. */
  lead(
    { protocolName, members, skipAssignment }: JoinGroupResponse,
    done: (outcome: Outcome<EncodedAssignments>) => void,
  ): void {
    const assignor = this.assignors.find(({ name }) => name === protocolName);
    if (assignor === undefined) {
      return done(
        failure(
          "refused",
          `the group uses the assignor ${protocolName}, which this client does not have`,
        ),
      );
    }
    const subscribed: GroupMember[] = [];
    for (const member of members) {
      const read = readSubscription(member, member.metadata);
      if (!read.ok) return done(failure("refused", `${member.memberId}: ${read.detail}`));
      subscribed.push(read.value);
    }
    this.topics = [...new Set(subscribed.flatMap(({ topics }) => topics))].sort();
    this.cluster.refresh(this.topics, (refreshed) => {
      if (!refreshed.ok) return done(failure("timeout", refreshed.detail));
      this.sharedOut = this.picture();
      // A returning static leader keeps the existing assignment (KIP-814).
      if (skipAssignment) return done(success([]));
      const { counts, racks } = this.known();
      const assigned = assignor.assign(subscribed, counts, racks);
      const encoded = [...assigned].map(([memberId, partitions]) => ({
        memberId,
        assignment: assignmentBytes(partitions, assignor.userDataTo?.(memberId)),
      }));
      done(success(encoded));
    });
  }

  private known(): { counts: Map<string, number>; racks: Map<string, ReadonlySet<string>> } {
    const counts = new Map<string, number>();
    const racks = new Map<string, ReadonlySet<string>>();
    for (const topic of this.topics) {
      const partitions = this.cluster.topic(topic)?.partitions;
      if (partitions === undefined) continue;
      counts.set(topic, partitions.size);
      for (const [partition, info] of partitions) {
        racks.set(keyOf({ topic, partition }), info.racks);
      }
    }
    return { counts, racks };
  }

  /** Serializes partition counts and racks for comparison. */
  private picture(): string {
    const { counts, racks } = this.known();
    const withRacks = [...racks].filter(([, { size }]) => size > 0);
    return JSON.stringify([
      [...counts],
      withRacks.map(([key, each]) => [key, ...[...each].sort()]),
    ]);
  }
}
