// Copies one topic to another exactly once. Each transaction writes copies of committed records and
// commits the input offset. A replacement process resumes from that offset.

import type { Cluster } from "../../../../clients/node/src/cluster.ts";
import { CoordinatorLink } from "../../../../clients/node/src/group/coordinator-link.ts";
import { ZERO_UUID } from "../../../../protocol/src/base/uuid.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  OffsetFetchRequest,
  OffsetFetchResponse,
} from "../../../../protocol/src/kafka/messages/09-offset-fetch.ts";
import { LateRequests } from "./late-requests.ts";
import type { Ledger, Transaction } from "./ledger.ts";
import { readText } from "./ledger.ts";
import type { Chunk } from "./committed-reader.ts";
import { CommittedReader } from "./committed-reader.ts";
import type { TransactionDraw } from "./config.ts";
import { COPIES_TOPIC, MONEY_TOPIC } from "./topics.ts";
import type { TransactionalClient } from "./client.ts";
import type { RequestResult } from "./producer.ts";
import { TransactionalProducer } from "./producer.ts";

const COPIERS = "copiers";
const AGAIN_MS = 100;
const MAX_WAIT_MS = 100;
const RECORDS_MAX = 20;

type CopierSettings = {
  readonly transactionalId: string;
  readonly partitions: readonly number[];
};

export class Copier {
  /** Stops deliberate aborts and replacements, so that copying can finish. */
  quiet = false;
  /** Set once everything is copied. Open transactions finish, and no new ones start. */
  isOver = false;
  readonly client: TransactionalClient;
  readonly ledger: Ledger;
  readonly draw: TransactionDraw;
  readonly settings: CopierSettings;
  readonly late: LateRequests;
  private newest: CopierProcess | undefined;
  private readonly working = new Set<CopierProcess>();

  constructor(
    client: TransactionalClient,
    ledger: Ledger,
    draw: TransactionDraw,
    settings: CopierSettings,
  ) {
    this.client = client;
    this.ledger = ledger;
    this.draw = draw;
    this.settings = settings;
    this.late = new LateRequests(client.prng.stream("late"), draw.latePerMille);
    client.cluster.refresh([MONEY_TOPIC, COPIES_TOPIC], () => this.replace());
    if (draw.zombieMs > 0) this.sometimes(draw.zombieMs);
  }

  /** Number of processes that are in a transaction or waiting for a new epoch. */
  get underWay(): number {
    return this.working.size;
  }

  /** Committed input offsets by partition, as known to the newest process. */
  get positions(): ReadonlyMap<number, number> {
    return this.newest?.positions ?? new Map();
  }

  isNewest(process: CopierProcess): boolean {
    return this.newest === process;
  }

  works(process: CopierProcess, isWorking: boolean): void {
    if (isWorking) this.working.add(process);
    else this.working.delete(process);
  }

  private sometimes(meanMs: number): void {
    this.client.after(meanMs * (0.1 + 1.8 * this.client.prng.float()), () => {
      if (this.quiet) return;
      this.replace();
      this.sometimes(meanMs);
    });
  }

  private replace(): void {
    const process = new CopierProcess(this);
    this.newest = process;
    process.begin();
  }
}

class CopierProcess {
  readonly positions = new Map<number, number>();
  private readonly owner: Copier;
  private readonly producer: TransactionalProducer;
  private readonly reader: CommittedReader;
  private readonly group: CoordinatorLink;
  private turn = 0;

  constructor(owner: Copier) {
    const { client, draw, settings, late } = owner;
    const { timeoutMs, protocol, attemptsMax } = draw;
    const { transactionalId } = settings;
    this.owner = owner;
    this.producer = new TransactionalProducer(
      client,
      { transactionalId, timeoutMs, protocol, attemptsMax },
      late,
    );
    this.reader = new CommittedReader(client, MAX_WAIT_MS);
    this.group = new CoordinatorLink(client.cluster, COPIERS);
  }

  begin(): void {
    this.positions.clear();
    this.owner.works(this, true);
    this.producer.begin("fresh", (isDone) => {
      if (isDone) this.next();
      else this.again();
    });
  }

  /** Starts over, unless this process has been replaced. */
  private again(): void {
    const { owner } = this;
    if (owner.isNewest(this)) owner.client.after(AGAIN_MS, () => this.begin());
    else owner.works(this, false);
  }

