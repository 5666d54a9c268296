// Which windows there are. All times are those of the records, never the clock's.

import { anything, checkGiven } from "../../node/src/api/given-options.ts";
import type { Duration } from "./check-options.ts";
import { checkSerdes, millisecondsOf } from "./check-options.ts";
import type { Serde } from "./serdes.ts";
import { readTime, TIME_BYTES, writeTime } from "./state/encoding.ts";

type GraceOption = {
  /** For how long after its end a window still takes late records; left out: not at all. */
  readonly grace?: Duration;
};

/** From each multiple of the advance, for a time that ends before `start + sizeMs`. */
export type TimeWindows = {
  readonly kind: "time";
  readonly sizeMs: number;
  readonly advanceMs: number;
  readonly graceMs: number;
};

export type SlidingWindows = {
  readonly kind: "sliding";
  readonly differenceMs: number;
  readonly graceMs: number;
};

export type SessionWindows = {
  readonly kind: "session";
  readonly gapMs: number;
  readonly graceMs: number;
};

export type Windows = TimeWindows | SlidingWindows | SessionWindows;

/** One window after the other. */
export function tumbling(size: Duration, options: GraceOption = {}): TimeWindows {
  const sizeMs = millisecondsOf(size, "the size of a tumbling window", 1);
  return { kind: "time", sizeMs, advanceMs: sizeMs, graceMs: graceOf("tumbling", options) };
}

/** A window begins every `advance`, so a record belongs to several. */
export function hopping(
  size: Duration,
  options: GraceOption & { readonly advance: Duration },
): TimeWindows {
  const graceMs = graceOf("hopping", options, ["advance"]);
  const { advance } = options;
  const sizeMs = millisecondsOf(size, "the size of a hopping window", 1);
  const advanceMs = millisecondsOf(advance, "the advance of a hopping window", 1);
  if (advanceMs > sizeMs) {
    throw new RangeError(
      `hopping windows of ${size} that begin every ${advance} leave gaps: advance by the size at most`,
    );
  }
  return { kind: "time", sizeMs, advanceMs, graceMs };
}

/** One window that never ends. */
export function unlimited(): TimeWindows {
  return { kind: "time", sizeMs: Infinity, advanceMs: Infinity, graceMs: 0 };
}

/** A window for each set of records that lie no further apart than this. */
export function sliding(difference: Duration, options: GraceOption = {}): SlidingWindows {
  const differenceMs = millisecondsOf(difference, "the time difference of a sliding window");
  return { kind: "sliding", differenceMs, graceMs: graceOf("sliding", options) };
}

/** A window for each run of records without a longer gap. */
export function session(gap: Duration, options: GraceOption = {}): SessionWindows {
  const gapMs = millisecondsOf(gap, "the gap between sessions", 1);
  return { kind: "session", gapMs, graceMs: graceOf("session", options) };
}

/** `more`: what other options there are. */
function graceOf(where: string, options: GraceOption, more: readonly string[] = []): number {
  checkGiven(
    where,
    options,
    Object.fromEntries(["grace", ...more].map((name) => [name, anything])),
  );
  return millisecondsOf(options.grace ?? 0, "the grace of a window");
}

/** Who passes a duration is told what makes windows of it. */
export function checkWindows(windows: unknown): void {
  if (typeof windows === "object" && windows !== null && "kind" in windows) return;
  throw new TypeError(
    'windowedBy takes windows: tumbling("5m"), hopping, sliding, session or unlimited',
  );
}

// Keys of windowed tables: a key and the window's times. Their bytes are Kafka Streams', so that its programs can read
// them. The partition follows from the inner key alone.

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
