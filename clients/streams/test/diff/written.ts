// What a case has written, one text for each input, whoever ran it.

import { TopologyTestDriver, bytes } from "../../src/index.ts";
import { topologyOf } from "../examples/run.ts";
import type { Case } from "./random-case.ts";

type Bytes = Uint8Array | null;

export type RowWrite = {
  /** By the index of the input. */
  readonly lines: readonly string[];
  readonly dropped: number;
  readonly error?: string;
};

/** What the program in Java answers. */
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

export function writtenByJava(result: JavaResult, inputCount: number): RowWrite {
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
  /** Topics and stores that say the same are one. */
  readonly isOptimized?: boolean;
  /** The application is stopped and started after these inputs. */
  readonly restartsAfter?: ReadonlySet<number>;
};

export function writtenByUs({ topology, inputs }: Case, options: RunOptions = {}): RowWrite {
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
      const told = headers.map((header) => [header.key, String(header.value)]);
      return line(topic, key, value, timestamp, Object.fromEntries(told));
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
  const told = Object.entries(headers).map(([name, each]) => `;${name}=${each}`);
  return `${topic}/${textOf(key)}=${textOf(value)}@${ts}${told.join("")}`;
}

/** Times and counts are told by their numbers: `a<20>`. */
function textOf(from: Bytes): string {
  if (from === null) return "null";
  return Buffer.from(from)
    .toString("latin1")
    .replace(/\0[^]{7}/g, (int64) => `<${Buffer.from(int64, "latin1").readBigUInt64BE()}>`);
}
