// A group member that polls, processes and commits. It also misbehaves: it leaves and rejoins,
// stops polling, pauses, and commits with an old generation.

import type { ClientError } from "../../../../clients/node/src/client-error.ts";
import type { ConsumedRecord } from "../../../../clients/node/src/consumer.ts";
import { CoordinatorLink } from "../../../../clients/node/src/group/coordinator-link.ts";
import { GroupConsumer } from "../../../../clients/node/src/group/group-consumer.ts";
import type { OffsetToCommit } from "../../../../clients/node/src/group/group-offsets.ts";
import { GroupOffsets } from "../../../../clients/node/src/group/group-offsets.ts";
import type { Identity } from "../../../../clients/node/src/group/membership.ts";
import type { TopicPartition } from "../../../../clients/node/src/group/topic-partition.ts";
import { keyOf } from "../../../../clients/node/src/group/topic-partition.ts";
import { OwnershipChecker } from "../../checkers/group-ownership.ts";
import type { GroupDraw } from "./config.ts";
import type { GroupHistory } from "./history.ts";
import type { SimClient } from "../sim-client.ts";

const POLL_MS = 1_000;
const REST_MS = 300;
/** Errors after which part of a commit may have taken effect. */
const partial: ReadonlySet<string> = new Set(["UNKNOWN_TOPIC_OR_PARTITION", "UNKNOWN_TOPIC_ID"]);

export class GroupMember {
  /** Stops the member from misbehaving. */
  quiet = false;
  /** Stops the member from starting new commits. */
  still = false;
  readonly underWay = 0;
  /** Number of pending commits. */
  commits = 0;
  readonly draw: GroupDraw;
  private readonly client: SimClient;
  private readonly instanceId: string | undefined;
  private readonly history: GroupHistory;
  private readonly old: OldGeneration;
  private made: GroupConsumer | undefined;
  private checker: OwnershipChecker | undefined;
  private mayPollAtMs = 0;
  private isLeaving = false;
  private readonly lastOffsets = new Map<string, number>();

  /** `place` is the member's index in its group. */
  constructor(client: SimClient, draw: GroupDraw, place: number) {
    this.client = client;
    this.draw = draw;
    this.instanceId = draw.areStatic ? `${draw.options.groupId}-static${place}` : undefined;
    this.history = client.stage.groups.of(draw.options.groupId);
    this.old = new OldGeneration(client, this.history);
    client.life.onEnd(() => (this.commits = 0));
    const { leaveMs, stallMs, freezeMs, oldCommitMs } = draw.restless;
    client.learn(() => {
      this.enter();
      this.sometimes(leaveMs, () => this.leaveAndReturn());
      this.sometimes(stallMs, () => this.stall());
      this.sometimes(freezeMs, () => this.freeze());
      // In a mixed group, a generation that has ended in one protocol may be current in the other.
      if (draw.options.protocol === "classic" && !draw.isMixed) {
        this.sometimes(oldCommitMs, () => this.old.commit());
      }
    });
  }

  /** Undefined while the member is out of the group. */
  get consumer(): GroupConsumer | undefined {
    return this.made;
  }

  /** True if the member is running and believes that the rebalance is over. */
  get isSettled(): boolean {
    return this.made?.isSettled === true && !this.client.freezer.isFrozen;
  }

  private sometimes(meanMs: number, run: () => void): void {
    if (meanMs === 0) return;
    this.client.every(meanMs, () => {
      if (!this.quiet) run();
      return !this.quiet;
    });
  }

  private newChecker(): OwnershipChecker {
    const { stage, life } = this.client;
    const { isMixed, options } = this.draw;
    const { protocol: fixed = "classic", sessionTimeoutMs } = options;
    const kind = { protocol: isMixed ? ("mixed" as const) : fixed, sessionTimeoutMs };
    const nowMs = (): number => this.client.nowMs();
    const checker = new OwnershipChecker(stage.verdict, this.history, kind, nowMs);
    life.onEnd(() => checker.ended());
    return checker;
  }

  // Joining and leaving

