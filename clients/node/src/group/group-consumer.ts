// A consumer that shares topics with the other members of its group. Uses callbacks instead of
// promises so that the simulator controls all scheduling; promising-group-consumer.ts wraps it.
//
//   subscription.ts       topics to read
//   membership.ts         group membership and owned partitions
//   start-positions.ts    start offsets
//   assigned-reader.ts    fetching and buffering
//   consumer-commits.ts   offsets to commit
//   group-offsets.ts      commit and offset fetch requests
//   poll-scheduler.ts     polls, and work that waits for one
//
// The application processes the records from one poll until it polls again. Partitions therefore
// change hands, and the listener is called, only during a poll. This keeps other members from
// reading or committing a partition while the application is still processing its records.

import type { ClientError } from "../client-error.ts";
import type { Cluster } from "../cluster.ts";
import type { ConsumedRecord } from "../consumer.ts";
import type { AssignedPartition, BatchChoice, HandedBatches } from "./assigned-partition.ts";
import { AssignedReader } from "./assigned-reader.ts";
import type { CommitDone } from "./consumer-commits.ts";
import { ConsumerCommits } from "./consumer-commits.ts";
import { CoordinatorLink } from "./coordinator-link.ts";
import type { GroupConsumerOptions, ResolvedOptions } from "./group-consumer-options.ts";
import { joinGroupAs, resolveOptions } from "./group-consumer-options.ts";
import type { OffsetToCommit } from "./group-offsets.ts";
import { GroupOffsets } from "./group-offsets.ts";
import type { OffsetsInTransaction } from "./offsets-in-transaction.ts";
import type { Identity, Membership, MembershipObserver, ReleaseKind } from "./membership.ts";
import { mayCommit } from "./membership.ts";
import type { Polled, PollSource } from "./poll-scheduler.ts";
import { PollScheduler } from "./poll-scheduler.ts";
import { StartPositions } from "./start-positions.ts";
import { Subscription } from "./subscription.ts";
import type { SubscriptionChoice } from "./subscription.ts";
import type { TopicPartition } from "./topic-partition.ts";
import { keyOf } from "./topic-partition.ts";

/** Each callback runs during a poll, which continues once `done` is called. */
export type RebalanceListener = {
  /** Receives the newly added partitions. */
  assigned?(partitions: readonly TopicPartition[], done: () => void): void;
  /** The partitions are still ours. This is the last chance to commit them. */
  revoked?(partitions: readonly TopicPartition[], done: () => void): void;
  /** Other members may already own the partitions. */
  lost?(partitions: readonly TopicPartition[], done: () => void): void;
};

/**
 * Hooks for monitoring. `committing` runs before each commit, and the callback it returns receives
 * the result.
 */
export type ConsumerObserver = MembershipObserver & {
  committing?(offsets: readonly OffsetToCommit[]): CommitDone;
  /**
   * A new leader lacks records that were already delivered. Reading continues at `endOffset`, or
   * according to `offsetReset` if that is unknown.
   */
  truncated?(partition: TopicPartition, endOffset: number | undefined): void;
};

export class GroupConsumer {
  private readonly cluster: Cluster;
  private readonly options: ResolvedOptions;
  private readonly listener: RebalanceListener;
  private readonly observer: ConsumerObserver;
  private readonly link: CoordinatorLink;
  private readonly subscription: Subscription;
  private readonly membership: Membership;
  private readonly offsets: GroupOffsets;
  private readonly commits: ConsumerCommits;
  private readonly reader: AssignedReader;
  private readonly starts: StartPositions;
  private readonly polls: PollScheduler;
  private autoCommitDueMs = 0;
  private failure: ClientError | undefined;
  private isClosed = false;
  private wantsToJoin = false;

