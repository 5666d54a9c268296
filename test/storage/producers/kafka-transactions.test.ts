// Reads a log that Kafka 4.3.1 wrote with committed, aborted and open transactions
// (kafka-transactions/record.ts). `read_committed` consumers must get the same records as from
// Kafka, even without the `.txnindex` files, which Gofka versions before transactions deleted.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { describe, it } from "node:test";
import { gunzipSync } from "node:zlib";
import { LogHarness } from "../../support/log-harness.ts";
import { directory } from "../../support/log-fixtures.ts";
import { committedOf } from "../../support/read-committed.ts";

type Recorded = {
  readonly lastStableOffset: number;
  readonly committed: readonly string[];
  /** Base64 content by file name. */
  readonly files: Readonly<Record<string, string>>;
};

/** Set KAFKA_TRANSACTIONS to test another recording. */
const path =
  process.env["KAFKA_TRANSACTIONS"] ?? new URL("kafka-transactions/log.json.gz", import.meta.url);
const recorded = JSON.parse(gunzipSync(readFileSync(path)).toString()) as Recorded;
const indexes = Object.keys(recorded.files).filter((name) => name.endsWith(".txnindex"));

function fixtureWith(isKept: (name: string) => boolean, cleanStart: boolean): LogHarness {
  const fixture = new LogHarness();
  for (const name of fixture.names()) fixture.files.do("unlink", { path: `${directory}/${name}` });
  for (const [name, content] of Object.entries(recorded.files)) {
    if (name === "partition.metadata" || !isKept(name)) continue;
    fixture.files.write(`${directory}/${name}`, Buffer.from(content, "base64"));
  }
  const report = fixture.reopen({ cleanStart, recoveryPoint: 0, logStartOffset: 0 });
  assert.deepEqual([report.tornBytes, report.damaged], [0, []]);
  return fixture;
}

function readCommitted({ driver, log }: LogHarness, from: number, maxBytes: number): string[] {
  const end = log.lastStableOffset(log.logEndOffset);
  const records: string[] = [];
  for (let offset = from; offset < end;) {
    const batches = driver.run(log.read(offset, maxBytes, end, true));
    const aborted = driver.run(log.abortedAmong(offset, batches));
    const committed = committedOf(batches, aborted, offset);
    records.push(...committed.records);
    offset = committed.nextOffset;
  }
  return records;
}

const kept: readonly (readonly [what: string, isKept: (name: string) => boolean])[] = [
  ["as Kafka left them", () => true],
  ["deleted", (name) => !name.endsWith(".txnindex")],
  ["deleted from some segments", (name) => indexes.indexOf(name) % 3 !== 0],
];

describe("a transactional log written by Kafka", () => {
  for (const cleanStart of [true, false]) {
    for (const [what, isKept] of kept) {
      it(`${cleanStart ? "clean" : "unclean"} start, indexes ${what}`, () => {
        for (const maxBytes of [1, 300, 1e6]) {
          const fixture = fixtureWith(isKept, cleanStart);
          assert.equal(
            fixture.log.lastStableOffset(fixture.log.logEndOffset),
            recorded.lastStableOffset,
          );
          assert.deepEqual(readCommitted(fixture, 0, maxBytes), recorded.committed);
        }
      });
    }
  }

  it("returns the same records from any start offset", () => {
    const fixture = fixtureWith((name) => !name.endsWith(".txnindex"), true);
    for (let from = 0; from < recorded.lastStableOffset; from += 7) {
      const expected = recorded.committed.filter((line) => Number.parseInt(line, 10) >= from);
      assert.deepEqual(readCommitted(fixture, from, 200), expected, `from ${from}`);
    }
  });

  it("rebuilds Kafka's indexes byte for byte, and uses them after a restart", () => {
    const fixture = fixtureWith((name) => !name.endsWith(".txnindex"), true);
    readCommitted(fixture, 0, 1e6);
    fixture.driver.run(fixture.log.close());
    for (const name of indexes) {
      const content = fixture.files.read(`${directory}/${name}`);
      assert.equal(Buffer.from(content).toString("base64"), recorded.files[name], name);
    }
    fixture.reopen({ cleanStart: true });
    const operations = fixture.count(() => {
      assert.deepEqual(readCommitted(fixture, 0, 1e6), recorded.committed);
    });
    // Each segment is read once, without another scan of the whole log.
    assert.ok(operations.filter((operation) => operation === "read").length < 400);
  });
});
