// A client that writes raw Produce requests to test idempotence. It resends one of its last five
// batches, which must get its original offset. It also writes with a stale epoch, which must be
// rejected.

import { ClientConnection } from "../../../clients/node/src/connection.ts";
import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import {
  ProduceRequest,
  ProduceResponse,
} from "../../../protocol/src/kafka/messages/00-produce.ts";
import {
  InitProducerIdRequest,
  InitProducerIdResponse,
} from "../../../protocol/src/kafka/messages/22-init-producer-id.ts";
import { buildBatch } from "../../../protocol/src/kafka/record-batch.ts";
import type { Infer } from "../../../protocol/src/kafka/schema.ts";
import { checkPlace } from "../checkers/fetched-bytes.ts";
import type { Send } from "./history.ts";
import type { SimClient } from "./sim-client.ts";

const WINDOW = 5;
const produceApi = { request: ProduceRequest, response: ProduceResponse };
const initApi = { request: InitProducerIdRequest, response: InitProducerIdResponse };

type AckedBatch = {
  readonly bytes: Uint8Array;
  readonly baseOffset: number;
  readonly deaths: number;
};
type ProduceResult = { readonly errorCode: number; readonly baseOffset: number };

export class ResendingClient {
  quiet = false;
  /** The world doesn't wait for this client's records. */
  readonly underWay = 0;
  private readonly client: SimClient;
  private readonly meanPauseMs: number;
  private readonly topic: string;
  private readonly index: number;
  private connection: ClientConnection | undefined;
  private producerId = -1;
  private epoch = 0;
  private sequence = 0;
  private window: AckedBatch[] = [];
  private number = 0;

  constructor(client: SimClient, meanPauseMs: number) {
    this.client = client;
    this.meanPauseMs = meanPauseMs;
    const { prng, stage } = client;
    const topic = prng.pick(stage.topics);
    this.topic = topic.name;
    this.index = prng.below(topic.partitions);
    client.learn(() => this.begin());
  }

  /** Starts over with a new producer id on a new connection. */
  private begin(): void {
    const { client } = this;
    this.connection?.close();
    this.window = [];
    this.sequence = 0;
    this.epoch = 0;
    this.number += 1;
    const { requestTimeoutMs, broker } = client.stage;
    const options = { clientId: client.name, requestTimeoutMs, responseBytesMax: 1 << 24 };
    const connection = new ClientConnection(client.ports, broker, options, () => {
      if (this.connection === connection) this.later(() => this.begin());
    });
    this.connection = connection;
    const body = { transactionalId: null, transactionTimeoutMs: 60_000 };
    connection.request(initApi, body, (outcome) => {
      if (this.connection !== connection || !outcome.ok) return;
      if (outcome.value.errorCode !== ErrorCode.NONE) return this.later(() => this.begin());
      this.producerId = outcome.value.producerId;
      this.act();
    });
  }

  /** Runs `run` after a random pause, unless the client has started over by then. */
  private later(run: () => void): void {
    const { clock, prng } = this.client;
    const { number } = this;
    clock.startTimer(this.meanPauseMs * 2 * prng.float(), () => {
      if (this.number === number) run();
    });
  }

  private act(): void {
    if (this.quiet) return this.later(() => this.act());
    const { prng } = this.client;
    if (this.window.length > 0 && prng.below(3) === 0) this.resend();
    else if (this.window.length > 0 && prng.below(8) === 0) this.sendStaleEpoch();
    else this.sendNew();
  }

  private sendNew(): void {
    const { client, topic, index } = this;
    const { history, verdict } = client.stage;
    const from = this.sender();
    const sends = Array.from({ length: client.prng.between(1, 3) }, () =>
      history.newSend({ topic, index }, from, client.clock.wallMs()),
    );
    const bytes = this.batch(sends, this.epoch, this.sequence);
    const deaths = client.stage.deaths();
    this.produce(bytes, (answer) => {
      const taken = answer?.errorCode === ErrorCode.NONE;
      sends.forEach((send, at) => {
        const nowMs = client.nowMs();
        if (!taken) return history.settle(send, { kind: "unknown", code: "" }, nowMs);
        const offset = answer.baseOffset + at;
        history.settle(send, { kind: "ok", offset }, nowMs);
        checkPlace(verdict, history.partition(topic, index), offset, send);
      });
      if (!taken) return this.later(() => this.begin());
      this.sequence += sends.length;
      this.window = [...this.window, { bytes, baseOffset: answer.baseOffset, deaths }].slice(
        -WINDOW,
      );
      this.later(() => this.act());
    });
  }

