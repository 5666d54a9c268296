// The envelope that carries messages between workers. Its head is a msgpack list of messages in
// which each byte blob is replaced by an index. The blobs travel next to it. They're transferred if
// the sender gave them away, and otherwise copied to their exact size, since a buffer can only be
// transferred once.

// The main "msgpackr" entry also loads streams and a native string decoder, which we don't need.
import { addExtension, Packr } from "msgpackr/pack";
import { assert } from "../../protocol/src/base/assert.ts";
import type { FaultCode } from "../../protocol/src/base/outcome.ts";
import type { Envelope, ReadBuffers } from "./ports.ts";

export type TellMessage = readonly ["tell", kind: string, key: string, name: string, args: unknown];
export type CallMessage = readonly [
  "call",
  kind: string,
  key: string,
  name: string,
  args: unknown,
  callId: number,
];
export type ReplyMessage = readonly ["reply", callId: number, value: unknown];
export type FaultMessage = readonly ["fault", callId: number, fault: FaultCode, detail: string];
export type WorkerMessage = TellMessage | CallMessage | ReplyMessage | FaultMessage;

/** msgpack extension type for a blob index. Any unused application type would work. */
export const BLOB_EXTENSION = 0x10;

// The extension callbacks take no context argument, so the current envelope's blobs are kept here.
// Packing and unpacking are synchronous and never nest.
let currentBlobs: Uint8Array[] = [];

addExtension({
  Class: Uint8Array,
  type: BLOB_EXTENSION,
  write(blob: Uint8Array): number {
    return currentBlobs.push(blob) - 1;
  },
  read(index: number): Uint8Array {
    const blob = currentBlobs[index];
    assert(blob !== undefined, `envelope names blob ${index} of ${currentBlobs.length}`);
    return blob;
  },
});

// Plain maps instead of msgpackr's records, so that decoding needs no shared state.
const packr = new Packr({ useRecords: false });

/** Encodes plain data as a head and the blobs that it refers to. */
export function packWithBlobs(value: unknown): {
  readonly head: Uint8Array<ArrayBuffer>;
  readonly blobs: readonly Uint8Array[];
} {
  const blobs: Uint8Array[] = [];
  currentBlobs = blobs;
  // `pack` returns a view of its own pool, which the next call overwrites.
  const packed = packr.pack(value);
  const head = new Uint8Array(packed.byteLength);
  head.set(packed);
  currentBlobs = [];
  return { head, blobs };
}

export function unpackWithBlobs(head: Uint8Array, blobs: readonly Uint8Array[]): unknown {
  currentBlobs = [...blobs];
  try {
    return packr.unpack(head);
  } finally {
    currentBlobs = [];
  }
}

/**
 * A buffer in `given` is transferred if only one blob refers to it. Other blobs are copied, into
 * `buffers` if provided.
 */
export function encodeEnvelope(
  messages: readonly WorkerMessage[],
  given: ReadonlySet<ArrayBuffer>,
  buffers?: Pick<ReadBuffers, "copy">,
): Envelope {
  const { head, blobs: found } = packWithBlobs(messages);

  const counts = new Map<ArrayBufferLike, number>();
  for (const blob of found) counts.set(blob.buffer, (counts.get(blob.buffer) ?? 0) + 1);
  const moved = new Set<ArrayBuffer>([head.buffer]);
  const blobs = found.map((blob) => {
    const buffer = blob.buffer;
    if (buffer instanceof ArrayBuffer && given.has(buffer) && counts.get(buffer) === 1) {
      moved.add(buffer);
      return blob;
    }
    const copy = buffers?.copy(blob) ?? new Uint8Array(blob);
    moved.add(copy.buffer);
    return copy;
  });
  return { head, blobs, transfer: [...moved] };
}

export function decodeEnvelope(envelope: Pick<Envelope, "head" | "blobs">): WorkerMessage[] {
  return unpackWithBlobs(envelope.head, envelope.blobs) as WorkerMessage[];
}
