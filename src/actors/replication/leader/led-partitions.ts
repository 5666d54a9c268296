// The partitions of this node that are followed through this replicator, on whichever worker they are. Each is
// under one standing watch for all who follow it here.

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import { partitionRef, placePartition } from "../../partition/messages.ts";
import type { ArgsOf, ReplicatorOutbox } from "../events.ts";
import type { LedPartition, Subscription } from "./subscription.ts";

const UNWATCHED = -1;

export class LedPartitions {
  readonly #out: ReplicatorOutbox;
  readonly #partitions = new Map<string, LedPartition>();

  constructor(out: ReplicatorOutbox) {
    this.#out = out;
  }

  get(topicId: string, index: number): LedPartition {
    const ref = partitionRef(topicId, index);
    let partition = this.#partitions.get(ref.key);
    if (partition === undefined) {
      const unknown = { logEndOffset: 0, highWatermark: -1, logStartOffset: 0 };
      const nobody = { followers: new Set<Subscription>(), reader: undefined };
      partition = { ref, watchedEpoch: UNWATCHED, ...unknown, ...nobody };
      this.#partitions.set(ref.key, partition);
    }
    return partition;
  }

  left(partition: LedPartition, follower: Subscription): void {
    partition.followers.delete(follower);
    if (partition.followers.size > 0) return;
    this.#partitions.delete(partition.ref.key);
    if (partition.watchedEpoch === UNWATCHED) return;
    this.#out.tell(partition.ref, "unwatchLog", { watcher: this.#out.self });
  }

  /** Told at once if there is more than it has heard of by then, so no news is lost. */
  watch(partition: LedPartition, leaderEpoch: number): void {
    if (partition.watchedEpoch >= leaderEpoch) return;
    partition.watchedEpoch = leaderEpoch;
    this.#out.tell(partition.ref, "watchLog", { watcher: this.#out.self, leaderEpoch });
  }

  /** Whom the news concerns; none when it is of a watch that has been replaced. */
  grown(args: ArgsOf<"logGrown">): readonly Subscription[] {
    const partition = this.#partitions.get(args.partition);
    if (partition === undefined || args.leaderEpoch < partition.watchedEpoch) return [];
    if (args.errorCode === ErrorCode.NONE) {
      partition.logEndOffset = args.logEndOffset;
      partition.highWatermark = args.highWatermark;
      partition.logStartOffset = args.logStartOffset;
    } else partition.watchedEpoch = UNWATCHED;
    return [...partition.followers];
  }

  /** Those on a worker that has begun anew. */
  on(workerIndex: number): readonly Subscription[] {
    const { workerCount } = this.#out;
    const theirs = [...this.#partitions.values()].filter(
      ({ ref }) => placePartition(ref.key, workerCount) === workerIndex,
    );
    return theirs.flatMap(({ followers }) => [...followers]);
  }
}
