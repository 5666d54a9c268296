// Encodes a message to another node as a msgpack head followed by the blobs that it refers to.
// Incoming bytes are untrusted. The head's nesting and counts are checked before decoding, so they
// can't make msgpack allocate more than the bytes justify.

import { inOne } from "../../../protocol/src/base/bytes.ts";
import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { failure, success } from "../../../protocol/src/base/outcome.ts";
import { isLease, release, share } from "../../base/lease.ts";
import { BLOB_EXTENSION, packWithBlobs, unpackWithBlobs } from "../envelope.ts";

/** Size limit for one message between nodes. */
export const PEER_MESSAGE_BYTES_MAX = 16 * 1024 * 1024;
const DEPTH_MAX = 32;
const BLOBS_MAX = 65_536;

/** Returns the head, followed by the message's own blobs without copying them. */
export function peerMessageParts(message: unknown): readonly Uint8Array[] {
  const { head, blobs } = packWithBlobs(message);
  const sizes = 8 + 4 * blobs.length;
  const first = new Uint8Array(sizes + head.length);
  const view = new DataView(first.buffer);
  view.setUint32(0, head.length);
  view.setUint32(4, blobs.length);
  blobs.forEach(({ length }, at) => view.setUint32(8 + 4 * at, length));
  first.set(head, sizes);
  return [first, ...blobs];
}

export function encodePeerMessage(message: unknown): Uint8Array {
  return inOne(peerMessageParts(message));
}

/** The decoded blobs are views of `bytes`. If that's a lease, it's replaced by one for each blob. */
export function decodePeerMessage(bytes: Uint8Array): Outcome<unknown> {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  if (bytes.length < 8)
    return failure("corrupt", `${bytes.length} bytes are too short for a message`);
  const headLength = view.getUint32(0);
  const count = view.getUint32(4);
  if (count > BLOBS_MAX || 8 + 4 * count + headLength > bytes.length) {
    return failure("corrupt", "the message is shorter than its declared size");
  }
  let at = 8 + 4 * count;
  const head = bytes.subarray(at, at + headLength);
  at += headLength;
  const blobs: Uint8Array[] = [];
  for (let blob = 0; blob < count; blob++) {
    const length = view.getUint32(8 + 4 * blob);
    if (length > bytes.length - at) return failure("corrupt", `blob ${blob} is truncated`);
    blobs.push(bytes.subarray(at, at + length));
    at += length;
  }
  if (at !== bytes.length) return failure("corrupt", "the message has trailing bytes");
  const wrong = findProblem(head);
  if (wrong !== undefined) return failure("corrupt", wrong);
  try {
    const message = unpackWithBlobs(head, blobs);
    if (isLease(bytes)) {
      for (const blob of blobs) share(bytes, blob);
      release(bytes);
    }
    return success(message);
  } catch (error) {
    return failure("corrupt", error instanceof Error ? error.message : String(error));
  }
}

/** Validates msgpack without decoding it. Returns the problem, if any. */
function findProblem(head: Uint8Array): string | undefined {
  const view = new DataView(head.buffer, head.byteOffset, head.byteLength);
  /** Values remaining at each nesting level. */
  const open: number[] = [1];
  let at = 0;
  while (open.length > 0) {
    const left = open.pop()!;
    if (left === 0) continue;
    open.push(left - 1);
    if (at >= head.length) return "it ends within a value";
    const shape = shapeAt(head, view, at);
    if (shape === undefined) return `no value begins at byte ${at}`;
    at += shape.bytes;
    // Every value takes at least one byte.
    if (at > head.length || shape.values > head.length - at) return "it ends within a value";
    if (shape.values > 0) open.push(shape.values);
    if (open.length > DEPTH_MAX) return `it is nested more than ${DEPTH_MAX} deep`;
  }
  return at === head.length ? undefined : "its head has trailing bytes";
}

type Shape = {
  /** Size of the value itself, without nested values. */
  readonly bytes: number;
  readonly values: number;
};

/** Sizes of the fixed-size formats from 0xc0 on. 0 marks the other formats. */
const fixedSizes = [1, 0, 1, 1, 0, 0, 0, 0, 0, 0, 5, 9, 2, 3, 5, 9, 2, 3, 5, 9];
/** fixext 1, which msgpackr writes before an extension's value, here a blob index. */
const BLOB_TAG = 0xd4;

function shapeAt(head: Uint8Array, view: DataView, at: number): Shape | undefined {
  const first = head[at]!;
  if (first <= 0x7f || first >= 0xe0) return { bytes: 1, values: 0 };
  if (first <= 0x8f) return { bytes: 1, values: 2 * (first & 0x0f) };
  if (first <= 0x9f) return { bytes: 1, values: first & 0x0f };
  if (first <= 0xbf) return { bytes: 1 + (first & 0x1f), values: 0 };
  const fixed = fixedSizes[first - 0xc0];
  if (first === BLOB_TAG) {
    return head[at + 1] === BLOB_EXTENSION ? { bytes: 3, values: 1 } : undefined;
  }
  if (fixed !== undefined && fixed > 0) return { bytes: fixed, values: 0 };
  const width = lengthWidths.get(first);
  if (width === undefined || at + 1 + width > head.length) return undefined;
  const length =
    width === 1 ? head[at + 1]! : width === 2 ? view.getUint16(at + 1) : view.getUint32(at + 1);
  if (first === 0xdc || first === 0xdd) return { bytes: 1 + width, values: length };
  if (first === 0xde || first === 0xdf) return { bytes: 1 + width, values: 2 * length };
  return { bytes: 1 + width + length, values: 0 };
}

/** Width of the length field for binary, string, array and map formats. Extensions are rejected. */
const lengthWidths: ReadonlyMap<number, number> = new Map([
  [0xc4, 1],
  [0xc5, 2],
  [0xc6, 4],
  [0xd9, 1],
  [0xda, 2],
  [0xdb, 4],
  [0xdc, 2],
  [0xdd, 4],
  [0xde, 2],
  [0xdf, 4],
]);
