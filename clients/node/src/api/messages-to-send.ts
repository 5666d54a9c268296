// Messages as programs write them, in the shapes of kafkajs, and what becomes of them on the wire.

import { codecNames } from "../../../../protocol/src/codec/compression.ts";
import type { OutgoingRecord } from "../producer-batch.ts";
import { anArray, anything, aPartition, checkEntry, needed, slipOf } from "./given-options.ts";
import type { ProducerOptions } from "./producer-options.ts";

/** Texts are sent as UTF-8. */
export type Content = string | Uint8Array;

export type Message = {
  /** Messages of one key go to one partition, in order. */
  readonly key?: Content | null | undefined;
  /** `null` deletes the key in a compacted topic. */
  readonly value: Content | null;
  /** Left out: chosen by the key, or one after the other. */
  readonly partition?: number | undefined;
  readonly headers?: MessageHeaders | undefined;
  /** Milliseconds since 1970; left out: now. */
  readonly timestamp?: number | string | undefined;
};

/** An array is a header that comes several times. */
export type MessageHeaders = Readonly<
  Record<string, Content | readonly Content[] | null | undefined>
>;

export type TopicMessages = { readonly topic: string; readonly messages: readonly Message[] };

/** Where the messages of one `send` have come to in one partition. */
export type RecordMetadata = {
  readonly topicName: string;
  readonly partition: number;
  /** Of the first of them; -1 with `acks: 0`, where nobody tells. */
  readonly baseOffset: number;
};

/** `checkMessages` has faster checks of the values. */
const recordNames = { topic: anything, messages: anything };
const messageNames = {
  key: anything,
  value: anything,
  partition: anything,
  headers: anything,
  timestamp: anything,
};
const batchRules = { topicMessages: needed(anArray) };

/** The topics in the argument of `send` or `sendBatch`. Throws a `TypeError` for options that would be ignored. */
export function topicsOf(
  method: "send" | "sendBatch",
  given: object,
  producer: ProducerOptions,
): readonly TopicMessages[] {
  if (typeof given !== "object" || given === null) {
    throw new TypeError(`${method} needs an object with the messages`);
  }
  // kafkajs takes these with each call, and has numbers for codecs.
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

/** Rejects misspelt names, and properties of a message that stand beside `messages`. */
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

/** Throws a `TypeError` for what cannot be sent, before anything of it has been. */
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
        `messages[${at}] for ${topic}: its partition has to be ${aPartition.wanted}`,
      );
    }
    // Consumed messages from before Kafka 0.10 have -1.
    const timestamp = timestampOf(message?.timestamp ?? 0);
    if (!(timestamp >= 0 && timestamp < Infinity) && timestamp !== -1) {
      throw new TypeError(
        `messages[${at}] for ${topic}: its timestamp has to be milliseconds since 1970`,
      );
    }
    if (typeof value === "string" && (typeof key === "string" || key === undefined)) continue;
    if (!isContent(value))
      throw new TypeError(`messages[${at}] for ${topic}: ${wrongValue(value)}`);
    if (key !== undefined && !isContent(key)) {
      const kind = typeof key;
      throw new TypeError(
        `messages[${at}] for ${topic}: its key has to be text or bytes, not ${kind}`,
      );
    }
  }
}

/** Called for each property of each message: comparisons are faster than a look-up. */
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
  if (value === undefined)
    return "it has no value; null is one, and deletes the key where a topic is compacted";
  if (typeof value === "object")
    return "its value has to be text or bytes; JSON.stringify makes text of an object";
  return `its value has to be text or bytes, not ${typeof value}`;
}

function checkHeaders(headers: MessageHeaders, where: string): void {
  if (typeof headers !== "object" || headers === null || Symbol.iterator in headers) {
    throw new TypeError(`${where}: its headers have to be an object of texts or bytes`);
  }
  for (const [name, value] of Object.entries(headers)) {
    const values: readonly unknown[] = Array.isArray(value) ? value : [value];
    if (values.every((each) => each === undefined || isContent(each))) continue;
    throw new TypeError(`${where}: the header ${name} has to be text or bytes`);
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

/** NaN: it is none. An empty text would be 1970, and the message deleted as old. */
export function timestampOf(given: number | string): number {
  if (typeof given === "number") return given;
  return given === "" ? Number.NaN : Number(given);
}