  constructor(
    cluster: Cluster,
    options: GroupConsumerOptions,
    listener: RebalanceListener = {},
    observer: ConsumerObserver = {},
  ) {
    this.cluster = cluster;
    this.observer = observer;
    this.options = resolveOptions(options);
    this.listener = listener;
    this.polls = new PollScheduler(cluster.ports.clock, this.options.maxPollIntervalMs, {
      failure: () => this.failure,
      overdue: () => this.membership.suspend(),
    });
    this.link = new CoordinatorLink(cluster, options.groupId);
    this.offsets = new GroupOffsets(cluster, this.link, options.groupId);
    this.reader = new AssignedReader(cluster, options, {
      available: () => this.polls.maybeSettle(),
      failed: (failure) => this.fail(failure),
      outOfRange: (partition) => this.starts.reset(partition),
      truncated: (partition, end) => {
        this.observer.truncated?.(partition, end?.offset);
        this.starts.goBack(partition, end);
      },
    });
    this.membership = joinGroupAs(this.options, {
      cluster,
      link: this.link,
      subscription: () => this.subscription.topics,
      pattern: () => this.subscription.serverPattern,
      events: {
        release: (partitions, kind, done) => this.release(partitions, kind, done),
        granted: (partitions, done) => this.takeOver(partitions, done),
        failed: (failure) => this.failed(failure),
      },
      observer,
    });
    this.commits = new ConsumerCommits(options.groupId, {
      ...{ reader: this.reader, offsets: this.offsets, membership: this.membership },
      committing: (offsets) => observer.committing?.(offsets),
    });
    this.subscription = new Subscription(
      cluster,
      this.options.metadataMaxAgeMs,
      () => this.membership.watchedTopics,
      () => {
        if (this.wantsToJoin) this.join();
        this.membership.refreshed();
      },
    );
    this.starts = new StartPositions(cluster, this.offsets, this.reader, this.options.offsetReset, {
      readCommitted: options.readCommitted ?? false,
      identity: () => this.namedWhenFetching(),
      failed: (failure) => this.fail(failure),
    });
  }

  // ------------------------------------------------------------ application interface

  /** Replaces the subscription. The consumer joins the group on the next poll. */
  subscribe(choice: SubscriptionChoice): void {
    if ("serverPattern" in choice && this.options.protocol !== "consumer") {
      throw new RangeError(
        "a server-side pattern requires the consumer protocol: switch to it, or use a client-side pattern",
      );
    }
    this.subscription.choose(choice);
    this.membership.refreshed();
  }

  /**
   * Returns up to `maxPollRecords` as soon as any are available, or none on timeout. Only one poll
   * may run at a time.
   */
  poll(maxWaitMs: number, done: Polled<ConsumedRecord>): void {
    const isThere = (): boolean => this.reader.hasRecords;
    const hand = () => this.reader.hand(this.options.maxPollRecords);
    this.enterPoll(maxWaitMs, { isThere, hand }, done);
  }

  /** Like `poll`, but returns encoded batches from the partitions that `choice` accepts. */
  pollBatches(maxWaitMs: number, choice: BatchChoice, done: Polled<HandedBatches>): void {
    const isThere = (): boolean => this.reader.hasBatches(choice);
    this.enterPoll(maxWaitMs, { isThere, hand: () => this.reader.handBatches(choice) }, done);
  }

  /** Triggers a rebalance. */
  rejoin(reason: string): void {
    if (!this.isClosed) this.membership.rejoin?.(reason);
  }

  /** Checks that the member is still in the group. If it is, calls the observer's `alive`. */
  confirm(): void {
    this.membership.confirm?.();
  }

  /** Ends the current poll with the records available now. */
  wake(): void {
    this.polls.wake();
  }

  /** Reevaluates the current poll after its `BatchChoice` has changed. */
  chooseAgain(): void {
    this.polls.maybeSettle();
  }

  private enterPoll<T>(maxWaitMs: number, wanted: PollSource<T>, done: Polled<T>): void {
    this.polls.arrive();
    this.maybeAutoCommit();
    if (!this.isClosed) this.join();
    this.polls.enter(maxWaitMs, wanted, done);
  }

  /**
   * Waits until a pattern has been matched, because a member without topics would get no
   * partitions.
   */
  private join(): void {
    this.wantsToJoin = !this.subscription.isKnown;
    if (!this.wantsToJoin) this.membership.resume();
  }

  get identity(): Identity {
    return this.membership.identity;
  }

  /** True if the member is in the group and the listener has seen every assignment change. */
  get isSettled(): boolean {
    return this.membership.isSettled && this.polls.isQuiet;
  }

  assignment(): TopicPartition[] {
    return [...this.reader.partitions.values()].map(({ topic, partition }) => ({
      topic,
      partition,
    }));
  }

  pause(partitions: readonly TopicPartition[]): void {
    for (const partition of this.heldOf(partitions)) this.reader.pause(partition);
  }

  resume(partitions: readonly TopicPartition[]): void {
    for (const partition of this.heldOf(partitions)) this.reader.resume(partition);
  }

  paused(): TopicPartition[] {
    return this.assignment().filter((each) => this.partition(each)?.isPaused === true);
  }

  /** Returns false if the partition isn't assigned. */
  seek(partition: TopicPartition, offset: number): boolean {
    const held = this.partition(partition);
    if (held !== undefined) this.reader.seek(held, offset);
    return held !== undefined;
  }

