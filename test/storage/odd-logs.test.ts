// Logs that hold whatever 64 and 32 bits can hold, under right checksums, and what Kafka 4.3.1 made of them
// (test/oracle/odd-logs.ts): a log here keeps the same bytes, serves them as they are and finds the same
// records by time. It goes on in them, and compacts them.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { describe, it } from "node:test";
import { gunzipSync } from "node:zlib";
import type { Timestamp } from "../../protocol/src/kafka/record-batch.ts";
import {
  firstRecordSince,
  latestTimestampOf,
  maxTimestampOf,
  recordsOf,
  timestampOf,
} from "../../protocol/src/kafka/record-batch.ts";
import type { LogSettings } from "../../src/storage/log.ts";
import { batchesOf, compact } from "../support/compaction-fixtures.ts";
import { LogDesk } from "../support/log-desk.ts";
import { directory, START_MS } from "../support/log-fixtures.ts";

type Answer = readonly [timestamp: string, offset: string, found: string];
type OddLog = {
  readonly segments: readonly { baseOffset: number; hex: string; keptBytes: number }[];
  readonly answers: readonly Answer[];
};

const [LATEST, EARLIEST, MAX_TIMESTAMP] = ["-1", "-2", "-3"];
/** Others than the sample, as the oracle has made them. */
const path = process.env["ODD_LOGS"] ?? new URL("odd-logs.jsonl.gz", import.meta.url);
const text = gunzipSync(readFileSync(path)).toString();
const logs = text
  .trim()
  .split("\n")
  .map((line) => JSON.parse(line) as OddLog);

function bytesOf({ segments }: OddLog): Buffer {
  return Buffer.concat(segments.map(({ hex }) => Buffer.from(hex, "hex")));
}

/** Kafka's files put in the place of a new log's, and opened. */
function deskWith(log: OddLog, settings: Partial<LogSettings> = {}): LogDesk {
  const desk = new LogDesk({ indexIntervalBytes: 100, ...settings });
  for (const name of desk.names()) desk.files.do("unlink", { path: `${directory}/${name}` });
  for (const { baseOffset, hex } of log.segments) {
    const name = `${String(baseOffset).padStart(20, "0")}.log`;
    desk.files.write(`${directory}/${name}`, Buffer.from(hex, "hex"));
  }
  const report = desk.reopen({ recoveryPoint: 0, logStartOffset: 0 });
  assert.deepEqual([report.tornBytes, report.damaged], [0, []]);
  return desk;
}

function answerOf({ driver, log }: LogDesk, timestamp: string): Answer {
  if (timestamp === LATEST) return [timestamp, String(log.logEndOffset), "-1"];
  if (timestamp === EARLIEST) return [timestamp, String(log.logStartOffset), "-1"];
  const search =
    timestamp === MAX_TIMESTAMP
      ? log.maxTimestamp(log.logEndOffset)
      : log.offsetForTimestamp(timestampOf(BigInt(timestamp)), log.logEndOffset);
  const found: { offset: number; timestamp: Timestamp } | null = driver.run(search);
  return [timestamp, String(found?.offset ?? -1), String(found?.timestamp ?? -1)];
}

/**
 * Where a header says that there is a later record than there is, Kafka finds nothing: it does not look into the
 * segments behind, and for the latest of all it looks at batches without records, too.
 */
function fullAnswer({ driver, log }: LogDesk, answer: Answer): Answer {
  const [asked, offset] = answer;
  if (offset !== "-1") return answer;
  const batches = driver.run(batchesOf(log));
  const latest = batches
    .map((batch) => latestTimestampOf(batch))
    .reduce((most, time) => (time > most ? time : most), -1);
  const time = asked === MAX_TIMESTAMP ? latest : BigInt(asked);
  for (const batch of time === -1 ? [] : batches) {
    if (maxTimestampOf(batch) < time) continue;
    const found = firstRecordSince(batch, time, 0);
    if (found !== undefined) return [asked, String(found.offset), String(found.timestamp)];
  }
  return answer;
}

describe("a log of odd batches", () => {
  it("is one that Kafka kept whole", () => {
    for (const { segments } of logs) {
      for (const { hex, keptBytes } of segments) assert.equal(keptBytes, hex.length / 2);
    }
  });

  it("opens after a crash and after an orderly stop, and is served byte for byte", () => {
    for (const log of logs) {
      const desk = deskWith(log);
      for (const cleanStart of [false, true]) {
        const served = Buffer.concat(desk.driver.run(batchesOf(desk.log)));
        assert.ok(served.equals(bytesOf(log)));
        desk.driver.run(desk.log.close());
        const report = desk.reopen({ cleanStart });
        assert.deepEqual([report.tornBytes, report.damaged, report.rebuiltFiles], [0, [], []]);
      }
      const end = desk.log.logEndOffset;
      desk.append();
      assert.equal(desk.log.logEndOffset, end + 1);
    }
  });

  it("finds by time what Kafka finds", () => {
    for (const [index, log] of logs.entries()) {
      const desk = deskWith(log);
      const expected = log.answers.map((answer) => fullAnswer(desk, answer));
      const found = log.answers.map(([timestamp]) => answerOf(desk, timestamp));
      assert.deepEqual(found, expected, `log ${index}`);
      // By the index files, too.
      desk.driver.run(desk.log.close());
      desk.reopen({ cleanStart: true });
      const again = log.answers.map(([timestamp]) => answerOf(desk, timestamp));
      assert.deepEqual(again, expected, `log ${index}, opened again`);
    }
  });

  it("is compacted: the last record of each key stays, with its time", () => {
    for (const log of logs) {
      const desk = deskWith(log, { cleanupPolicy: ["compact"] });
      const before = lastOfEachKey(desk);
      desk.append();
      desk.nowMs += 30 * 24 * 3_600_000;
      desk.driver.run(desk.log.rollIfDue(desk.nowMs));
      desk.driver.run(compact(desk.log, desk.nowMs, { deleteRetentionMs: 1e15 }));
      assert.deepEqual(lastOfEachKey(desk), before);
    }
  });

  it("is kept by retention as long as its latest time says", () => {
    const nowMs = START_MS + 1e9;
    for (const log of logs.filter(({ segments }) => segments.length === 1)) {
      const desk = deskWith(log, { retentionMs: 1_000 });
      const times = desk.driver.run(batchesOf(desk.log)).map((batch) => latestTimestampOf(batch));
      const end = desk.log.logEndOffset;
      desk.driver.run(desk.log.applyRetention(nowMs, end));
      const isKept = times.some((time) => time >= nowMs - 1_000);
      assert.equal(desk.log.logStartOffset, isKept ? 0 : end);
    }
  });
});

/** What a reader sees of the keys: value and time of the last record of each. */
function lastOfEachKey(desk: LogDesk): Map<string, unknown> {
  const latest = new Map<string, unknown>();
  for (const batch of desk.driver.run(batchesOf(desk.log))) {
    for (const { key, value, offset, timestamp } of recordsOf(batch)) {
      if (key === null) continue;
      const name = Buffer.from(key).toString();
      // A tombstone may go when its time has come.
      if (value === null) latest.delete(name);
      else latest.set(name, { offset, timestamp, value });
    }
  }
  return latest;
}
