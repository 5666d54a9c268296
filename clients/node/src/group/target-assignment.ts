// The latest target assignment of a member under the consumer protocol. The coordinator identifies
// topics by id, so their names may have to be looked up first.

import type { Cluster } from "../cluster.ts";
import type { TopicPartition } from "./topic-partition.ts";
import { flattened } from "./topic-partition.ts";

type ById = readonly { readonly topicId: string; readonly partitions: readonly number[] }[];

const AGAIN_MS = 200;

export class TargetAssignment {
  private readonly cluster: Cluster;
  private readonly learnt: () => void;
  private target: ById = [];
  private isTaken = true;
  private isAsking = false;

  /** Calls `learnt` after each lookup of topic names. */
  constructor(cluster: Cluster, learnt: () => void) {
    this.cluster = cluster;
    this.learnt = learnt;
  }

  /** True if the target hasn't been fully applied. */
  get isOpen(): boolean {
    return !this.isTaken;
  }

  set(target: ById): void {
    this.target = target;
    this.isTaken = false;
  }

  forget(): void {
    this.target = [];
    this.isTaken = true;
  }

  /** Returns the new target once all its topic names are known, otherwise undefined. */
  take(): readonly TopicPartition[] | undefined {
    if (this.isTaken) return undefined;
    const isWhole = this.target.every(({ topicId }) => this.nameOf(topicId) !== undefined);
    this.isTaken = isWhole;
    if (!isWhole && !this.isAsking) this.ask();
    return isWhole ? this.known() : undefined;
  }

  /** Marks the target as still pending after `take`. */
  putBack(): void {
    this.isTaken = false;
  }

  known(): readonly TopicPartition[] {
    return flattened(
      this.target.flatMap(({ topicId, partitions }) => {
        const topic = this.nameOf(topicId);
        return topic === undefined ? [] : [{ topic, partitions }];
      }),
    );
  }

  private nameOf(topicId: string): string | undefined {
    return this.cluster.topicNames().find((name) => this.cluster.topic(name)?.topicId === topicId);
  }

  private ask(): void {
    this.isAsking = true;
    this.cluster.refresh(null, () => {
      this.cluster.ports.clock.startTimer(AGAIN_MS, () => {
        this.isAsking = false;
        if (!this.cluster.isClosed) this.learnt();
      });
    });
  }
}