  /**
   * Returns the offset of the next record to deliver, or undefined if it's unknown or the partition
   * isn't assigned.
   */
  position(partition: TopicPartition): number | undefined {
    return this.partition(partition)?.position;
  }

  /**
   * Commits the given offsets, or by default the positions of all owned partitions. With
   * `persistent`, retries retriable errors. Calls `done` with the error, if any.
   */
  commit(
    offsets: readonly OffsetToCommit[] | undefined,
    { persistent }: { readonly persistent: boolean },
    done: CommitDone,
  ): void {
    this.commits.commit(offsets, persistent, done);
  }

  /**
   * Prepares offsets for a producer to commit in its transaction. Default: the positions of all
   * owned partitions.
   */
  forTransaction(offsets?: readonly OffsetToCommit[]): OffsetsInTransaction {
    if (this.options.autoCommit) {
      throw new RangeError(
        "offsets can't be committed in a transaction while auto-commit is on: set autoCommit to false",
      );
    }
    return this.commits.forTransaction(offsets);
  }

  /** Fetches the group's committed offsets, by partition key. */
  committed(
    partitions: readonly TopicPartition[],
    done: Parameters<GroupOffsets["committed"]>[2],
  ): void {
    this.offsets.committed(partitions, this.namedWhenFetching(), done);
  }

  /** Commits if auto-commit is on, revokes all partitions and leaves the group. */
  close(done: () => void): void {
    if (this.isClosed) return done();
    this.isClosed = true;
    this.subscription.stop();
    this.polls.close();
    const isMember = mayCommit(this.membership.identity);
    const leave = (): void => {
      this.reader.close();
      this.membership.leave(() => {
        this.link.close();
        done();
      });
    };
    const partitions = this.assignment();
    if (partitions.length === 0) return leave();
    this.giveUp(partitions, isMember ? "revoked" : "lost", leave);
  }

  // ------------------------------------------------------------ membership events

  private release(
    partitions: readonly TopicPartition[],
    kind: ReleaseKind,
    done: () => void,
  ): void {
    // Stop reading lost partitions now, even before the application is notified.
    if (kind === "lost") for (const partition of partitions) this.reader.remove(partition);
    this.polls.whenPolled((finished) => {
      // The member may have been removed from the group while waiting for the poll.
      const isLost = !mayCommit(this.membership.identity);
      this.giveUp(partitions, isLost ? "lost" : kind, () => {
        for (const partition of partitions) this.reader.remove(partition);
        done();
        finished();
      });
    });
  }

  private giveUp(partitions: readonly TopicPartition[], kind: ReleaseKind, done: () => void): void {
    if (kind === "lost") {
      if (this.listener.lost === undefined) return done();
      return this.listener.lost(partitions, done);
    }
    const notify = (): void => {
      if (this.listener.revoked === undefined) return done();
      this.listener.revoked(partitions, done);
    };
    if (!this.options.autoCommit) return notify();
    this.commit(undefined, { persistent: false }, notify);
  }

  private takeOver(partitions: readonly TopicPartition[], done: () => void): void {
    this.polls.whenPolled((finished) => {
      const added = partitions.map((partition) => this.reader.add(partition));
      const begin = (): void => {
        // Partitions that the listener positioned with `seek` keep their position.
        this.starts.find(added);
        done();
        finished();
      };
      if (this.listener.assigned === undefined) return begin();
      this.listener.assigned(partitions, begin);
    });
  }

  private failed(failure: ClientError): void {
    this.fail(failure);
    const partitions = this.assignment();
    if (partitions.length > 0) this.release(partitions, "lost", () => {});
  }

  private fail(failure: ClientError): void {
    this.failure ??= failure;
    this.polls.maybeSettle();
  }

  // ------------------------------------------------------------ polls

  private maybeAutoCommit(): void {
    if (!this.options.autoCommit || this.isClosed) return;
    const nowMs = this.cluster.ports.clock.monotonicMs();
    if (nowMs < this.autoCommitDueMs) return;
    this.autoCommitDueMs = nowMs + this.options.autoCommitIntervalMs;
    this.commit(undefined, { persistent: false }, () => {});
  }

  // ------------------------------------------------------------ partitions

  private namedWhenFetching(): Identity | undefined {
    return this.options.protocol === "consumer" ? this.membership.identity : undefined;
  }

  private partition(partition: TopicPartition): AssignedPartition | undefined {
    return this.reader.partitions.get(keyOf(partition));
  }

  private heldOf(partitions: readonly TopicPartition[]): AssignedPartition[] {
    return partitions.flatMap((partition) => this.partition(partition) ?? []);
  }
}
