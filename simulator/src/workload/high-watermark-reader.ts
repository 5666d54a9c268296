// Fetches the records topic from every node, leader or not. It checks that a high watermark never
// decreases under one leader and never exceeds the replicated records, and that a node doesn't
// serve partitions that moved while it was paused.

import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import { FetchRequest, FetchResponse } from "../../../protocol/src/kafka/messages/01-fetch.ts";
import { REPLACED_WITHIN_MS } from "../../../src/runtime/awake-clock.ts";
import type { ReplicaWatch } from "../checkers/replica-watch.ts";
import type { SimNode } from "../worlds/sim-node.ts";
import type { Verdict } from "../core/verdict.ts";
import type { ClusterClient } from "./cluster-clients.ts";
import { CLIENT_PORT, RECORDS_TOPIC } from "./cluster-clients.ts";

const PAUSE_MS = 150;
const fetchApi = { request: FetchRequest, response: FetchResponse };

export type ReadNodes = {
  readonly verdict: Verdict;
  readonly nowMs: () => number;
  readonly nodes: readonly SimNode[];
  readonly watch: ReplicaWatch;
};

export class HighWatermarkReader {
  readonly #client: ClusterClient;
  readonly #about: ReadNodes;
  /** Last high watermark by partition and leader epoch. */
  readonly #highWatermarks = new Map<string, number>();

  constructor(client: ClusterClient, about: ReadNodes) {
    this.#client = client;
    this.#about = about;
  }

  begin(): void {
    const { cluster } = this.#client;
    for (const [at, { name }] of this.#about.nodes.entries()) {
      cluster.introduce(at + 1, { host: name, port: CLIENT_PORT });
    }
    cluster.refresh([RECORDS_TOPIC], () => {
      for (let nodeId = 1; nodeId <= this.#about.nodes.length; nodeId++) this.#read(nodeId, 0);
    });
  }

  end(): void {
    this.#client.life.end();
  }

  #read(nodeId: number, turn: number): void {
    const { life, cluster } = this.#client;
    const { nodes, watch, nowMs } = this.#about;
    const next = (): void =>
      void life.after(PAUSE_MS, "read elsewhere", () => this.#read(nodeId, turn + 1));
    const partition = turn % nodes.length;
    const known = watch.leaderOf(partition);
    const topicId = cluster.topic(RECORDS_TOPIC)?.topicId;
    if (known === undefined || topicId === undefined) return next();
    // Send no epoch to a non-leader, which must reject the fetch regardless.
    const currentLeaderEpoch = known.leader === nodeId ? known.leaderEpoch : -1;
    const position = { partition, currentLeaderEpoch, fetchOffset: 0, partitionMaxBytes: 1 };
    const topics = [{ topic: RECORDS_TOPIC, topicId, partitions: [position] }];
    const askedMs = nowMs();
    cluster.callBroker(nodeId, fetchApi, { maxWaitMs: 0, minBytes: 1, topics }, (outcome) => {
      const answer = outcome.ok ? outcome.value.responses[0]?.partitions[0] : undefined;
      if (answer?.errorCode === ErrorCode.NONE) {
        this.#mayServe(nodeId, partition, askedMs);
        if (currentLeaderEpoch >= 0) {
          this.#checkHighWatermark(partition, currentLeaderEpoch, Number(answer.highWatermark));
        }
      }
      next();
    });
  }

  #mayServe(nodeId: number, partition: number, askedMs: number): void {
    const { nodes, watch, verdict } = this.#about;
    const { lastPause } = nodes[nodeId - 1]!;
    const { leader, sinceMs } = watch.leaderOf(partition)!;
    if (lastPause === undefined) return;
    const { fromMs, toMs } = lastPause;
    // A node doesn't detect shorter pauses, because it can't be replaced that quickly.
    if (toMs - fromMs < REPLACED_WITHIN_MS) return;
    // A request sent before the pause may also have been served before it.
    const isOver = askedMs > fromMs && leader !== nodeId && sinceMs < toMs;
    verdict.hold(!isOver, "a paused leader serves no partition that has moved", () => {
      return `node ${nodeId} served ${partition}, which ${leader} has led since ${sinceMs} ms`;
    });
  }

  #checkHighWatermark(partition: number, leaderEpoch: number, highWatermark: number): void {
    const { watch, verdict } = this.#about;
    const key = `${partition} in epoch ${leaderEpoch}`;
    const before = this.#highWatermarks.get(key) ?? 0;
    this.#highWatermarks.set(key, highWatermark);
    const what = "a high watermark never decreases under one leader";
    verdict.hold(before <= highWatermark, what, () => `${key}: ${before}, then ${highWatermark}`);
    if (highWatermark > 0) watch.visible(partition, highWatermark - 1);
  }
}
