// The simulated Random port, driven by the seed.

import type { Prng } from "../../../src/base/prng.ts";
import type { Random } from "../../../src/runtime/ports.ts";

export class SimRandom implements Random {
  private readonly prng: Prng;

  constructor(prng: Prng) {
    this.prng = prng;
  }

  uint32(): number {
    return this.prng.uint32();
  }

  float(): number {
    return this.prng.float();
  }

  bytes(length: number): Uint8Array<ArrayBuffer> {
    return this.prng.bytes(length);
  }
}