  private resend(): void {
    const { client } = this;
    const { verdict, history } = client.stage;
    const acked = client.prng.pick(this.window);
    const newest = this.window.at(-1) === acked;
    const partition = history.partition(this.topic, this.index);
    const { lossGeneration } = partition;
    this.produce(acked.bytes, (answer) => {
      if (answer === undefined) return this.later(() => this.begin());
      // As in Kafka, a producer snapshot keeps only each producer's last batch.
      const remembered = newest || acked.deaths === client.stage.deaths();
      if (remembered && partition.lossGeneration === lossGeneration && !isTransient(answer)) {
        const same = answer.errorCode === ErrorCode.NONE && answer.baseOffset === acked.baseOffset;
        verdict.hold(same, "a resent batch gets its original offset", () => {
          const { errorCode, baseOffset } = answer;
          const was = `was at ${acked.baseOffset}`;
          return `${partition.name}: ${was}, got error ${errorCode} and offset ${baseOffset}`;
        });
      }
      if (answer.errorCode === ErrorCode.NONE) this.later(() => this.act());
      else this.later(() => this.begin());
    });
  }

  /** Bumps the epoch with one batch, then sends another with the old epoch. */
  private sendStaleEpoch(): void {
    const { client, topic, index } = this;
    const { history, verdict } = client.stage;
    const before = { epoch: this.epoch, sequence: this.sequence };
    this.epoch += 1;
    this.sequence = 0;
    this.window = [];
    const from = this.sender();
    const { lossGeneration } = history.partition(topic, index);
    const raised = history.newSend({ topic, index }, from, client.clock.wallMs());
    this.produce(this.batch([raised], this.epoch, 0), (answer) => {
      const taken = answer?.errorCode === ErrorCode.NONE;
      const nowMs = client.nowMs();
      if (!taken) {
        history.settle(raised, { kind: "unknown", code: "" }, nowMs);
        return this.later(() => this.begin());
      }
      history.settle(raised, { kind: "ok", offset: answer.baseOffset }, nowMs);
      this.sequence = 1;
      const stale = history.newSend({ topic, index }, from, client.clock.wallMs());
      this.produce(this.batch([stale], before.epoch, before.sequence), (late) => {
        history.settle(stale, { kind: "unknown", code: "" }, client.nowMs());
        if (late === undefined) return this.later(() => this.begin());
        const partition = history.partition(topic, index);
        const refused = late.errorCode !== ErrorCode.NONE;
        verdict.hold(
          refused || partition.lossGeneration !== lossGeneration,
          "a stale producer epoch is rejected",
          () => `${partition.name}: epoch ${before.epoch} after ${before.epoch + 1} was accepted`,
        );
        if (refused) history.settle(stale, { kind: "refused", code: "" }, client.nowMs());
        this.later(() => this.begin());
      });
    });
  }

  /** Uses one name per producer id, because ordering holds only within an id. */
  private sender(): { name: string; idempotent: boolean; acks: number } {
    return { name: `${this.client.name}.${this.number}`, idempotent: true, acks: -1 };
  }

  private batch(sends: readonly Send[], producerEpoch: number, baseSequence: number): Uint8Array {
    const records = sends.map(({ record }) => record);
    const { producerId } = this;
    return buildBatch(records, { compression: "none", producerId, producerEpoch, baseSequence });
  }

  private produce(bytes: Uint8Array, done: (answer: ProduceResult | undefined) => void): void {
    const { topic, index, connection } = this;
    const topicId = this.client.cluster.topic(topic)?.topicId ?? "";
    const partitionData = [{ index, records: bytes }];
    const body = {
      acks: -1,
      timeoutMs: 30_000,
      topicData: [{ name: topic, topicId, partitionData }],
    };
    connection?.request(produceApi, body, (outcome: Outcome<Infer<typeof ProduceResponse>>) => {
      done(outcome.ok ? outcome.value.responses[0]?.partitionResponses[0] : undefined);
    });
  }
}

/** Errors that mean the partition is temporarily unavailable, and say nothing about the batch. */
function isTransient({ errorCode }: ProduceResult): boolean {
  return (
    errorCode === ErrorCode.NOT_LEADER_OR_FOLLOWER ||
    errorCode === ErrorCode.KAFKA_STORAGE_ERROR ||
    errorCode === ErrorCode.REQUEST_TIMED_OUT ||
    // Timestamps are validated before the duplicate check, and the wall clock may have jumped.
    errorCode === ErrorCode.INVALID_TIMESTAMP ||
    errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION ||
    errorCode === ErrorCode.UNKNOWN_SERVER_ERROR ||
    errorCode === ErrorCode.COORDINATOR_LOAD_IN_PROGRESS ||
    errorCode === ErrorCode.LEADER_NOT_AVAILABLE
  );
}
