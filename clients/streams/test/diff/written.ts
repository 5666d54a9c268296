// The output of a case as one line per input, in the same format for both implementations.

import { TopologyTestDriver, bytes } from "../../src/index.ts";
import { topologyOf } from "../examples/run.ts";
import type { Case } from "./random-case.ts";

type Bytes = Uint8Array | null;

export type CaseOutput = {
  /** Indexed by input. */
  readonly lines: readonly string[];
  readonly dropped: number;
  readonly error?: string;
};

/** The Java program's response. */
export type JavaResult = {
  readonly outputs: readonly (readonly [
    after: number,
    topic: string,
    keyHex: string | null,
    valueHex: string | null,
    ts: number,
    headers: Readonly<Record<string, string>>,
  ])[];
  readonly dropped?: number;
  readonly error?: string;
};

export function writtenByJava(result: JavaResult, inputCount: number): CaseOutput {
  const lines = Array.from({ length: inputCount }, (): string[] => []);
  const bytesOf = (hex: string | null): Bytes => (hex === null ? null : Buffer.from(hex, "hex"));
  for (const [after, topic, key, value, ts, headers] of result.outputs ?? []) {
    lines[after]!.push(line(topic, bytesOf(key), bytesOf(value), ts, headers));
  }
  const { dropped = 0, error } = result;
  return {
    lines: lines.map((each) => each.join(" ")),
    dropped,
    ...(error !== undefined && { error }),
  };
}

export type RunOptions = {
  /** Merges equivalent topics and stores. */
  readonly isOptimized?: boolean;
  /** Indexes of the inputs after which the driver restarts. */
  readonly restartsAfter?: ReadonlySet<number>;
};

export function writtenByUs({ topology, inputs }: Case, options: RunOptions = {}): CaseOutput {
  const { isOptimized = false, restartsAfter } = options;
  const lines: string[] = [];
  let driver: TopologyTestDriver | undefined;
  try {
    driver = new TopologyTestDriver(topologyOf(topology, isOptimized), { applicationId: "app" });
    for (const [at, { topic, key, value, ts, headers = {} }] of inputs.entries()) {
      const given = Object.entries(headers).map(([name, each]) => ({
        key: name,
        value: Buffer.from(each),
      }));
      driver.pipe(topic, { key, value, timestamp: ts, headers: given });
      lines.push(readAll(driver).join(" "));
      if (restartsAfter?.has(at) === true) driver.restart();
    }
    return { lines, dropped: driver.droppedCount };
  } catch (reason) {
    return { lines, dropped: driver?.droppedCount ?? 0, error: String(reason) };
  }
}

function readAll(driver: TopologyTestDriver): string[] {
  return driver.writtenTopics.flatMap((topic) => {
    const records = driver.read<Bytes, Bytes>(topic, { key: bytes, value: bytes });
    if (topic.startsWith("app-")) return [];
    return records.map(({ key, value, timestamp, headers }) => {
      const pairs = headers.map((header) => [header.key, String(header.value)]);
      return line(topic, key, value, timestamp, Object.fromEntries(pairs));
    });
  });
}

function line(
  topic: string,
  key: Bytes,
  value: Bytes,
  ts: number,
  headers: Readonly<Record<string, string>>,
): string {
  const pairs = Object.entries(headers).map(([name, each]) => `;${name}=${each}`);
  return `${topic}/${textOf(key)}=${textOf(value)}@${ts}${pairs.join("")}`;
}

/** Shows 8-byte times and counts as numbers: `a<20>`. */
function textOf(from: Bytes): string {
  if (from === null) return "null";
  return Buffer.from(from)
    .toString("latin1")
    .replace(/\0[^]{7}/g, (int64) => `<${Buffer.from(int64, "latin1").readBigUInt64BE()}>`);
}
