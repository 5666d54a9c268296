// What a producer can be told.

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

export type ProducerOptions = {
  /** Nothing is there twice, and everything in order, whatever has to be sent again. `true` when left out. */
  readonly idempotent?: boolean;
  /** Who has to have a message before it counts: -1 all replicas in sync, 1 the leader, 0 nobody. */
  readonly acks?: -1 | 0 | 1;
  readonly compression?: "none" | "gzip" | "snappy" | "lz4" | "zstd";
  /** So long a message waits for others to join it. 0 when left out: those of one moment leave together. */
  readonly linger?: number;
  /** Bytes of a batch before it is compressed. 1,000,000 when left out. */
  readonly batchSize?: number;
  /** Bytes of messages that nobody has acknowledged yet; `send` waits for room. 32 MiB when left out. */
  readonly bufferMemory?: number;
  /** Batches of a partition that are on their way at once; 5 when left out, which is the most with `idempotent`. */
  readonly maxInFlightRequests?: number;
  /** Left out: as Java's clients and kafkajs choose, by murmur2 of the key. */
  readonly createPartitioner?: () => Partitioner;
  /** Whether brokers are to make topics that are written to. `true` when left out; the brokers may not want to. */
  readonly allowAutoTopicCreation?: boolean;
  /** After so long new partitions are looked for. 300,000 when left out. */
  readonly metadataMaxAge?: number;
  /** Makes `transaction` work. The same after a restart, and of no other producer that runs. */
  readonly transactionalId?: string;
  /** The cluster aborts transactions that take longer. 60,000 when left out. */
  readonly transactionTimeout?: number;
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
      `kafka.producer(): maxInFlightRequests has to be at most ${IN_FLIGHT_MAX}, or idempotent: false`,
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
