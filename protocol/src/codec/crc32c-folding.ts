// CRC-32C in WebAssembly, for installations without the native package.
//
// WebAssembly has no CRC instruction, so this uses XOR alone. x^209 + x^144 + x^54 + x^39 + x^14 + 1
// is a multiple of the CRC-32C polynomial, and so is its 16th power, in which each exponent counts
// pairs of bytes. Dividing the input by that multiple leaves the checksum unchanged and shrinks the
// input to a short tail, which goes through the table. The idea is from Sam Russell's paper
// "Chorba: A novel CRC32 implementation" (2024).
//
// Memory: | tail | zeros | body, ending on a vector boundary | zeros |

import { crc32cOf } from "../base/crc32c.ts";
import { crc32cWasm } from "./wasm-bytes.ts";
import type { WasmMemory } from "./wasm.ts";
import { wasmInstances } from "./wasm.ts";

const VECTOR_BYTES = 16;
/** The divisor's degree in bytes: how far back the loop reads. */
const REACH_BYTES = 2 * 209;
const TAIL_BYTES = Math.ceil(REACH_BYTES / VECTOR_BYTES) * VECTOR_BYTES;
const BODY_AT = 2 * TAIL_BYTES;
/** Longer inputs are processed in pieces, which keeps the memory small and in the CPU's cache. */
const PIECE_BYTES = 128 * 1024;
/** Shorter inputs are faster with the table. */
const FOLD_BYTES_MIN = 768;
/** The seed for which `crc32cOf` starts with an all-zero register. */
const ZERO_REGISTER = 0xffffffff;

type Exports = {
  readonly memory: WasmMemory;
  fold(at: number, end: number, history: number): number;
};

const instantiate = wasmInstances<Exports>(crc32cWasm);
let instance: { readonly code: Exports; readonly memory: Uint8Array } | undefined;

/** Returns the checksum of `bytes[start, end)` as an unsigned 32-bit number. */
export function foldedCrc32c(bytes: Uint8Array, start: number, end: number): number {
  let crc = 0;
  for (let at = start; at < end; at += PIECE_BYTES) {
    const pieceEnd = Math.min(end, at + PIECE_BYTES);
    const sum = pieceEnd - at < FOLD_BYTES_MIN ? crc32cOf : foldPiece;
    crc = sum(bytes, at, pieceEnd, crc);
  }
  return crc;
}

function foldPiece(bytes: Uint8Array, start: number, end: number, seed: number): number {
  if (instance === undefined) {
    const code = instantiate();
    instance = { code, memory: new Uint8Array(code.memory.buffer) };
  }
  const { code, memory } = instance;
  const bodyBytes = end - start - TAIL_BYTES;
  // Leading zeros don't change a remainder, so they pad the body to whole vectors.
  const first = BODY_AT + (-bodyBytes & (VECTOR_BYTES - 1));
  const bodyEnd = first + bodyBytes;
  memory.fill(0, BODY_AT, first);
  memory.set(bytes.subarray(start, end), first);
  // XORing the register into the first four bytes has the same effect as starting with it.
  for (let i = 0; i < 4; i++) memory[first + i]! ^= ~seed >>> (8 * i);
  memory.copyWithin(0, bodyEnd, bodyEnd + TAIL_BYTES);
  memory.fill(0, bodyEnd, bodyEnd + TAIL_BYTES);

  code.fold(BODY_AT, bodyEnd, BODY_AT - REACH_BYTES);
  code.fold(0, TAIL_BYTES, bodyEnd - REACH_BYTES);
  return crc32cOf(memory, 0, TAIL_BYTES, ZERO_REGISTER);
}
