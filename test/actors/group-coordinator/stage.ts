// Runs a coordinator and its groups over a real partition on an in-memory disk. Other actors are
// puppets.

import { groupActor } from "../../../src/actors/group/group.ts";
import type { GroupRequests } from "../../../src/actors/group/messages.ts";
import { groupCoordinatorActor } from "../../../src/actors/group-coordinator/coordinator.ts";
import { groupCoordinatorRef } from "../../../src/actors/group-coordinator/messages.ts";
import { ZERO_UUID } from "../../../protocol/src/base/uuid.ts";
import type { GroupSettings } from "../../../src/config/group-config.ts";
import type { Disk } from "../../../src/runtime/ports.ts";
import { memoryDisk } from "../../../src/storage/memory-disk.ts";
import type { PendingCall } from "../../support/actor-harness.ts";
import type { ActorHarness } from "../../support/actor-harness.ts";
import { TOPIC_ID, withPartition } from "../coordinator/stage.ts";
import { groupConfig } from "../group/stage.ts";

export const coordinator = groupCoordinatorRef(TOPIC_ID, 0);

export class CoordinatorStage {
  readonly disk: Disk;
  readonly harness: ActorHarness;
  config: GroupSettings;

  constructor(config: Partial<GroupSettings> = {}, disk = memoryDisk(), isHeld = false) {
    this.disk = disk;
    this.config = { ...groupConfig, ...config };
    const kinds = [groupCoordinatorActor, groupActor];
    this.harness = withPartition("__consumer_offsets", kinds, disk, isHeld, [
      ["transaction-link", "0"],
    ]);
    this.harness.spawn(groupCoordinatorActor, coordinator.key, {
      topicId: TOPIC_ID,
      index: 0,
      config: this.config,
      overrides: {},
    });
  }

  /** Returns the same coordinator after a worker crash. */
  restart({ isHeld = false } = {}): CoordinatorStage {
    return new CoordinatorStage(this.config, this.disk, isHeld);
  }

  ask<K extends keyof GroupRequests>(kind: K, args: GroupRequests[K]["args"]) {
    return this.harness.ask(coordinator, kind, args) as PendingCall<GroupRequests[K]["reply"]>;
  }

  commit(groupId: string, offset: number, topic = "t", partitionIndex = 0) {
    return this.#commit(groupId, offset, topic, [partitionIndex]);
  }

  /** Commits one offset for many partitions. Returns their error codes. */
  commitAll(groupId: string, offset: number, topic: string, partitions: readonly number[]) {
    const { value } = this.#commit(groupId, offset, topic, partitions);
    return "errorCodes" in value ? value.errorCodes : [value.refused];
  }

  /** Commits with an explicit topic ID. */
  commitTo(topicId: string, groupId: string, offset: number, topic = "t") {
    return this.#commit(groupId, offset, topic, [0], topicId);
  }

  #commit(
    groupId: string,
    offset: number,
    topic: string,
    partitions: readonly number[],
    topicId = ZERO_UUID,
  ) {
    return this.ask("commitOffsets", {
      groupId,
      generationIdOrMemberEpoch: -1,
      memberId: "",
      groupInstanceId: null,
      retentionTimeMs: -1,
      apiVersion: 8,
      topics: [
        {
          name: topic,
          topicId,
          partitions: partitions.map((partitionIndex) => {
            return { partitionIndex, offset: BigInt(offset), leaderEpoch: -1, metadata: "" };
          }),
        },
      ],
    });
  }

  join(groupId: string, memberId = "") {
    const asked = this.ask("joinGroup", {
      groupId,
      memberId,
      groupInstanceId: null,
      clientId: "client",
      clientHost: "/127.0.0.1",
      sessionTimeoutMs: 10_000,
      rebalanceTimeoutMs: 30_000,
      protocolType: "consumer",
      protocols: [{ name: "range", metadata: new Uint8Array(0) }],
      requiresKnownMemberId: false,
      supportsSkippingAssignment: true,
      reason: null,
    });
    this.harness.advance(0);
    return asked;
  }

  /** Fetches a partition's committed offset, which is -1 if there's none. */
  fetch(groupId: string, topic = "t", partitionIndex = 0) {
    return this.ask("fetchOffsets", {
      groupId,
      memberId: null,
      memberEpoch: -1,
      requireStable: false,
      topics: [{ name: topic, topicId: ZERO_UUID, partitions: [partitionIndex] }],
    });
  }

  offset(groupId: string, topic = "t", partitionIndex = 0): number {
    const { value } = this.fetch(groupId, topic, partitionIndex);
    return "topics" in value ? Number(value.topics[0]!.partitions[0]!.offset) : NaN;
  }

  list(states: readonly string[] = [], types: readonly string[] = []) {
    return this.harness.ask(coordinator, "listGroups", { states, types }).value;
  }

  /** Returns the sorted IDs of the listed groups. */
  ids(states: readonly string[] = [], types: readonly string[] = []): string[] {
    return this.list(states, types)
      .groups.map(({ groupId }) => groupId)
      .toSorted();
  }
}
