// Options for `kafka.producer()`: types, validation and defaults.

import type { ProducerOptions as CoreOptions } from "../producer.ts";
import type { ClientSettings } from "./client-settings.ts";
import { patienceOf, retryRules } from "./client-settings.ts";
import {
  aBoolean,
  aFunction,
  anInt32From,
  aNumberFrom,
  anObject,
  aText,
  checkGiven,
  oneOf,
} from "./given-options.ts";
import type { RetryOptions } from "./kafka-options.ts";
import type { Partitioner, SenderOptions } from "./message-sender.ts";

/** Options for `kafka.producer()`. */
export type ProducerOptions = {
  /**
   * Prevents retries from duplicating or reordering messages. Requires `acks: -1`. Default: `true`
   * if `acks` is -1.
   */
  readonly idempotent?: boolean;
  /**
   * Acknowledgements to wait for: `-1` all in-sync replicas, `1` the leader, `0` none. Default: -1.
   */
  readonly acks?: -1 | 0 | 1;
  /** Compression codec. All codecs are built in. Default: `none`. */
  readonly compression?: "none" | "gzip" | "snappy" | "lz4" | "zstd";
  /**
   * Time to wait for more messages before sending a batch, in milliseconds. Default: 0, which still
   * batches messages sent in the same event loop turn.
   */
  readonly linger?: number;
  /** Maximum batch size in bytes, before compression. Default: 1,000,000. */
  readonly batchSize?: number;
  /**
   * Maximum size of unacknowledged messages in bytes. When it's reached, `send` waits; once as many
   * bytes again are waiting, it rejects with `BUFFER_FULL`. Default: 32 MiB.
   */
  readonly bufferMemory?: number;
  /**
   * Maximum number of unacknowledged batches per partition; at most 5 with `idempotent`. Default:
   * 5.
   */
  readonly maxInFlightRequests?: number;
  /** Creates a custom partitioner. Default: the murmur2 hash of the key, as in Java and kafkajs. */
  readonly createPartitioner?: () => Partitioner;
  /** Asks brokers to create missing topics, if their configuration allows it. Default: `true`. */
  readonly allowAutoTopicCreation?: boolean;
  /** Interval for discovering new partitions, in milliseconds. Default: 300,000. */
  readonly metadataMaxAge?: number;
  /**
   * Enables `transaction()`. Must be unique among running producers and stay the same across
   * restarts.
   */
  readonly transactionalId?: string;
  /** Time after which the cluster aborts an open transaction, in milliseconds. Default: 60,000. */
  readonly transactionTimeout?: number;
  /** Retry settings for this producer. Default: the `retry` option of `new Kafka()`. */
  readonly retry?: RetryOptions;
};

const rules = {
  idempotent: aBoolean,
  acks: oneOf(-1, 0, 1),
  compression: oneOf("none", "gzip", "snappy", "lz4", "zstd"),
  linger: aNumberFrom(0),
  batchSize: aNumberFrom(1),
  bufferMemory: aNumberFrom(1),
  maxInFlightRequests: aNumberFrom(1),
  createPartitioner: aFunction,
  allowAutoTopicCreation: aBoolean,
  metadataMaxAge: aNumberFrom(0),
  transactionalId: aText,
  transactionTimeout: anInt32From(1),
  retry: anObject,
};

const IN_FLIGHT_MAX = 5;

export function checkProducerOptions(options: ProducerOptions): void {
  checkGiven("kafka.producer()", options, rules);
  checkGiven("kafka.producer(): retry", options.retry ?? {}, retryRules);
  if (options.transactionalId === "") {
    throw new TypeError("kafka.producer(): transactionalId is empty");
  }
  const { acks = -1, idempotent = acks === -1, transactionalId, maxInFlightRequests = 1 } = options;
  if (transactionalId !== undefined && !(idempotent && acks === -1)) {
    throw new TypeError("kafka.producer(): transactions need acks: -1 and idempotent: true");
  }
  if (idempotent && acks !== -1) {
    throw new TypeError("kafka.producer(): idempotent: true needs acks: -1");
  }
  if (idempotent && maxInFlightRequests > IN_FLIGHT_MAX) {
    throw new TypeError(
      `kafka.producer(): maxInFlightRequests has to be at most ${IN_FLIGHT_MAX} unless idempotent is false`,
    );
  }
}

export function coreOptionsOf(options: ProducerOptions, settings: ClientSettings): CoreOptions {
  const { acks = -1 } = options;
  return {
    acks,
    idempotent: options.idempotent ?? acks === -1,
    compression: options.compression ?? "none",
    lingerMs: options.linger ?? 0,
    batchBytesMax: options.batchSize ?? 1_000_000,
    inFlightMax: options.maxInFlightRequests ?? IN_FLIGHT_MAX,
    ...patienceWith(options, settings),
  };
}

function patienceWith(
  { retry }: ProducerOptions,
  { attemptsMax, retryWithinMs }: ClientSettings,
): Pick<SenderOptions, "attemptsMax" | "retryWithinMs"> {
  return retry?.retries === undefined ? { attemptsMax, retryWithinMs } : patienceOf(retry);
}

export function senderOptionsOf(
  options: ProducerOptions,
  settings: ClientSettings,
  settled?: SenderOptions["settled"],
): SenderOptions {
  return {
    bufferBytesMax: options.bufferMemory ?? 32 * 1024 * 1024,
    partitioner: options.createPartitioner?.(),
    metadataMaxAgeMs: options.metadataMaxAge ?? 300_000,
    ...patienceWith(options, settings),
    settled,
  };
}
