// Runs a group actor against a fake offsets topic. Writes are acknowledged immediately or when the
// test says so, and are kept so that the group can be restarted from them.

import { strict as assert } from "node:assert";
import { inspect } from "node:util";
import { groupActor } from "../../../../src/actors/group/group.ts";
import type {
  CatalogTopic,
  ConsumerHeartbeatArgs,
  ConsumerHeartbeatReply,
  GroupProtocol,
  GroupRequests,
  ListedGroup,
  JoinArgs,
  JoinReply,
  Refused,
  SyncArgs,
} from "../../../../src/actors/group/messages.ts";
import { groupRef, isRefused, noTopics } from "../../../../src/actors/group/messages.ts";
import { readAssignment } from "../../../../src/actors/group/embedded-protocol.ts";
import type { StoredRecord } from "../../../../src/actors/coordinator/records.ts";
import { idAfterType, Replay } from "../../../../src/actors/coordinator/replay.ts";
import { fnv1a32 } from "../../../../protocol/src/base/hash.ts";
import { uuidText } from "../../../../protocol/src/base/uuid.ts";
import type { GroupSettings } from "../../../../src/config/group-config.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  baseOffsetOf,
  nextOffsetOf,
  stampBaseOffset,
} from "../../../../protocol/src/kafka/record-batch.ts";
import { resolveBrokerSettings } from "../../../../src/config/broker-config.ts";
import { ConsumerProtocolAssignment } from "../../../../protocol/src/kafka/records/consumer-protocol/consumer-protocol-assignment.ts";
import { ConsumerProtocolSubscription } from "../../../../protocol/src/kafka/records/consumer-protocol/consumer-protocol-subscription.ts";
import { Writer } from "../../../../protocol/src/kafka/wire.ts";
import { ActorHarness } from "../../../support/actor-harness.ts";
import type { PendingCall } from "../../../support/actor-harness.ts";

export const GROUP = "g";
const COORDINATOR = "offsets-0";

export type Config = Readonly<Record<string, string>>;

export function groupSettingsOf(config: Config = {}): GroupSettings {
  const resolved = resolveBrokerSettings({
    "group.consumer.assignment.interval.ms": "0",
    ...config,
  });
  assert.ok("settings" in resolved, JSON.stringify(resolved));
  return resolved.settings.group;
}

/** Derives a stable topic ID from the name. */
export function topicIdOf(name: string): string {
  const bytes = new Uint8Array(16);
  new DataView(bytes.buffer).setUint32(0, fnv1a32(name));
  return uuidText(bytes);
}

export function topicsOf(counts: Readonly<Record<string, number>>): CatalogTopic[] {
  return Object.entries(counts).map(([name, partitionCount]) => ({
    name,
    topicId: topicIdOf(name),
    partitionCount,
  }));
}

export type StageOptions = {
  readonly config?: Config;
  readonly topics?: Readonly<Record<string, number>>;
  readonly records?: readonly StoredRecord[];
  readonly seed?: number;
};

/** Acts as the metadata log offset, so it keeps increasing across coordinator restarts. */
let topicVersion = 0;

type GroupCasts = Omit<GroupProtocol, keyof GroupRequests>;

export class GroupStage {
  readonly harness: ActorHarness;
  readonly ref = groupRef(COORDINATOR, GROUP);
  /** If true, writes are durable immediately. */
  stores = true;
  readonly batches: Uint8Array[] = [];

  constructor({ config, topics = {}, records = [], seed = 1 }: StageOptions = {}) {
    this.harness = new ActorHarness({
      kinds: [groupActor],
      puppets: [
        ["partition", COORDINATOR],
        ["group-coordinator", COORDINATOR],
        ["history", "0"],
      ],
      seed,
    });
    const settings = { groupId: GROUP, topicId: "offsets", index: 0, records, topics: noTopics };
    this.harness.spawn(groupActor, this.ref.key, { ...settings, config: groupSettingsOf(config) });
    this.haveTopics(topics);
  }

  /** Replaces the list of existing topics. */
  haveTopics(counts: Readonly<Record<string, number>>): void {
    topicVersion += 1;
    const topics = { version: topicVersion, topics: topicsOf(counts) };
    this.harness.tell(this.ref, "topicsChanged", { topics });
  }

  ask<K extends keyof GroupRequests>(
    kind: K,
    args: GroupRequests[K]["args"],
  ): PendingCall<GroupRequests[K]["reply"]> {
    const asked = this.harness.ask<GroupRequests, K>(this.ref, kind, args);
    this.#storeAll();
    return asked;
  }