  private next(): void {
    const { owner } = this;
    owner.works(this, false);
    if (owner.isOver) return;
    const { partitions } = owner.settings;
    const index = partitions[this.turn++ % partitions.length];
    if (index === undefined) return;
    const offset = this.positions.get(index);
    if (offset === undefined) return this.learn(index);
    this.reader.read({ topic: MONEY_TOPIC, index, offset }, (chunk) => {
      const isNew = chunk !== undefined && chunk.nextOffset > offset;
      if (isNew && !owner.isOver) this.copy(index, chunk);
      else owner.client.after(1, () => this.next());
    });
  }

  private learn(index: number): void {
    const { client } = this.owner;
    const place = { groupId: COPIERS, topic: MONEY_TOPIC, index };
    stableOffset(client.cluster, this.group, place, (offset) => {
      if (offset !== undefined) this.positions.set(index, Math.max(0, offset));
      client.after(offset === undefined ? AGAIN_MS : 1, () => this.next());
    });
  }

  private copy(index: number, chunk: Chunk): void {
    const { producer, owner } = this;
    const { ledger, settings } = owner;
    owner.works(this, true);
    const transaction = ledger.begin(settings.transactionalId);
    const records = chunk.records.slice(0, RECORDS_MAX);
    const isPart = records.length < chunk.records.length;
    const offset = isPart ? records.at(-1)!.offset + 1 : chunk.nextOffset;
    const texts = records.map(({ text }) => {
      return transaction.write(COPIES_TOPIC, index, readText(text)?.amount ?? 0, text);
    });
    const commit = (result: RequestResult): void => {
      if (result !== "done") return this.end(transaction, index, offset, false);
      const read = { groupId: COPIERS, topic: MONEY_TOPIC, index, offset };
      producer.commitOffset(read, (noted) => {
        this.end(transaction, index, offset, noted === "done");
      });
    };
    if (texts.length === 0) commit("done");
    else producer.write(COPIES_TOPIC, index, texts, commit);
  }

  private end(transaction: Transaction, index: number, offset: number, isWhole: boolean): void {
    const { client, draw, quiet } = this.owner;
    const isCommit = isWhole && (quiet || client.prng.below(1_000) >= draw.abortPerMille);
    if (isCommit) transaction.commitRequested(client.nowMs());
    this.producer.end(isCommit, (result) => {
      if (result === "done") transaction.settle(isCommit ? "committed" : "aborted");
      else if (result === "refused" && isCommit) transaction.settle("aborted");
      if (result === "done" && isCommit) this.positions.set(index, offset);
      if (result === "done" && !this.producer.mustRenew) this.next();
      else this.again();
    });
  }
}

// Offsets are fetched with `requireStable`, which waits for open transactions (KIP-447).

const fetchApi = { request: OffsetFetchRequest, response: OffsetFetchResponse };
const BATCHED_FROM_VERSION = 8;
const IDS_FROM_VERSION = 10;

type GroupPlace = {
  readonly groupId: string;
  readonly topic: string;
  readonly index: number;
};

/**
 * Calls `done` with -1 if no offset is committed, or undefined if the request failed or the offset
 * isn't stable yet.
 */
function stableOffset(
  cluster: Cluster,
  link: CoordinatorLink,
  { groupId, topic, index }: GroupPlace,
  done: (offset: number | undefined) => void,
): void {
  const topicId = cluster.topic(topic)?.topicId;
  if (topicId === undefined) return cluster.refresh([topic], () => done(undefined));
  const body = (version: number) => {
    const partitionIndexes = [index];
    if (version < BATCHED_FROM_VERSION) {
      return { groupId, topics: [{ name: topic, partitionIndexes }], requireStable: true };
    }
    const named = version < IDS_FROM_VERSION ? { name: topic } : { topicId };
    const topics = [{ name: "", topicId: ZERO_UUID, ...named, partitionIndexes }];
    return { groups: [{ groupId, topics }], requireStable: true };
  };
  link.call(fetchApi, body, (outcome) => {
    const answer = outcome.ok ? (outcome.value.groups[0] ?? outcome.value) : undefined;
    const partition = answer?.topics[0]?.partitions[0];
    const isOk = answer?.errorCode === ErrorCode.NONE && partition?.errorCode === ErrorCode.NONE;
    if (!isOk) link.forget();
    done(isOk ? Number(partition.committedOffset) : undefined);
  });
}
