// How changes of rows are written to the topic between a grouped table and its aggregation: as Kafka Streams does.

import { VarintReader, sizeOfVarint, writeVarint } from "../../../protocol/src/base/varint.ts";
import type { Change } from "./record.ts";
import type { Serde } from "./serdes.ts";

/** The last byte says what is before it. */
const OLD = 0;
const NEW = 1;
/** The length of the new value, the new one, the old one. */
const BOTH = 2;

export function changeSerde<V>(values: Serde<V>): Serde<Change<V>> {
  return {
    serialize({ newValue, oldValue }) {
      const after = newValue === null ? undefined : values.serialize(newValue);
      const before = oldValue === null ? undefined : values.serialize(oldValue);
      if (after !== undefined && before !== undefined) return written(after, before);
      const only = after ?? before;
      if (only === undefined) throw new TypeError("a change has to have a value");
      const bytes = Buffer.allocUnsafe(only.byteLength + 1);
      bytes.set(only);
      bytes[only.byteLength] = after === undefined ? OLD : NEW;
      return bytes;
    },
    deserialize(bytes) {
      const end = bytes.byteLength - 1;
      const kind = bytes[end];
      const before = bytes.subarray(0, Math.max(end, 0));
      if (kind === OLD) return { newValue: null, oldValue: values.deserialize(before) };
      if (kind === NEW) return { newValue: values.deserialize(before), oldValue: null };
      const reader = new VarintReader(before);
      const length = reader.varint();
      const at = reader.at;
      if (kind !== BOTH || reader.bad || length < 0 || at + length > end) {
        throw new RangeError("these bytes are no change of a row");
      }
      return {
        newValue: values.deserialize(before.subarray(at, at + length)),
        oldValue: values.deserialize(before.subarray(at + length)),
      };
    },
  };
}

function written(after: Uint8Array, before: Uint8Array): Uint8Array {
  const size = sizeOfVarint(after.byteLength);
  const bytes = Buffer.allocUnsafe(size + after.byteLength + before.byteLength + 1);
  const at = writeVarint(bytes, 0, after.byteLength);
  bytes.set(after, at);
  bytes.set(before, at + after.byteLength);
  bytes[bytes.byteLength - 1] = BOTH;
  return bytes;
}