  /** Sends a request and expects an immediate, successful reply. */
  answer<K extends keyof GroupRequests>(
    kind: K,
    args: GroupRequests[K]["args"],
  ): Exclude<GroupRequests[K]["reply"], Refused> {
    const reply = this.ask(kind, args).value as object;
    assert.ok(!isRefused(reply), `refused: ${inspect(reply)}`);
    return reply as Exclude<GroupRequests[K]["reply"], Refused>;
  }

  tell<K extends keyof GroupCasts>(kind: K, args: GroupCasts[K]["args"]): void {
    this.harness.tell<GroupProtocol, K>(this.ref, kind, args);
    this.#storeAll();
  }

  advance(byMs: number): void {
    this.harness.advance(byMs);
    this.#storeAll();
  }

  #storeAll(): void {
    while (this.stores && this.store()) {
      // Each completed write may trigger the next one.
    }
  }

  /** Makes the oldest pending batch durable. Returns false if there's none. */
  store(): boolean {
    const [call] = this.harness.unanswered("produce");
    if (call === undefined) return false;
    const batch = (call.args["batch"] as Uint8Array).slice();
    stampBaseOffset(batch, 0, this.#endOffset);
    this.batches.push(batch);
    this.#answer(ErrorCode.NONE);
    return true;
  }

  refuse(errorCode: ErrorCode): void {
    this.#answer(errorCode);
    this.#storeAll();
  }

  /** Rejects all pending writes, and any that follow from them. */
  refuseAll(): void {
    while (this.harness.unanswered("produce").length > 0) {
      this.#answer(ErrorCode.NOT_ENOUGH_REPLICAS);
    }
  }

  #answer(errorCode: ErrorCode): void {
    const newest = this.batches.at(-1);
    const baseOffset = newest === undefined ? 0 : baseOffsetOf(newest);
    this.harness.answer("produce", { errorCode, baseOffset, logAppendTimeMs: -1 });
  }

  get #endOffset(): number {
    const newest = this.batches.at(-1);
    return newest === undefined ? 0 : nextOffsetOf(newest);
  }

  /** Returns the latest record for each key, as a coordinator would load them. */
  records(): readonly StoredRecord[] {
    const replay = new Replay(idAfterType);
    for (const batch of this.batches) replay.add(batch, 0);
    for (const [groupId, records] of replay.byId()) if (groupId === GROUP) return records;
    return [];
  }

  /** The last summary that the group sent to its coordinator. */
  get summary(): ListedGroup | undefined {
    const notice = this.harness.heard.findLast(({ message }) => message === "groupChanged");
    return notice?.args as ListedGroup | undefined;
  }

  get state(): string | undefined {
    return this.summary?.state;
  }

  get groupType(): string | undefined {
    return this.summary?.groupType;
  }
}

/** A well-behaved consumer protocol client that accepts every assignment. */
export class Member {
  stage: GroupStage;
  readonly memberId: string;
  epoch = 0;
  /** Topic -> partitions. */
  owned = new Map<string, readonly number[]>();
  readonly #base: Partial<ConsumerHeartbeatArgs>;

  constructor(stage: GroupStage, memberId: string, base: Partial<ConsumerHeartbeatArgs> = {}) {
    this.stage = stage;
    this.memberId = memberId;
    this.#base = base;
  }

  args(more: Partial<ConsumerHeartbeatArgs> = {}): ConsumerHeartbeatArgs {
    return {
      groupId: GROUP,
      memberId: this.memberId,
      memberEpoch: this.epoch,
      instanceId: null,
      rackId: null,
      rebalanceTimeoutMs: -1,
      subscribedTopicNames: null,
      subscribedTopicRegex: null,
      serverAssignor: null,
      topicPartitions: null,
      apiVersion: 1,
      clientId: "client",
      clientHost: "/127.0.0.1",
      ...(this.#base.instanceId === undefined ? {} : { instanceId: this.#base.instanceId }),
      ...more,
    };
  }

  joinArgs(more: Partial<ConsumerHeartbeatArgs> = {}): ConsumerHeartbeatArgs {
    return this.args({
      memberEpoch: 0,
      rebalanceTimeoutMs: 60_000,
      subscribedTopicNames: [],
      topicPartitions: [],
      ...this.#base,
      ...more,
    });
  }

  send(args: ConsumerHeartbeatArgs): ConsumerHeartbeatReply {
    return this.stage.answer("consumerHeartbeat", args);
  }

  join(more: Partial<ConsumerHeartbeatArgs> = {}): ConsumerHeartbeatReply {
    this.owned.clear();
    return this.take(this.send(this.joinArgs(more)));
  }

  /** Sends a heartbeat with all owned partitions, as clients do after a change. */
  beat(more: Partial<ConsumerHeartbeatArgs> = {}): ConsumerHeartbeatReply {
    return this.take(this.send(this.args({ topicPartitions: this.listed, ...more })));
  }

  leave(memberEpoch = -1): ConsumerHeartbeatReply {
    return this.send(this.args({ memberEpoch }));
  }

  get listed() {
    return [...this.owned].map(([topicId, partitions]) => ({ topicId, partitions }));
  }

  take(reply: ConsumerHeartbeatReply): ConsumerHeartbeatReply {
    if (reply.errorCode !== ErrorCode.NONE) return reply;
    this.epoch = reply.memberEpoch;
    if (reply.assignment !== null) {
      this.owned = new Map(
        reply.assignment.topicPartitions.map(({ topicId, partitions }) => [topicId, partitions]),
      );
    }
    return reply;
  }

  /** Returns the owned partitions as sorted `topic-partition` strings. */
  owns(...topics: readonly string[]): string[] {
    return topics.flatMap((topic) =>
      (this.owned.get(topicIdOf(topic)) ?? []).map((partition) => `${topic}-${partition}`),
    );
  }
}

/**
 * A classic protocol client for use in consumer groups, where the coordinator assigns partitions.
 */
export class ClassicClient {
  readonly stage: GroupStage;
  memberId = "";
  generation = -1;
  assignment: readonly { topic: string; partitions: readonly number[] }[] = [];
  readonly topics: readonly string[];
  readonly instanceId: string | null;

