// The envelope that carries messages between workers. Its head is a msgpack list of messages in
// which each byte blob is replaced by an index. The blobs travel next to it. A blob that's the only
// lease on its buffer is transferred. Any other blob is copied. A lease always ends at the sender
// and arrives as a new one if its buffer is large enough to pool. Borrowed bytes arrive as a plain
// copy.

// The main "msgpackr" entry also loads streams and a native string decoder, which we don't need.
import { addExtension, Packr } from "msgpackr/pack";
import { assert } from "../../protocol/src/base/assert.ts";
import type { FaultCode } from "../../protocol/src/base/outcome.ts";
import type { LeasePool } from "../base/lease.ts";
import { detach, isLease, release } from "../base/lease.ts";
import type { Envelope } from "./ports.ts";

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
/** Between workers, a lease is written as its index's bitwise complement. Never between nodes. */
let marksLeases = false;
let receivingPool: LeasePool | undefined;

addExtension({
  Class: Uint8Array,
  type: BLOB_EXTENSION,
  write(blob: Uint8Array): number {
    const index = currentBlobs.push(blob) - 1;
    return marksLeases && isLease(blob) ? ~index : index;
  },
  read(index: number): Uint8Array {
    const isMarked = marksLeases && index < 0;
    const blob = currentBlobs[isMarked ? ~index : index];
    assert(blob !== undefined, `envelope names blob ${index} of ${currentBlobs.length}`);
    if (isMarked) receivingPool?.adopt(blob);
    return blob;
  },
});

// Plain maps instead of msgpackr's records, so that decoding needs no shared state.
const packr = new Packr({ useRecords: false });

/** Encodes plain data as a head and the blobs that it refers to. */
export function packWithBlobs(
  value: unknown,
  isForWorker = false,
): {
  readonly head: Uint8Array<ArrayBuffer>;
  readonly blobs: readonly Uint8Array[];
} {
  const blobs: Uint8Array[] = [];
  currentBlobs = blobs;
  marksLeases = isForWorker;
  // `pack` returns a view of its own pool, which the next call overwrites.
  const packed = packr.pack(value);
  const head = new Uint8Array(packed.byteLength);
  head.set(packed);
  currentBlobs = [];
  return { head, blobs };
}

export function unpackWithBlobs(
  head: Uint8Array,
  blobs: readonly Uint8Array[],
  isFromWorker = false,
): unknown {
  currentBlobs = [...blobs];
  marksLeases = isFromWorker;
  try {
    return packr.unpack(head);
  } finally {
    currentBlobs = [];
  }
}

/** Ends the leases in the messages. Copies go into buffers from `pool`, if provided. */
export function encodeEnvelope(messages: readonly WorkerMessage[], pool?: LeasePool): Envelope {
  const { head, blobs: found } = packWithBlobs(messages, true);
  // Copy before releasing, since a later blob may be borrowed from an earlier one.
  const blobs = found.map((blob) =>
    isLease(blob) && detach(blob) ? blob : (pool?.copyForTransfer(blob) ?? new Uint8Array(blob)),
  );
  for (const blob of found) if (isLease(blob)) release(blob);
  return { head, blobs, transfer: [head.buffer, ...blobs.map(({ buffer }) => buffer)] };
}

/** The buffers of the leases join `pool` when the receivers release them. */
export function decodeEnvelope(
  { head, blobs }: Pick<Envelope, "head" | "blobs">,
  pool?: LeasePool,
): WorkerMessage[] {
  receivingPool = pool;
  return unpackWithBlobs(head, blobs, true) as WorkerMessage[];
}
