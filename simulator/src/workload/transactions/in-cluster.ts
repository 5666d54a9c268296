// Runs the transactional workload in a cluster world. Its clients bootstrap from different nodes.

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  MetadataRequest,
  MetadataResponse,
} from "../../../../protocol/src/kafka/messages/03-metadata.ts";
import { REPLICAS } from "../../worlds/cluster/plan.ts";
import type { Freezer } from "../../core/freezer.ts";
import type { TransactionDraw } from "./config.ts";
import { transactionEpilogue } from "./epilogue.ts";
import type { TransactionStage } from "./epilogue.ts";
import { transactionTopics } from "./topics.ts";
import { TransactionWork } from "./workload.ts";
import type { TransactionalClient } from "./client.ts";
import type { ClusterClient } from "../cluster-clients.ts";

const TOPICS_WITHIN_MS = 60_000;
const AGAIN_MS = 100;
const metadataApi = { request: MetadataRequest, response: MetadataResponse };

/** The parts of the world that this workload needs. */
export type ClusterStage = Omit<TransactionStage, "newClient"> & {
  readonly nodeCount: number;
  nowMs(): number;
  pass(spanMs: number): void;
  newClient(nodeId: number, freezer?: Freezer): ClusterClient;
};

export class ClusterTransactions {
  readonly work: TransactionWork;
  private readonly stage: ClusterStage;
  private readonly working: { quiet: boolean; readonly underWay: number }[] = [];
  private clients = 0;

  constructor(stage: ClusterStage, draw: TransactionDraw) {
    this.stage = stage;
    this.work = new TransactionWork(draw);
    this.makeTopics(draw);
    for (const job of this.work.jobs()) this.working.push(job(this.newClient()));
  }

  quiet(): void {
    for (const each of this.working) each.quiet = true;
  }

  checkFinalState(): void {
    const { stage, working } = this;
    if (stage.verdict.violation !== undefined) return;
    const isOver = (): boolean => working.every(({ underWay }) => underWay === 0);
    stage.mustHappen("every transaction gets a result", isOver, TOPICS_WITHIN_MS);
    // Under-replicated records are invisible, so a reader would stop short of the real end.
    stage.mustHappen(
      "all replicas of transactional topics are in sync",
      this.inSync(),
      TOPICS_WITHIN_MS,
    );
    transactionEpilogue(this.work, { ...stage, newClient: () => this.newClient() });
  }

  private inSync(): () => boolean {
    const { cluster, life } = this.stage.newClient(1);
    const topics = transactionTopics(this.work.draw).map(({ name }) => ({ name }));
    let isWhole = false;
    const look = (): void =>
      void cluster.callAny(metadataApi, { topics }, (outcome) => {
        const all = outcome.ok ? outcome.value.topics.flatMap(({ partitions }) => partitions) : [];
        isWhole =
          all.length > 0 &&
          all.every(({ isrNodes, replicaNodes }) => isrNodes.length === replicaNodes.length);
        if (isWhole) life.end();
        else life.after(AGAIN_MS, "look again", look);
      });
    look();
    return () => isWhole;
  }

  private makeTopics(draw: TransactionDraw): void {
    const { stage } = this;
    const { nodeCount } = stage;
    const { admin, life } = stage.newClient(1);
    const replicationFactor = Math.min(nodeCount, REPLICAS);
    const minInSync = { "min.insync.replicas": String(Math.min(nodeCount, 2)) };
    const topics = transactionTopics(draw).map(({ configs, ...topic }) => {
      return { ...topic, replicationFactor, configs: { ...configs, ...minInSync } };
    });
    let areMade = false;
    admin.createTopics(topics, (outcome) => {
      areMade =
        outcome.ok && outcome.value.topics.every(({ errorCode }) => errorCode === ErrorCode.NONE);
    });
    stage.mustHappen("a healthy cluster creates topics", () => areMade, TOPICS_WITHIN_MS);
    life.end();
  }

  private newClient(): TransactionalClient {
    const { stage } = this;
    const { verdict, nodeCount } = stage;
    const { name, prng, cluster, life } = stage.newClient((this.clients++ % nodeCount) + 1);
    const nowMs = (): number => stage.nowMs();
    const after = (delayMs: number, run: () => void): void =>
      void life.after(Math.max(0.001, delayMs), "transactions", run);
    return { name, prng, cluster, verdict, nowMs, after };
  }
}