  constructor(stage: GroupStage, topics: readonly string[], instanceId: string | null = null) {
    this.stage = stage;
    this.topics = topics;
    this.instanceId = instanceId;
  }

  /** The subscription, encoded as a cooperative client would. */
  get metadata(): Uint8Array {
    const writer = new Writer();
    writer.int16(1);
    ConsumerProtocolSubscription.at(1).encode(writer, {
      topics: this.topics,
      ownedPartitions: this.assignment,
    });
    return writer.finish();
  }

  joinArgs(more: Partial<JoinArgs> = {}): JoinArgs {
    return {
      groupId: GROUP,
      memberId: this.memberId,
      groupInstanceId: this.instanceId,
      clientId: "classic",
      clientHost: "/127.0.0.1",
      sessionTimeoutMs: 10_000,
      rebalanceTimeoutMs: 30_000,
      protocolType: "consumer",
      protocols: [{ name: "cooperative-sticky", metadata: this.metadata }],
      requiresKnownMemberId: false,
      supportsSkippingAssignment: true,
      reason: null,
      ...more,
    };
  }

  askToJoin(more: Partial<JoinArgs> = {}): PendingCall<GroupRequests["joinGroup"]["reply"]> {
    const asked = this.stage.ask("joinGroup", this.joinArgs(more));
    // The initial rebalance waits for simultaneous joins.
    this.stage.harness.advance(0);
    return asked;
  }

  /** Applies a JoinGroup reply. */
  joined(reply: GroupRequests["joinGroup"]["reply"]): JoinReply {
    assert.ok(!isRefused(reply));
    this.memberId = reply.memberId;
    this.generation = reply.generationId;
    return reply;
  }

  join(): JoinReply {
    return this.joined(this.askToJoin().value);
  }

  get inGeneration() {
    const { memberId, generation: generationId, instanceId: groupInstanceId } = this;
    return { groupId: GROUP, memberId, generationId, groupInstanceId };
  }

  /** Sends SyncGroup. Only a leader passes `assignments`. */
  sync(assignments: SyncArgs["assignments"] = []): ErrorCode {
    const args = { ...this.inGeneration, protocolType: "consumer", assignments };
    const reply = this.stage.answer("syncGroup", { ...args, protocolName: "cooperative-sticky" });
    if (reply.errorCode === ErrorCode.NONE) this.take(reply.assignment);
    return reply.errorCode;
  }

  take(assignment: Uint8Array): void {
    this.assignment = readAssignment(assignment)!;
  }

  heartbeat(): ErrorCode {
    return this.stage.answer("heartbeat", this.inGeneration).errorCode;
  }

  leave(): ErrorCode {
    const { memberId, instanceId: groupInstanceId } = this;
    const members = [{ memberId, groupInstanceId, reason: null }];
    return this.stage.answer("leaveGroup", { groupId: GROUP, members }).members[0]!.errorCode;
  }

  get owns(): string[] {
    return this.assignment.flatMap(({ topic, partitions }) =>
      partitions.map((partition) => `${topic}-${partition}`),
    );
  }
}

export function assignmentBytes(topic: string, partitions: readonly number[]): Uint8Array {
  const writer = new Writer();
  writer.int16(1);
  const assignedPartitions = [{ topic, partitions }];
  ConsumerProtocolAssignment.at(1).encode(writer, { assignedPartitions });
  return writer.finish();
}
