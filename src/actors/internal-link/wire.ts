// Messages between the internal links of two nodes. A node sends the operations of its connections,
// and the other node returns one result for each.

import type { Check } from "../../base/message-checks.ts";
import { isCount, tuple } from "../../base/message-checks.ts";
import { CHUNK_BYTES_MAX } from "./messages.ts";

export const CHANNEL = "internal connections";

/** The operations that get a result. */
export type OperationKind = "open" | "write" | "read";

export type Message =
  | readonly ["open", id: number, listener: string, host: string, certifiedName: string | null]
  | readonly ["write", id: number, bytes: Uint8Array]
  | readonly ["read" | "close", id: number]
  | readonly ["done", id: number, operation: OperationKind, bytes: Uint8Array | null]
  | readonly ["failed", id: number, operation: OperationKind, detail: string];

const among =
  (...words: readonly unknown[]): Check =>
  (value) =>
    words.includes(value);
const orNull =
  (isRight: Check): Check =>
  (value) =>
    value === null || isRight(value);
const isText: Check = (value) => typeof value === "string";
const isChunk: Check = (value) => value instanceof Uint8Array && value.length <= CHUNK_BYTES_MAX;
const isKind = among("open", "write", "read");

const shapes: readonly Check[] = [
  tuple(among("open"), isCount, isText, isText, orNull(isText)),
  tuple(among("write"), isCount, isChunk),
  tuple(among("read", "close"), isCount),
  tuple(among("done"), isCount, isKind, orNull(isChunk)),
  tuple(among("failed"), isCount, isKind, isText),
];

/** Returns undefined for a malformed message. */
export function readMessage(received: unknown): Message | undefined {
  return shapes.some((isRight) => isRight(received)) ? (received as Message) : undefined;
}
