// A fuzzing subject: one or more decoders, with their input generator, allowed outcomes and
// allocation limit.

import type { Prng } from "../../../../src/base/prng.ts";

/** `what` holds the context needed to decode the bytes again, such as "ProduceRequest v9". */
export type Input = { readonly what: string; readonly bytes: Uint8Array };

/** `outcome` is "value" or a one-word reason for the rejection. `value` is for further checks. */
export type Decoded = { readonly outcome: string; readonly value?: unknown };

export type Subject = {
  readonly name: string;
  /** Number of inputs per round. Cheaper decoders get more. */
  readonly weight: number;
  /** Generates a mutated input. */
  draw(prng: Prng): Input;
  /** Any exception is a finding. */
  decode(input: Input): Decoded;
  /** Allocation limit for `decode`, including garbage and errors. */
  bytesMax(input: Input): number;
  /** Checks further invariants, outside the measurement. Any exception is a finding. */
  check?(input: Input, decoded: Decoded): void;
};

/** Splits "ProduceRequest v9". */
export function nameAndVersion(what: string): [name: string, version: number] {
  const [name = "", version = ""] = what.split(" v");
  return [name, Number(version)];
}
