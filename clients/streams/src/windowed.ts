// Keys of windowed tables: a key and the window's times. Their bytes are Kafka Streams', so that its programs can read
// them. The partition follows from the inner key alone.

import { checkSerdes } from "./check-options.ts";
import type { Duration } from "./duration.ts";
import { millisecondsOf } from "./duration.ts";
import type { Serde } from "./serdes.ts";
import { TIME_BYTES, readTime, writeTime } from "./time-bytes.ts";

/** Milliseconds since 1970. The end belongs to sliding windows and sessions, not to tumbling and hopping windows. */
export type Windowed<K> = { readonly key: K; readonly start: number; readonly end: number };

/** For windows of one size: the key, then the start. */
export function timeWindowed<K>(key: Serde<K>, size: Duration): Serde<Windowed<K>> {
  checkSerdes("timeWindowed", { key });
  const sizeMs = size === Infinity ? size : millisecondsOf(size, "the size of a window");
  return {
    serialize(windowed) {
      const own = key.serialize(windowed.key);
      const written = withRoom(own, TIME_BYTES);
      writeTime(written, own.byteLength, windowed.start);
      return written;
    },
    deserialize: (bytes) => {
      const at = inner(bytes, TIME_BYTES);
      const start = readTime(bytes, at);
      return { key: key.deserialize(bytes.subarray(0, at)), start, end: start + sizeMs };
    },
    partitionBytes: (windowed) => partitionBytes(key, windowed),
  };
}

/** For sessions: the key, the end, then the start. */
export function sessionWindowed<K>(key: Serde<K>): Serde<Windowed<K>> {
  checkSerdes("sessionWindowed", { key });
  return {
    serialize(windowed) {
      const own = key.serialize(windowed.key);
      const written = withRoom(own, 2 * TIME_BYTES);
      writeTime(written, own.byteLength, windowed.end);
      writeTime(written, own.byteLength + TIME_BYTES, windowed.start);
      return written;
    },
    deserialize: (bytes) => {
      const at = inner(bytes, 2 * TIME_BYTES);
      const [end, start] = [readTime(bytes, at), readTime(bytes, at + TIME_BYTES)];
      return { key: key.deserialize(bytes.subarray(0, at)), start, end };
    },
    partitionBytes: (windowed) => partitionBytes(key, windowed),
  };
}

function partitionBytes<K>(serde: Serde<K>, { key }: Windowed<K>): Uint8Array {
  return serde.partitionBytes?.(key) ?? serde.serialize(key);
}

function withRoom(key: Uint8Array, tail: number): Uint8Array {
  const written = Buffer.allocUnsafe(key.byteLength + tail);
  written.set(key);
  return written;
}

function inner({ byteLength }: Uint8Array, tail: number): number {
  if (byteLength >= tail) return byteLength - tail;
  throw new RangeError(
    `a windowed key ends in ${tail} bytes of times, and this one has ${byteLength}`,
  );
}
