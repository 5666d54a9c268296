// A transactional producer that sends raw protocol requests. Unlike a real client, it can keep
// running after it's fenced, and can have requests from earlier transactions arrive late.

import type { Outcome } from "../../../../protocol/src/base/outcome.ts";
import type { ApiPair } from "../../../../clients/node/src/connection.ts";
import { CoordinatorLink } from "../../../../clients/node/src/group/coordinator-link.ts";
import { buildBatch } from "../../../../protocol/src/kafka/record-batch.ts";
import { TRANSACTION_VERSION } from "../../../../src/metadata/features.ts";
import { describeError, ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { Draft, Infer, Message, Shape } from "../../../../protocol/src/kafka/schema.ts";
import * as apis from "./apis.ts";
import type { LateRequests } from "./late-requests.ts";
import { ZombieCoordinator } from "./zombie-coordinator.ts";
import type { TransactionalClient } from "./client.ts";

/**
 * In the `old` protocol, partitions are added explicitly before writing, and one epoch covers many
 * transactions.
 */
export type TransactionProtocol = "old" | "new";

export type ProducerSettings = {
  readonly transactionalId: string;
  readonly timeoutMs: number;
  readonly protocol: TransactionProtocol | "asTold";
  readonly attemptsMax: number;
};

/**
 * `code` is the last response's error code, or undefined without a response. `isOpen` is true if an
 * earlier attempt may have succeeded.
 */
type LastResponse = { readonly code: number | undefined; readonly isOpen: boolean };

export type RequestResult = "done" | "refused" | "unknown";

const PRODUCE_TIMEOUT_MS = 5_000;

export class TransactionalProducer {
  /** True if the producer needs a new epoch before its next transaction. */
  mustRenew = false;
  private readonly client: TransactionalClient;
  private readonly settings: ProducerSettings;
  private readonly late: LateRequests;
  private readonly lateSlot: number;
  private readonly zombieCoordinator: ZombieCoordinator;
  /** Protocol of the current transaction. */
  private protocol: TransactionProtocol = "new";
  private identity = { producerId: -1, producerEpoch: -1 };
  private readonly sequences = new Map<string, number>();
  private readonly added = new Set<string>();
  private coordinatorId: number | undefined;
  private readonly groups = new Map<string, CoordinatorLink>();

  constructor(client: TransactionalClient, settings: ProducerSettings, late: LateRequests) {
    this.client = client;
    this.settings = settings;
    this.late = late;
    this.lateSlot = client.cluster.openSlot();
    this.zombieCoordinator = new ZombieCoordinator(client, late.perMille);
  }

  /**
   * Gets a new epoch, which ends any transaction left open. `fresh` starts without a producer id,
   * like a new process.
   */
  begin(how: "fresh" | "renewed", done: (isDone: boolean) => void): void {
    const { transactionalId, timeoutMs: transactionTimeoutMs } = this.settings;
    const known = how === "renewed" ? this.identity : { producerId: -1, producerEpoch: -1 };
    this.retry(
      (respond) =>
        this.askCoordinator(
          apis.initProducerId,
          { transactionalId, transactionTimeoutMs, ...known },
          "never",
          (outcome) => {
            const code = outcome.ok ? outcome.value.errorCode : undefined;
            if (outcome.ok && code === ErrorCode.NONE) this.become(outcome.value);
            respond(code);
          },
        ),
      ({ code }) => {
        this.mustRenew = false;
        this.chooseProtocol();
        done(code === ErrorCode.NONE);
      },
    );
  }

  /** Like real clients, switches protocols only between transactions. */
  private chooseProtocol(): void {
    const { protocol } = this.settings;
    const isNew = this.client.cluster.featureLevel(TRANSACTION_VERSION) >= 2;
    this.protocol = protocol === "asTold" ? (isNew ? "new" : "old") : protocol;
  }

  private become({ producerId, producerEpoch }: { producerId: number; producerEpoch: number }) {
    this.identity = { producerId, producerEpoch };
    this.sequences.clear();
  }

  /** Writes the texts as one batch. At most one write per partition may be in flight. */
  write(
    topic: string,
    index: number,
    texts: readonly string[],
    done: (result: RequestResult) => void,
  ): void {
    const { protocol } = this;
    const { transactionalId } = this.settings;
    const key = `${topic}-${index}`;
    if (protocol === "old" && !this.added.has(key)) {
      return this.addPartition(topic, index, (result) => {
        if (result !== "done") return done(result);
        this.added.add(key);
        this.write(topic, index, texts, done);
      });
    }
    const baseSequence = this.sequences.get(key) ?? 0;
    this.sequences.set(key, baseSequence + texts.length);
    const timestampMs = this.client.cluster.ports.clock.wallMs();
    const drafts = texts.map((text) => {
      const value = new TextEncoder().encode(text);
      // Unique keys keep compaction from removing any record.
      return { key: value, value, timestampMs };
    });
    const { producerId } = this.identity;
    const records = buildBatch(drafts, { ...this.identity, baseSequence, transactional: true });
    let leaderId = -1;
    this.retry(
      (respond) => {
        const info = this.client.cluster.topic(topic);
        leaderId = info?.partitions.get(index)?.leaderId ?? -1;
        const again = (): void => this.client.cluster.refresh([topic], () => respond(undefined));
        if (info === undefined || leaderId < 0) return again();
        const partitionData = [{ index, records }];
        const topicData = [{ name: topic, topicId: info.topicId, partitionData }];
        const body = { transactionalId, acks: -1, timeoutMs: PRODUCE_TIMEOUT_MS, topicData };
        this.ask(leaderId, apis.produce[protocol], body, "often", (outcome) => {
          const answer = outcome.ok
            ? outcome.value.responses[0]?.partitionResponses[0]?.errorCode
            : undefined;
          if (answer !== undefined && !isRetriable(answer)) respond(answer);
          else this.client.cluster.refresh([topic], () => respond(answer));
        });
      },
      (answer) => {
        const result = this.resultOf(answer);
        if (result === "done") {
          this.zombieCoordinator.sometimesEnd(producerId, { leaderId, topic, index });
        }
        done(result);
      },
    );
  }

  private addPartition(topic: string, index: number, done: (result: RequestResult) => void): void {
    const body = {
      v3AndBelowTransactionalId: this.settings.transactionalId,
      v3AndBelowProducerId: this.identity.producerId,
      v3AndBelowProducerEpoch: this.identity.producerEpoch,
      v3AndBelowTopics: [{ name: topic, partitions: [index] }],
    };
    this.retry(
      (respond) =>
        this.askCoordinator(apis.addPartitions, body, "often", (outcome) =>
          respond(
            outcome.ok
              ? outcome.value.resultsByTopicV3AndBelow[0]?.resultsByPartition[0]?.partitionErrorCode
              : undefined,
          ),
        ),
      (answer) => done(this.resultOf(answer)),
    );
  }

  /** Commits a group's offset as part of the transaction. */
  commitOffset(
    { groupId, topic, index, offset }: apis.OffsetInGroup,
    done: (result: RequestResult) => void,
  ): void {
    const { protocol } = this;
    const { transactionalId } = this.settings;
    const group = `group ${groupId}`;
    if (protocol === "old" && !this.added.has(group)) {
      const body = { transactionalId, ...this.identity, groupId };
      return this.retry(
        (respond) =>
          this.askCoordinator(apis.addOffsets, body, "often", (outcome) =>
            respond(outcome.ok ? outcome.value.errorCode : undefined),
          ),
        (answer) => {
          const result = this.resultOf(answer);
          if (result !== "done") return done(result);
          this.added.add(group);
          this.commitOffset({ groupId, topic, index, offset }, done);
        },
      );
    }
    const partition = {
      partitionIndex: index,
      committedOffset: BigInt(offset),
      committedMetadata: "",
    };
    const topics = [{ name: topic, partitions: [partition] }];
    const body = { transactionalId, groupId, ...this.identity, topics };
    const link = this.groups.get(groupId) ?? new CoordinatorLink(this.client.cluster, groupId);
    this.groups.set(groupId, link);
    this.retry(
      (respond) =>
        this.send<Infer<typeof apis.commitOffsets.new.response>>(
          (answered) => link.call(apis.commitOffsets[protocol], body, answered),
          "often",
          (outcome) => {
            const code = outcome.ok ? outcome.value.topics[0]?.partitions[0]?.errorCode : undefined;
            if (code !== ErrorCode.NONE) link.forget();
            respond(code);
          },
        ),
      (answer) => done(this.resultOf(answer)),
    );
  }

  /** `refused` means that no attempt of this request took effect. */
  end(isCommit: boolean, done: (result: RequestResult) => void): void {
    const { protocol } = this;
    const { transactionalId } = this.settings;
    this.late.passTransaction();
    if (protocol === "old" && this.added.size === 0) return done("done");
    const body = { transactionalId, ...this.identity, committed: isCommit };
    this.retry(
      (respond) =>
        this.askCoordinator(apis.endTransaction[protocol], body, "often", (outcome) => {
          const code = outcome.ok ? outcome.value.errorCode : undefined;
          if (outcome.ok && code === ErrorCode.NONE && protocol === "new") {
            this.become(outcome.value);
          }
          respond(code);
        }),
      (answer) => {
        this.added.clear();
        this.chooseProtocol();
        // This epoch's markers may still be in flight. They would end a new-protocol transaction,
        // which writes without contacting the coordinator first.
        if (protocol === "old" && this.protocol === "new") this.mustRenew = true;
        done(this.resultOf(answer));
      },
    );
  }

  // Requests

  private resultOf({ code, isOpen }: LastResponse): RequestResult {
    if (code === ErrorCode.NONE || code === ErrorCode.DUPLICATE_SEQUENCE_NUMBER) return "done";
    this.mustRenew = true;
    return code === undefined || isRetriable(code) || isOpen ? "unknown" : "refused";
  }

  /** Retries until the response isn't retriable or the attempts run out. */
  private retry(
    ask: (respond: (code?: number) => void) => void,
    done: (answer: LastResponse) => void,
  ) {
    const { cluster } = this.client;
    let attempts = 0;
    const attempt = (): void =>
      ask((code) => {
        attempts += 1;
        const isLast = attempts >= this.settings.attemptsMax || cluster.isClosed;
        const isFinal = code !== undefined && !isRetriable(code);
        if (isFinal || isLast) return done({ code, isOpen: attempts > 1 });
        cluster.backOff(attempts, attempt);
      });
    attempt();
  }

  private askCoordinator<Q extends Shape, R extends Shape>(
    api: ApiPair<Q, R>,
    body: Draft<Message<Q>>,
    lateness: "often" | "never",
    done: (outcome: Outcome<Infer<Message<R>>>) => void,
  ): void {
    const { coordinatorId } = this;
    if (coordinatorId !== undefined) {
      return this.ask(coordinatorId, api, body, lateness, (outcome) => {
        const code = outcome.ok ? (outcome.value as { errorCode?: number }).errorCode : undefined;
        if (code === undefined || isRetriable(code)) this.coordinatorId = undefined;
        done(outcome);
      });
    }
    const { cluster } = this.client;
    apis.findCoordinator(cluster, this.settings.transactionalId, (found) => {
      if (!found.ok) return done(found);
      this.coordinatorId = found.value;
      this.askCoordinator(api, body, lateness, done);
    });
  }

  private ask<Q extends Shape, R extends Shape>(
    nodeId: number,
    api: ApiPair<Q, R>,
    body: Draft<Message<Q>>,
    lateness: "often" | "never",
    done: (outcome: Outcome<Infer<Message<R>>>) => void,
  ): void {
    const { cluster } = this.client;
    const slot = { slot: this.lateSlot };
    this.send(
      (answered, isLate) => cluster.callBroker(nodeId, api, body, answered, isLate ? slot : {}),
      lateness,
      done,
    );
  }

  /** In the old protocol, only a new epoch distinguishes a late request from a current one. */
  private send<T>(
    send: (answered: (outcome: Outcome<T>) => void, isLate: boolean) => void,
    lateness: "often" | "never",
    done: (outcome: Outcome<T>) => void,
  ): void {
    const how = lateness === "never" ? "none" : this.late.draw();
    if (how !== "none") {
      this.late.hold(() => send(() => {}, true));
      if (this.protocol === "old") this.mustRenew = true;
    }
    if (how !== "late") return send(done, false);
    const lost = { ok: false, fault: "timeout", detail: "held back by the network" } as const;
    this.client.after(1, () => done(lost));
  }
}

function isRetriable(code: number): boolean {
  return describeError(code).retriable;
}