  private enter(): void {
    const { draw, client } = this;
    const checker = this.newChecker();
    this.checker = checker;
    this.lastOffsets.clear();
    const named = this.instanceId === undefined ? {} : { groupInstanceId: this.instanceId };
    const { isMixed, options } = draw;
    const { protocol: fixed = "classic" } = options;
    const protocol = isMixed ? client.prng.pick(["classic", "consumer"] as const) : fixed;
    const consumer: GroupConsumer = new GroupConsumer(
      client.cluster,
      { ...options, ...named, protocol },
      {
        assigned: (partitions, done) => {
          checker.granted(partitions);
          done();
        },
        revoked: (partitions, done) => this.revoked(consumer, partitions, done),
        lost: (partitions, done) => {
          this.release(partitions);
          done();
        },
      },
      {
        decided: (identity, owned, assigned, askedAtMs) => {
          checker.decided(identity, owned, assigned, this.worldTime(askedAtMs));
          this.old.note(identity, assigned);
        },
        alive: (identity, askedAtMs) => checker.alive(identity, this.worldTime(askedAtMs)),
        expelled: () => checker.expelled(),
        committing: (offsets) => this.committing(offsets),
      },
    );
    const names = client.stage.topics.map(({ name }) => name);
    consumer.subscribe(draw.byPattern ? /^topic\d+$/ : names);
    this.made = consumer;
    this.poll(consumer);
  }

  /** Converts from the client's monotonic clock, which has its own origin. */
  private worldTime(clockMs: number): number {
    return this.client.nowMs() - (this.client.clock.monotonicMs() - clockMs);
  }

  private leaveAndReturn(): void {
    const { made: consumer } = this;
    if (consumer === undefined || this.isLeaving) return;
    this.isLeaving = true;
    this.made = undefined;
    const held = consumer.assignment();
    consumer.close(() => {
      this.release(held);
      this.checker?.ended();
      this.client.clock.startTimer(REST_MS * this.client.prng.float() * 2, () => {
        this.isLeaving = false;
        this.enter();
      });
    });
  }

  private stall(): void {
    const { maxPollIntervalMs } = this.draw.options;
    this.mayPollAtMs = this.client.nowMs() + maxPollIntervalMs * 2 * this.client.prng.float();
  }

  private freeze(): void {
    const { life, freezer, prng } = this.client;
    freezer.freeze();
    const spanMs = this.draw.options.sessionTimeoutMs * 3 * prng.float();
    life.after(spanMs, "thaw", () => freezer.thaw());
  }

  // Reading

  private poll(consumer: GroupConsumer): void {
    if (consumer !== this.made) return;
    consumer.poll(POLL_MS, (records, failure) => {
      if (consumer !== this.made) return;
      if (failure !== undefined) return this.failed(failure);
      this.check(records);
      const { workMs } = this.draw;
      const isAtWork = records.length > 0 && !this.quiet;
      const workedMs = isAtWork ? workMs * 2 * this.client.prng.float() : 0;
      const stalledMs = this.quiet ? 0 : this.mayPollAtMs - this.client.nowMs();
      this.client.clock.startTimer(Math.max(1, workedMs, stalledMs), () => {
        if (consumer !== this.made) return;
        const { autoCommit } = this.draw.options;
        if (this.still || autoCommit || this.client.prng.chance(0.6)) return this.poll(consumer);
        // Randomly wait for the commit's result, or keep polling.
        const persistent = this.client.prng.chance(0.5);
        const offsets = this.positions(consumer, consumer.assignment());
        consumer.commit(offsets, { persistent }, () => {
          if (persistent) this.poll(consumer);
        });
        if (!persistent) this.poll(consumer);
      });
    });
  }

  private check(records: readonly ConsumedRecord[]): void {
    const { history, verdict } = this.client.stage;
    for (const { topic, partition, offset } of records) {
      const key = keyOf({ topic, partition });
      const last = this.lastOffsets.get(key);
      this.lastOffsets.set(key, offset);
      const mayRepeat = history.partition(topic, partition).lossGeneration > 0;
      verdict.hold(
        last === undefined || last < offset || mayRepeat,
        "a member reads a partition in order",
        () => `${this.client.name}, ${key}: ${offset} after ${last}`,
      );
    }
  }

