// Logs with extreme 32-bit and 64-bit field values and valid checksums, compared with Kafka 4.3.1
// (test/oracle/odd-logs.ts). Gofka must keep and serve the same bytes, find the same records by
// timestamp, and be able to append to and compact them.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { describe, it } from "node:test";
import { gunzipSync } from "node:zlib";
import type { Timestamp } from "../../../protocol/src/kafka/record-batch.ts";
import {
  firstRecordSince,
  latestTimestampOf,
  maxTimestampOf,
  recordsOf,
  timestampOf,
} from "../../../protocol/src/kafka/record-batch.ts";
import type { LogSettings } from "../../../src/storage/log.ts";
import { batchesOf, compact } from "../../support/compaction-fixtures.ts";
import { LogHarness } from "../../support/log-harness.ts";
import { directory, START_MS } from "../../support/log-fixtures.ts";

type TimestampLookup = readonly [timestamp: string, offset: string, found: string];
type OddLog = {
  readonly segments: readonly { baseOffset: number; hex: string; keptBytes: number }[];
  readonly answers: readonly TimestampLookup[];
};

const [LATEST, EARLIEST, MAX_TIMESTAMP] = ["-1", "-2", "-3"];
/** Set ODD_LOGS to test other output from the oracle. */
const path = process.env["ODD_LOGS"] ?? new URL("odd-logs.jsonl.gz", import.meta.url);
const text = gunzipSync(readFileSync(path)).toString();
const logs = text
  .trim()
  .split("\n")
  .map((line) => JSON.parse(line) as OddLog);

function bytesOf({ segments }: OddLog): Buffer {
  return Buffer.concat(segments.map(({ hex }) => Buffer.from(hex, "hex")));
}

/** Opens a log with Kafka's files. */
function fixtureWith(log: OddLog, settings: Partial<LogSettings> = {}): LogHarness {
  const fixture = new LogHarness({ indexIntervalBytes: 100, ...settings });
  for (const name of fixture.names()) fixture.files.do("unlink", { path: `${directory}/${name}` });
  for (const { baseOffset, hex } of log.segments) {
    const name = `${String(baseOffset).padStart(20, "0")}.log`;
    fixture.files.write(`${directory}/${name}`, Buffer.from(hex, "hex"));
  }
  const report = fixture.reopen({ recoveryPoint: 0, logStartOffset: 0 });
  assert.deepEqual([report.tornBytes, report.damaged], [0, []]);
  return fixture;
}

function answerOf({ driver, log }: LogHarness, timestamp: string): TimestampLookup {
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
 * Corrects Kafka's answer. If a header claims a later timestamp than its records have, Kafka finds
 * nothing: it doesn't search later segments, and its max timestamp includes empty batches.
 */
function fullAnswer({ driver, log }: LogHarness, answer: TimestampLookup): TimestampLookup {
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

describe("a log with extreme field values", () => {
  it("was fully accepted by Kafka", () => {
    for (const { segments } of logs) {
      for (const { hex, keptBytes } of segments) assert.equal(keptBytes, hex.length / 2);
    }
  });

  it("is served byte for byte after a crash and after a clean shutdown", () => {
    for (const log of logs) {
      const fixture = fixtureWith(log);
      for (const cleanStart of [false, true]) {
        const served = Buffer.concat(fixture.driver.run(batchesOf(fixture.log)));
        assert.ok(served.equals(bytesOf(log)));
        fixture.driver.run(fixture.log.close());
        const report = fixture.reopen({ cleanStart });
        assert.deepEqual([report.tornBytes, report.damaged, report.rebuiltFiles], [0, [], []]);
      }
      const end = fixture.log.logEndOffset;
      fixture.append();
      assert.equal(fixture.log.logEndOffset, end + 1);
    }
  });

  it("gives the same timestamp lookups as Kafka", () => {
    for (const [index, log] of logs.entries()) {
      const fixture = fixtureWith(log);
      const expected = log.answers.map((answer) => fullAnswer(fixture, answer));
      const found = log.answers.map(([timestamp]) => answerOf(fixture, timestamp));
      assert.deepEqual(found, expected, `log ${index}`);
      // Repeat with the index files.
      fixture.driver.run(fixture.log.close());
      fixture.reopen({ cleanStart: true });
      const again = log.answers.map(([timestamp]) => answerOf(fixture, timestamp));
      assert.deepEqual(again, expected, `log ${index}, opened again`);
    }
  });

  it("keeps each key's last record and timestamp when compacted", () => {
    for (const log of logs) {
      const fixture = fixtureWith(log, { cleanupPolicy: ["compact"] });
      const before = lastOfEachKey(fixture);
      fixture.append();
      fixture.nowMs += 30 * 24 * 3_600_000;
      fixture.driver.run(fixture.log.rollIfDue(fixture.nowMs));
      fixture.driver.run(compact(fixture.log, fixture.nowMs, { deleteRetentionMs: 1e15 }));
      assert.deepEqual(lastOfEachKey(fixture), before);
    }
  });

  it("is retained according to its latest timestamp", () => {
    const nowMs = START_MS + 1e9;
    for (const log of logs.filter(({ segments }) => segments.length === 1)) {
      const fixture = fixtureWith(log, { retentionMs: 1_000 });
      const times = fixture.driver
        .run(batchesOf(fixture.log))
        .map((batch) => latestTimestampOf(batch));
      const end = fixture.log.logEndOffset;
      fixture.driver.run(fixture.log.applyRetention(nowMs, end));
      const isKept = times.some((time) => time >= nowMs - 1_000);
      assert.equal(fixture.log.logStartOffset, isKept ? 0 : end);
    }
  });
});

/** Returns the offset, timestamp and value of each key's last record. */
function lastOfEachKey(fixture: LogHarness): Map<string, unknown> {
  const latest = new Map<string, unknown>();
  for (const batch of fixture.driver.run(batchesOf(fixture.log))) {
    for (const { key, value, offset, timestamp } of recordsOf(batch)) {
      if (key === null) continue;
      const name = Buffer.from(key).toString();
      // A tombstone may have expired.
      if (value === null) latest.delete(name);
      else latest.set(name, { offset, timestamp, value });
    }
  }
  return latest;
}
