// Bugs to plant in the real Reader. fuzz.long.test.ts checks that the fuzzer finds each of them.

import { Reader } from "../../../src/kafka/wire.ts";

const ROOM_ELEMENTS_MAX = 1e6;

const { compactCount } = Reader.prototype;

export const plants = {
  /** Allocates an array before validating its count. */
  preallocates(): void {
    Reader.prototype.compactCount = function preallocate(elementBytesMin) {
      const { at } = this;
      const room = new Array<number>(Math.min(this.uvarint(), ROOM_ELEMENTS_MAX));
      this.at = at;
      return Math.min(compactCount.call(this, elementBytesMin), room.length);
    };
  },
  /** Skips the bounds check on lengths. */
  trusts(): void {
    Reader.prototype.take = function trust(count) {
      const { at } = this;
      this.at = at + count;
      return at;
    };
  },
  /** Loops forever, waiting for more bytes. */
  waits(): void {
    Reader.prototype.compactCount = function wait(elementBytesMin) {
      const { at } = this;
      while (this.uvarint() > this.remaining()) this.at = at;
      this.at = at;
      return compactCount.call(this, elementBytesMin);
    };
  },
};
export type PlantName = keyof typeof plants;