  /**
   * The only acceptable failure is a conflict between two static members with the same instance id.
   */
  private failed(failure: ClientError): void {
    const { verdict } = this.client.stage;
    const isRivalry = /^(FENCED|UNRELEASED)_INSTANCE_ID$/.test(failure.code);
    verdict.hold(isRivalry && this.instanceId !== undefined, "no member fails permanently", () => {
      return `${this.client.name}: ${failure.message}`;
    });
    this.leaveAndReturn();
  }

  private revoked(
    consumer: GroupConsumer,
    partitions: readonly TopicPartition[],
    done: () => void,
  ): void {
    const release = (): void => {
      this.release(partitions);
      done();
    };
    // With auto-commit, the consumer has already committed.
    const isDone = this.still || this.draw.options.autoCommit === true;
    if (isDone || this.client.prng.chance(0.3)) return release();
    consumer.commit(this.positions(consumer, partitions), { persistent: false }, release);
  }

  private release(partitions: readonly TopicPartition[]): void {
    this.checker?.released(partitions);
    for (const partition of partitions) this.lastOffsets.delete(keyOf(partition));
  }

  // Commits

  private positions(consumer: GroupConsumer, partitions: readonly TopicPartition[]) {
    return partitions.flatMap((partition): OffsetToCommit[] => {
      const offset = consumer.position(partition);
      return offset === undefined ? [] : [{ ...partition, offset }];
    });
  }

  /** Records every commit, including automatic ones. */
  private committing(offsets: readonly OffsetToCommit[]): (failure?: ClientError) => void {
    const { client, history } = this;
    const sent = offsets.map((each) => {
      return history.commitSent(keyOf(each), each.offset, client.nowMs());
    });
    this.commits += 1;
    return (failure) => {
      this.commits -= 1;
      const isOpen = failure?.kind === "unknown" || partial.has(failure?.code ?? "");
      for (const commit of sent) {
        commit.outcome = failure === undefined ? "ok" : isOpen ? "unknown" : "refused";
        commit.settledAtMs = client.nowMs();
      }
    };
  }
}

// Sends commits with one of the member's old generations, as a zombie would. The coordinator must
// reject them.

type PastMembership = { readonly identity: Identity; readonly partition: TopicPartition };

const KEPT_MAX = 20;

class OldGeneration {
  private readonly client: SimClient;
  private readonly history: GroupHistory;
  private readonly remembered: PastMembership[] = [];
  private made: GroupOffsets | undefined;

  constructor(client: SimClient, history: GroupHistory) {
    this.client = client;
    this.history = history;
  }

  note(identity: Identity, assigned: readonly TopicPartition[]): void {
    const partition = assigned[0];
    if (partition === undefined) return;
    this.remembered.push({ identity, partition });
    if (this.remembered.length > KEPT_MAX) this.remembered.shift();
  }

  commit(): void {
    const { client, history } = this;
    const isOver = ({ identity }: PastMembership): boolean =>
      identity.generationId < history.latestGeneration;
    const over = this.remembered.filter(isOver);
    if (over.length === 0) return;
    const { identity, partition } = client.prng.pick(over);
    const commit = history.commitSent(keyOf(partition), 0, client.nowMs());
    const how = { persistent: false, identity: () => identity, refused: () => {} };
    this.offsets.commit([{ ...partition, offset: 0 }], how, (failure) => {
      commit.outcome = failure === undefined ? "ok" : failure.kind;
      commit.settledAtMs = client.nowMs();
      client.stage.verdict.hold(
        failure !== undefined,
        "a commit from an old generation is rejected",
        () => {
          const by = `${identity.memberId} of generation ${identity.generationId}`;
          return `${history.groupId}, ${keyOf(partition)}: by ${by}, in ${history.latestGeneration}`;
        },
      );
    });
  }

  /**
   * Uses a separate coordinator link, because the member's own has moved on to the new generation.
   */
  private get offsets(): GroupOffsets {
    const { cluster } = this.client;
    const { groupId } = this.history;
    this.made ??= new GroupOffsets(cluster, new CoordinatorLink(cluster, groupId), groupId);
    return this.made;
  }
}
