// Window definitions, and the serdes for windowed keys. Windows use record timestamps, never the
// wall clock.

import { anything, checkGiven } from "../../node/src/api/given-options.ts";
import type { Duration } from "./check-options.ts";
import { checkSerdes, millisecondsOf } from "./check-options.ts";
import type { Serde } from "./serdes.ts";
import { readTime, TIME_BYTES, writeTime } from "./state/encoding.ts";

type GraceOption = {
  /** How long a window accepts late records after its end. Default: 0. */
  readonly grace?: Duration;
};

/**
 * Tumbling, hopping or unlimited windows. One starts at every multiple of `advanceMs` and lasts
 * `sizeMs`, excluding its end.
 */
export type TimeWindows = {
  readonly kind: "time";
  /** Window length in milliseconds. */
  readonly sizeMs: number;
  /** Time between window starts in milliseconds. */
  readonly advanceMs: number;
  /** Grace period in milliseconds. */
  readonly graceMs: number;
};

/** Sliding windows, as returned by `sliding()`. */
export type SlidingWindows = {
  readonly kind: "sliding";
  /** Largest time difference within a window, in milliseconds. */
  readonly differenceMs: number;
  /** Grace period in milliseconds. */
  readonly graceMs: number;
};

/** Session windows, as returned by `session()`. */
export type SessionWindows = {
  readonly kind: "session";
  /** Longest gap within a session, in milliseconds. */
  readonly gapMs: number;
  /** Grace period in milliseconds. */
  readonly graceMs: number;
};

export type Windows = TimeWindows | SlidingWindows | SessionWindows;

/** Consecutive windows of a fixed size that don't overlap: `tumbling("1m")`. */
export function tumbling(size: Duration, options: GraceOption = {}): TimeWindows {
  const sizeMs = millisecondsOf(size, "the size of a tumbling window", 1);
  return { kind: "time", sizeMs, advanceMs: sizeMs, graceMs: graceOf("tumbling", options) };
}

/**
 * Overlapping windows of a fixed size, with one starting every `advance`: `hopping("5m", { advance:
 * "1m" })`.
 */
export function hopping(
  size: Duration,
  options: GraceOption & {
    /** Time between window starts. At most `size`. */
    readonly advance: Duration;
  },
): TimeWindows {
  const graceMs = graceOf("hopping", options, ["advance"]);
  const { advance } = options;
  const sizeMs = millisecondsOf(size, "the size of a hopping window", 1);
  const advanceMs = millisecondsOf(advance, "the advance of a hopping window", 1);
  if (advanceMs > sizeMs) {
    throw new RangeError(
      `hopping windows of ${size} that start every ${advance} leave gaps; advance can't exceed the size`,
    );
  }
  return { kind: "time", sizeMs, advanceMs, graceMs };
}

/** A single window that never closes. */
export function unlimited(): TimeWindows {
  return { kind: "time", sizeMs: Infinity, advanceMs: Infinity, graceMs: 0 };
}

/** One window for each distinct set of records that are at most `difference` apart. */
export function sliding(difference: Duration, options: GraceOption = {}): SlidingWindows {
  const differenceMs = millisecondsOf(difference, "the time difference of a sliding window");
  return { kind: "sliding", differenceMs, graceMs: graceOf("sliding", options) };
}

/** One window for each run of records with no gap longer than `gap`. */
export function session(gap: Duration, options: GraceOption = {}): SessionWindows {
  const gapMs = millisecondsOf(gap, "the gap between sessions", 1);
  return { kind: "session", gapMs, graceMs: graceOf("session", options) };
}

/** Validates the options. `more` lists the other allowed names. */
function graceOf(where: string, options: GraceOption, more: readonly string[] = []): number {
  checkGiven(
    where,
    options,
    Object.fromEntries(["grace", ...more].map((name) => [name, anything])),
  );
  return millisecondsOf(options.grace ?? 0, "the grace of a window");
}

/** Catches a duration passed instead of a window definition. */
export function checkWindows(windows: unknown): void {
  if (typeof windows === "object" && windows !== null && "kind" in windows) return;
  throw new TypeError(
    'windowedBy takes windows: tumbling("5m"), hopping, sliding, session or unlimited',
  );
}

// ------------------------------------------------------------ windowed keys

/**
 * The key of a windowed table, with times in milliseconds since 1970. `end` is inclusive for
 * sliding windows and sessions, and exclusive otherwise.
 */
export type Windowed<K> = {
  /** The record's key. */
  readonly key: K;
  /** Start of the window, inclusive. */
  readonly start: number;
  /** End of the window. */
  readonly end: number;
};

/**
 * Serde for keys of windows of one size, in the format of Kafka Streams: the key, then the start.
 * Partitions by the inner key.
 */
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

/**
 * Serde for keys of sessions, in the format of Kafka Streams: the key, the end, then the start.
 * Partitions by the inner key.
 */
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
    `a windowed key needs at least ${tail} bytes for its times, but this one has ${byteLength}`,
  );
}
