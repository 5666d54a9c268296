// Sends a command's records, with backpressure when too many bytes are in flight.

import { accept } from "../../../clients/node/src/admin/answers.ts";
import type { AdminRequests } from "../../../clients/node/src/admin/requests.ts";
import { deliveryFailure } from "../../../clients/node/src/api/delivery-failure.ts";
import type { ClientError } from "../../../clients/node/src/client-error.ts";
import type { Cluster } from "../../../clients/node/src/cluster.ts";
import type { DeliveryReport } from "../../../clients/node/src/producer-batch.ts";
import type { ProducerOptions } from "../../../clients/node/src/producer.ts";
import { Producer } from "../../../clients/node/src/producer.ts";
import { RecordRouter } from "../../../clients/node/src/record-router.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import {
  MetadataRequest,
  MetadataResponse,
} from "../../../protocol/src/kafka/messages/03-metadata.ts";
import type { TimerHandle } from "../../runtime/ports.ts";
import type { RecordToSend } from "./json-record.ts";

const metadataApi = { request: MetadataRequest, response: MetadataResponse };

const fatalCodes: ReadonlySet<number> = new Set([
  ErrorCode.TOPIC_AUTHORIZATION_FAILED,
  ErrorCode.INVALID_TOPIC_EXCEPTION,
]);

/**
 * Triggers automatic topic creation if the broker allows it. Throws if the topic is invalid or
 * unauthorized.
 */
export async function ensureWritable(requests: AdminRequests, topic: string): Promise<void> {
  const body = { topics: [{ name: topic }], allowAutoTopicCreation: true };
  const { topics } = await requests.any(metadataApi, body, { mayRepeat: true });
  const refused = topics.find(({ errorCode }) => fatalCodes.has(errorCode));
  if (refused !== undefined) accept(refused, topic);
}

/** `failure` is undefined if the record was written. */
export type DeliveryCallback = (failure: ClientError | undefined, offset: number) => void;

const IN_FLIGHT_BYTES_MAX = 32 * 1024 * 1024;
/** Estimated memory per record, in addition to its key and value. */
const RECORD_OVERHEAD_BYTES = 100;
const LINGER_MS = 5;
/** Shorter disruptions, such as a leader change, aren't reported. */
const TROUBLE_MS = 2_000;

export type SenderOptions = ProducerOptions & {
  /** Called once records have been retried for a while. Called again only after a recovery. */
  readonly retried?: (failure: ClientError) => void;
};

/** Retries transient errors until `--timeout`, which is the cluster's request timeout. */
export class RecordSender {
  private readonly cluster: Cluster;
  private readonly producer: Producer;
  private readonly router: RecordRouter;
  private inFlight = 0;
  private inFlightBytes = 0;
  private troubleSinceMs: number | undefined;
  private stopping: TimerHandle | undefined;
  /** The most recently used topic, for error messages. */
  private topic = "";
  private wake: (() => void)[] = [];

  constructor(cluster: Cluster, { retried, ...options }: SenderOptions = {}) {
    this.cluster = cluster;
    const retryWithinMs = cluster.options.requestTimeoutMs;
    const patience = { attemptsMax: Infinity, retryWithinMs };
    this.producer = new Producer(cluster, { lingerMs: LINGER_MS, ...patience, ...options });
    this.router = new RecordRouter(cluster, this.producer, options.attemptsMax);
    if (retried === undefined) return;
    this.producer.retried = (code) => {
      const nowMs = cluster.ports.clock.monotonicMs();
      this.troubleSinceMs ??= nowMs;
      if (nowMs - this.troubleSinceMs < TROUBLE_MS) return;
      this.troubleSinceMs = Infinity;
      retried(deliveryFailure({ kind: "refused", code }, this.topic, cluster));
    };
  }

  send(
    topic: string,
    { partition, timestampMs, ...rest }: RecordToSend,
    onDelivery: DeliveryCallback,
  ): void {
    const record = { ...rest, timestampMs: timestampMs ?? this.cluster.ports.clock.wallMs() };
    const bytes = RECORD_OVERHEAD_BYTES + (rest.key?.length ?? 0) + (rest.value?.length ?? 0);
    this.topic = topic;
    this.inFlight += 1;
    this.inFlightBytes += bytes;
    const delivered = (report: DeliveryReport): void => {
      this.inFlight -= 1;
      this.inFlightBytes -= bytes;
      if (report.kind === "ok") {
        this.troubleSinceMs = undefined;
        onDelivery(undefined, report.offset);
      } else onDelivery(deliveryFailure(report, topic, this.cluster), -1);
      for (const wake of this.wake.splice(0)) wake();
    };
    this.router.send(topic, record, delivered, partition);
  }

  /** After `delayMs`, undelivered records fail instead of being retried. */
  stopWithin(delayMs: number): void {
    const { clock } = this.cluster.ports;
    this.stopping = clock.startTimer(delayMs, () => this.producer.abandon("interrupted"));
  }

  /** Resolves when more records may be sent. */
  async hasRoom(): Promise<void> {
    while (this.inFlightBytes > IN_FLIGHT_BYTES_MAX) await this.nextDelivery();
  }

  /** Resolves when every record has been written or has failed. */
  async settled(): Promise<void> {
    while (this.inFlight > 0) await this.nextDelivery();
    if (this.stopping !== undefined) this.cluster.ports.clock.stopTimer(this.stopping);
  }

  private async nextDelivery(): Promise<void> {
    await new Promise<void>((resolve) => this.wake.push(resolve));
  }
}
