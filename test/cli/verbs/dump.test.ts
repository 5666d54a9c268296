// `gofka dump` on the files of a stopped node.

import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, it } from "node:test";
import { Gofka } from "../../../src/library/index.ts";
import { samples } from "../../../protocol/test/kafka/old-records/samples.ts";
import { scratchDirectory } from "../../support/scratch.ts";
import { gofka } from "./stage.ts";

type Row = Readonly<Record<string, unknown>>;

async function dump(line: string): Promise<{ code: number; rows: Row[]; err: string }> {
  const { code, out, err } = await gofka(`dump ${line} --format json`);
  const lines = out.trim().split("\n").filter(Boolean);
  return { code, err, rows: lines.flatMap((each) => JSON.parse(each) as Row[]) };
}

describe("gofka dump", () => {
  let data: string;
  const filesOf = (folder: string, ending: string): string[] =>
    readdirSync(join(data, folder))
      .filter((name) => name.endsWith(ending))
      .map((name) => join(data, folder, name));
  after(() => rmSync(data, { recursive: true, force: true }));
  before(async () => {
    data = mkdtempSync(join(tmpdir(), "gofka-test-"));
    await using node = await Gofka.start({ dataDir: data });
    const set = { GOFKA_BOOTSTRAP_SERVER: node.bootstrapServers };
    const stdin = "one\ntwo\n";
    const { code } = await gofka("produce words --compression gzip", { set, stdin });
    assert.equal(code, 0);
    const read = await gofka("consume words --group readers --count 2", { set });
    assert.equal(read.out, stdin);
    const quota = await gofka("quotas set --user alice producer_byte_rate=1024", { set });
    assert.equal(quota.code, 0, quota.err);
  });

  it("shows batches and records of topics", async () => {
    const [segment = ""] = filesOf("words-0", ".log");
    const { rows } = await dump(`batches ${segment}`);
    assert.equal(
      rows.reduce((sum, { records }) => sum + Number(records), 0),
      2,
    );
    assert.deepEqual(
      [rows[0]!["first"], rows[0]!["compression"], rows[0]!["crc"]],
      [0, "gzip", "right"],
    );
    const values = (await dump(`records ${segment}`)).rows.map(({ value }) => value);
    assert.deepEqual(values, ["one", "two"]);
  });

  it("prints the CSV header once for several files", async () => {
    const [segment = ""] = filesOf("words-0", ".log");
    const { out } = await gofka(`dump records ${segment} ${segment} --format csv`);
    const lines = out.trim().split("\r\n");
    assert.deepEqual([lines.length, lines[0]], [5, "offset,time,type,key,value,headers"]);
    assert.equal(lines.filter((line) => line === lines[0]).length, 1);
  });

  it("decodes internal topics", async () => {
    const metadata = (await dump(`records ${filesOf("gofka-metadata-0", ".log").join(" ")}`)).rows;
    const topic = metadata.find(({ type, value }) => {
      return type === "TopicRecord" && (value as Row)["name"] === "words";
    });
    assert.ok(topic !== undefined);
    const quota = metadata.find(({ type }) => type === "ClientQuotaRecord");
    assert.equal((quota?.["value"] as Row)["value"], 1024);
    const folders = readdirSync(data).filter((name) => name.startsWith("__consumer_offsets-"));
    const logs = folders.flatMap((folder) => filesOf(folder, ".log"));
    const groups = (await dump(`records ${logs.join(" ")}`)).rows;
    const commit = groups.findLast(({ type }) => type === "OffsetCommit")!;
    assert.deepEqual(commit["key"], { group: "readers", topic: "words", partition: 0 });
    assert.equal((commit["value"] as Row)["offset"], 2);
  });

  it("names the format of records from before Kafka 0.11", async (t) => {
    const old = join(scratchDirectory(t), "old.log");
    writeFileSync(old, samples[0]!.bytes);
    assert.match((await dump(`records ${old}`)).err, /use format 0, from before Kafka 0\.11/);
  });

  it("reports the byte position of damage", async (t) => {
    const [segment = ""] = filesOf("words-0", ".log");
    const bytes = readFileSync(segment);
    const damaged = join(scratchDirectory(t), "damaged.log");
    const flipped = Buffer.from(bytes);
    flipped[70]! ^= 1;
    writeFileSync(damaged, flipped);
    const { code, rows } = await dump(`batches ${damaged}`);
    assert.deepEqual([code, rows[0]!["crc"]], [3, "wrong"]);
    assert.match((await dump(`records ${damaged}`)).err, /batch at byte 0 is damaged/);
    writeFileSync(damaged, Buffer.concat([bytes, Buffer.from("garbage")]));
    const cut = await dump(`batches ${damaged}`);
    assert.equal(cut.code, 1);
    assert.match(cut.err, new RegExp(`no valid batch .* at byte ${bytes.length}; 7 bytes remain`));
    assert.match((await dump(`batches ${data}`)).err, /is not a file; pass the segments/);
  });
});
