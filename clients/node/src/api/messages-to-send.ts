// Outgoing messages in kafkajs's format: types, validation and conversion to records.

import { codecNames } from "../../../../protocol/src/codec/compression.ts";
import type { OutgoingRecord } from "../producer-batch.ts";
import { anArray, anything, aPartition, checkEntry, needed, slipOf } from "./given-options.ts";
import type { ProducerOptions } from "./producer-options.ts";

/** Bytes, or a string to encode as UTF-8. */
export type Content = string | Uint8Array;

/** A message to send. */
export type Message = {
  /** Message key. Messages with the same key go to the same partition, in order. Default: null. */
  readonly key?: Content | null | undefined;
  /** Message value. `null` is a tombstone, which deletes the key in a compacted topic. */
  readonly value: Content | null;
  /**
   * Partition number. Default: chosen by the key; without a key, each batch goes to the next
   * partition.
   */
  readonly partition?: number | undefined;
  /** Headers by name. Default: none. */
  readonly headers?: MessageHeaders | undefined;
  /** Milliseconds since 1970. Default: now. */
  readonly timestamp?: number | string | undefined;
};

/** Header values by name. An array repeats the header for each value. */
export type MessageHeaders = Readonly<
  Record<string, Content | readonly Content[] | null | undefined>
>;

/** Messages to send to one topic. */
export type TopicMessages = { readonly topic: string; readonly messages: readonly Message[] };

/** Result of a `send` for one partition. */
export type RecordMetadata = {
  /** Topic name. */
  readonly topicName: string;
  /** Partition number. */
  readonly partition: number;
  /** Offset of the first message. -1 if unknown, as with `acks: 0`. */
  readonly baseOffset: number;
};

/** Names only: `checkMessages` has faster checks for the values. */
const recordNames = { topic: anything, messages: anything };
const messageNames = {
  key: anything,
  value: anything,
  partition: anything,
  headers: anything,
  timestamp: anything,
};
const batchRules = { topicMessages: needed(anArray) };

/**
 * Extracts the topics from the argument of `send` or `sendBatch`. Throws a `TypeError` for options
 * that would be ignored.
 */
export function topicsOf(
  method: "send" | "sendBatch",
  given: object,
  producer: ProducerOptions,
): readonly TopicMessages[] {
  if (typeof given !== "object" || given === null) {
    throw new TypeError(`${method} needs an object with the messages`);
  }
  // kafkajs accepts these per call, and identifies codecs by number.
  const { acks, compression } = given as { acks?: unknown; compression?: unknown };
  const codec = typeof compression === "number" ? codecNames[compression] : compression;
  checkMoved(method, "acks", acks, producer.acks ?? -1);
  checkMoved(method, "compression", codec, producer.compression ?? "none");
  if (method === "send") return [given as TopicMessages];
  checkEntry(method, given, batchRules);
  return (given as { topicMessages: readonly TopicMessages[] }).topicMessages;
}

function checkMoved(method: string, name: string, given: unknown, actual: unknown): void {
  if (given === undefined || given === null || given === actual) return;
  const [wanted, has] = [JSON.stringify(given), JSON.stringify(actual)];
  throw new TypeError(
    `${method}: ${name} is an option of kafka.producer(), and this producer has ${has}; use kafka.producer({ ${name}: ${wanted} })`,
  );
}

/** Rejects misspelled names, and message properties placed next to `messages`. */
function checkRecordNames(record: TopicMessages): void {
  for (const name in record) {
    if (name === "topic" || name === "messages") continue;
    checkEntry("send", record, recordNames);
    if (!isMessageName(name) || Reflect.get(record, name) === undefined) continue;
    const lacks = (message: Message): boolean => message?.[name] === undefined;
    if (Array.isArray(record.messages) && record.messages.some(lacks)) {
      throw new TypeError(`send to ${record.topic}: ${name} belongs in each message`);
    }
  }
}

/** Throws a `TypeError` for an invalid message. Runs before any of the messages is sent. */
export function checkMessages(record: TopicMessages): void {
  checkRecordNames(record);
  const { topic, messages } = record;
  if (typeof topic !== "string" || topic === "") throw new TypeError("send needs a topic");
  if (!Array.isArray(messages)) throw new TypeError(`send to ${topic} needs an array of messages`);
  for (let at = 0; at < messages.length; at++) {
    const message = messages[at] as Message | null | undefined;
    for (const name in message) {
      if (isMessageName(name) || slipOf(name, messageNames) === undefined) continue;
      checkEntry(`messages[${at}] for ${topic}`, message, messageNames);
    }
    const value = message?.value;
    const key = message?.key;
    if (message?.headers !== undefined)
      checkHeaders(message.headers, `messages[${at}] for ${topic}`);
    const partition = message?.partition ?? 0;
    if (typeof partition !== "number" && !aPartition.fits(partition)) {
      throw new TypeError(
        `messages[${at}] for ${topic}: the partition has to be ${aPartition.wanted}`,
      );
    }
    // Consumed messages from before Kafka 0.10 have timestamp -1.
    const timestamp = timestampOf(message?.timestamp ?? 0);
    if (!(timestamp >= 0 && timestamp < Infinity) && timestamp !== -1) {
      throw new TypeError(
        `messages[${at}] for ${topic}: the timestamp has to be milliseconds since 1970`,
      );
    }
    if (typeof value === "string" && (typeof key === "string" || key === undefined)) continue;
    if (!isContent(value))
      throw new TypeError(`messages[${at}] for ${topic}: ${wrongValue(value)}`);
    if (key !== undefined && !isContent(key)) {
      const kind = typeof key;
      throw new TypeError(
        `messages[${at}] for ${topic}: the key has to be a string or bytes, not ${kind}`,
      );
    }
  }
}

/** Called for every property of every message, where comparisons are faster than a lookup. */
function isMessageName(name: string): name is keyof Message {
  return (
    name === "value" ||
    name === "key" ||
    name === "headers" ||
    name === "partition" ||
    name === "timestamp"
  );
}

function isContent(value: unknown): value is Content | null {
  return typeof value === "string" || value === null || value instanceof Uint8Array;
}

function wrongValue(value: unknown): string {
  if (value === undefined) return "the value is missing; use null for a tombstone";
  if (typeof value === "object")
    return "the value has to be a string or bytes; use JSON.stringify for an object";
  return `the value has to be a string or bytes, not ${typeof value}`;
}

function checkHeaders(headers: MessageHeaders, where: string): void {
  if (typeof headers !== "object" || headers === null || Symbol.iterator in headers) {
    throw new TypeError(`${where}: headers have to be an object with strings or bytes as values`);
  }
  for (const [name, value] of Object.entries(headers)) {
    const values: readonly unknown[] = Array.isArray(value) ? value : [value];
    if (values.every((each) => each === undefined || isContent(each))) continue;
    throw new TypeError(`${where}: header ${name} has to be a string or bytes`);
  }
}

export function headersOf(headers: MessageHeaders): OutgoingRecord["headers"] {
  const list: { key: string; value: Uint8Array | null }[] = [];
  for (const [key, value] of Object.entries(headers)) {
    if (value === undefined) continue;
    const values = Array.isArray(value) ? (value as readonly Content[]) : [value as Content | null];
    for (const each of values) {
      list.push({ key, value: typeof each === "string" ? Buffer.from(each) : each });
    }
  }
  return list;
}

/**
 * Returns NaN if invalid. An empty string must not become 0, or retention would delete the message.
 */
export function timestampOf(given: number | string): number {
  if (typeof given === "number") return given;
  return given === "" ? Number.NaN : Number(given);
}
