// A consumer that shares topics with the other members of its group. Callbacks and no promises, so that
// the simulator alone decides what happens when; promising-group-consumer.ts is the face for people.
//
//   subscription.ts       which topics
//   membership.ts         the group: what is ours
//   start-positions.ts    where to begin in it
//   assigned-reader.ts    what has been fetched of it
//   consumer-commits.ts   how far it has been read,
//   group-offsets.ts      and what the group knows of that
//   poll-desk.ts          polls, and what waits for one
//
// The application works on what a poll gave it until it polls again. So partitions are given up, taken
// over and told to the listener only while it is in a poll: nobody else reads a partition, nor commits
// for it, while the application still works on its records.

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
import type { Polled, Wanted } from "./poll-desk.ts";
import { PollDesk } from "./poll-desk.ts";
import { StartPositions } from "./start-positions.ts";
import { Subscription } from "./subscription.ts";
import type { SubscriptionChoice } from "./subscription.ts";
import type { TopicPartition } from "./topic-partition.ts";
import { keyOf } from "./topic-partition.ts";

/** Each is called within a poll, which goes on when `done` is. */
export type RebalanceListener = {
  /** They came to what was owned before. */
  assigned?(partitions: readonly TopicPartition[], done: () => void): void;
  /** They are still ours: the last moment to commit for them. */
  revoked?(partitions: readonly TopicPartition[], done: () => void): void;
  /** They may be others' already. */
  lost?(partitions: readonly TopicPartition[], done: () => void): void;
};

/** For those who watch. `committing`: asked before each commit; what it answers hears what came of it. */
export type ConsumerObserver = MembershipObserver & {
  committing?(offsets: readonly OffsetToCommit[]): CommitDone;
  /**
   * A new leader lacks records that were handed out: from `endOffset` on others come, or as `offsetReset` says where nobody
   * knows that.
   */
  cut?(partition: TopicPartition, endOffset: number | undefined): void;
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
  private readonly polls: PollDesk;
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
    this.polls = new PollDesk(cluster.ports.clock, this.options.maxPollIntervalMs, {
      failure: () => this.failure,
      overdue: () => this.membership.suspend(),
    });
    this.link = new CoordinatorLink(cluster, options.groupId);
    this.offsets = new GroupOffsets(cluster, this.link, options.groupId);
    this.reader = new AssignedReader(cluster, options, {
      available: () => this.polls.maybeSettle(),
      failed: (failure) => this.fail(failure),
      outOfRange: (partition) => this.starts.reset(partition),
      cut: (partition, end) => {
        this.observer.cut?.(partition, end?.offset);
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

  // ------------------------------------------------------------ the application's side

  /** Takes the place of an earlier one. The group is entered with the next poll. */
  subscribe(choice: SubscriptionChoice): void {
    if ("serverPattern" in choice && this.options.protocol !== "consumer") {
      throw new RangeError(
        "only the consumer protocol lets the coordinator match a pattern: use that, or a pattern that the client matches",
      );
    }
    this.subscription.choose(choice);
    this.membership.refreshed();
  }

  /** Up to `maxPollRecords`, as soon as there are any; none when the time is up. One at a time. */
  poll(maxWaitMs: number, done: Polled<ConsumedRecord>): void {
    const isThere = (): boolean => this.reader.hasRecords;
    const hand = () => this.reader.hand(this.options.maxPollRecords);
    this.enterPoll(maxWaitMs, { isThere, hand }, done);
  }

  /** The same with whole batches, as they lie in the log, of partitions that `choice` takes. */
  pollBatches(maxWaitMs: number, choice: BatchChoice, done: Polled<HandedBatches>): void {
    const isThere = (): boolean => this.reader.hasBatches(choice);
    this.enterPoll(maxWaitMs, { isThere, hand: () => this.reader.handBatches(choice) }, done);
  }

  /** Has the group share out its partitions anew. */
  rejoin(reason: string): void {
    if (!this.isClosed) this.membership.rejoin?.(reason);
  }

  /** Whether it is in the group still: then the observer hears `alive`. */
  confirm(): void {
    this.membership.confirm?.();
  }

  /** A poll that is under way ends with what there is. */
  wake(): void {
    this.polls.wake();
  }

  /** What a poll takes may have changed. */
  chooseAgain(): void {
    this.polls.maybeSettle();
  }

  private enterPoll<T>(maxWaitMs: number, wanted: Wanted<T>, done: Polled<T>): void {
    this.polls.arrive();
    this.maybeAutoCommit();
    if (!this.isClosed) this.join();
    this.polls.enter(maxWaitMs, wanted, done);
  }

  /** Waits for the topics of a pattern: a member without topics would get no partitions. */
  private join(): void {
    this.wantsToJoin = !this.subscription.isKnown;
    if (!this.wantsToJoin) this.membership.resume();
  }

  get identity(): Identity {
    return this.membership.identity;
  }

  /** In the group, and every change of what is owned has been told. */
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

  /** False when the partition is not ours. */
  seek(partition: TopicPartition, offset: number): boolean {
    const held = this.partition(partition);
    if (held !== undefined) this.reader.seek(held, offset);
    return held !== undefined;
  }

  /** Of the next record that a poll will give; undefined: not ours, or not known yet. */
  position(partition: TopicPartition): number | undefined {
    return this.partition(partition)?.position;
  }

  /**
   * Commits these offsets, or where all owned partitions stand. `persistent`: tried again where that
   * may help. `done` hears why it was not done.
   */
  commit(
    offsets: readonly OffsetToCommit[] | undefined,
    { persistent }: { readonly persistent: boolean },
    done: CommitDone,
  ): void {
    this.commits.commit(offsets, persistent, done);
  }

  /** What a producer needs to commit these offsets in its transaction, or where all owned partitions stand. */
  forTransaction(offsets?: readonly OffsetToCommit[]): OffsetsInTransaction {
    if (this.options.autoCommit) {
      throw new RangeError(
        "a consumer whose offsets are committed in transactions must not commit them by itself: set autoCommit to false",
      );
    }
    return this.commits.forTransaction(offsets);
  }

  /** What the group has committed, by the key of the partition. */
  committed(
    partitions: readonly TopicPartition[],
    done: Parameters<GroupOffsets["committed"]>[2],
  ): void {
    this.offsets.committed(partitions, this.namedWhenFetching(), done);
  }

  /** Gives everything up and leaves the group. What was read and not committed is, if that is wanted. */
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

  // ------------------------------------------------------------ what the membership tells

  private release(
    partitions: readonly TopicPartition[],
    kind: ReleaseKind,
    done: () => void,
  ): void {
    // What is lost is not read any further, even before the application hears of it.
    if (kind === "lost") for (const partition of partitions) this.reader.remove(partition);
    this.polls.whenPolled((finished) => {
      // The group may have gone on without us while the application took its time.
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
    const tell = (): void => {
      if (this.listener.revoked === undefined) return done();
      this.listener.revoked(partitions, done);
    };
    if (!this.options.autoCommit) return tell();
    this.commit(undefined, { persistent: false }, tell);
  }

  private takeOver(partitions: readonly TopicPartition[], done: () => void): void {
    this.polls.whenPolled((finished) => {
      const added = partitions.map((partition) => this.reader.add(partition));
      const begin = (): void => {
        // The listener may have sought: what has a position keeps it.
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
