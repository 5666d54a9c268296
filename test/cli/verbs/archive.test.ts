// `gofka topics export`, `import` and `copy`.

import assert from "node:assert/strict";
import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, it } from "node:test";
import { Gofka } from "../../../src/library/index.ts";
import { until } from "../../support/kafka-client.ts";
import { runGofka } from "../../support/node-process.ts";
import { scratchDirectory } from "../../support/scratch.ts";
import { gofkaAt } from "./stage.ts";

describe("gofka topics export, import and copy", () => {
  let node: Gofka;
  let run: ReturnType<typeof gofkaAt>;
  before(async () => {
    node = await Gofka.start({ config: { "log.retention.ms": "-1" } });
    run = gofkaAt(node.bootstrapServers);
    await run("topics create orders --partitions 3 --config retention.ms=-1");
    const lines = Array.from({ length: 50 }, (_, at) => {
      const headers = [{ name: "n", value: String(at) }];
      return JSON.stringify({ key: `k${at}`, value: at === 7 ? null : `v${at}`, headers });
    });
    const sent = await run("produce orders --format json", { stdin: lines.join("\n") });
    assert.equal(sent.code, 0, sent.err);
  });
  after(async () => await node.stop());

  /** Returns a topic's records without the topic name, which differs in a copy. */
  const contentOf = async (topic: string, at = run): Promise<string[]> => {
    const { out } = await at(`consume ${topic} --until end --format json`);
    return out
      .trim()
      .split("\n")
      .map((line) => line.replace(`"topic":"${topic}"`, ""))
      .sort();
  };

  it("restores an exported topic", async (t) => {
    const folder = scratchDirectory(t);
    const exported = await run(`topics export orders ${folder} --format json`);
    assert.equal(exported.code, 0, exported.err);
    const rows = JSON.parse(exported.out) as { begin: number; end: number }[];
    assert.equal(
      rows.reduce((sum, { begin, end }) => sum + end - begin, 0),
      50,
    );
    const imported = await run(`topics import ${folder} restored`);
    assert.equal(imported.code, 0, imported.err);
    assert.deepEqual(await contentOf("restored"), await contentOf("orders"));
    const { out } = await run("topics describe restored --format json");
    assert.match(out, /"retention\.ms": "-1"/);
    const again = await run(`topics import ${folder} restored`);
    assert.match(again.err, /TOPIC_ALREADY_EXISTS/);
  });

  it("keeps records that are older than the new topic's retention", async (t) => {
    await using other = await Gofka.start();
    const there = gofkaAt(other.bootstrapServers);
    const day = 86_400_000;
    const timestamp = Date.now() - 40 * day;
    await run("produce aged --format json", { stdin: JSON.stringify({ value: "old", timestamp }) });
    const folder = scratchDirectory(t);
    assert.equal((await run(`topics export aged ${folder}`)).code, 0);
    const copy = `topics copy aged copied --to-server ${other.bootstrapServers}`;
    for (const moved of [await there(`topics import ${folder} imported`), await run(copy)]) {
      assert.equal(moved.code, 0, moved.err);
      assert.match(moved.err, /older than its retention of 7 d, so it now keeps records for 48 d;/);
      assert.match(moved.err, new RegExp(`to delete them, run .* --set retention.ms=${7 * day}'`));
    }
    const { out } = await there("topics describe copied imported --format json");
    assert.equal(out.match(new RegExp(`"retention.ms": "${48 * day}"`, "g"))?.length, 2);
    const chosen = await run(`${copy.replace("copied", "short")} --config retention.ms=${day}`);
    assert.match(
      chosen.err,
      /older than its retention of 1 d, and will be deleted; .*retention\.ms=-1/,
    );
  });

  it("refuses to export over a complete or partial export", async (t) => {
    const folder = scratchDirectory(t);
    assert.equal((await run(`topics export orders ${folder}`)).code, 0);
    const again = await run(`topics export orders ${folder}`);
    assert.equal(again.code, 1);
    assert.match(again.err, /already contains an export of this topic; .* another directory/);
    assert.match((await run(`topics import ${folder} once --format json`)).out, /"records": 50\b/);
    const [file = ""] = readdirSync(folder, { recursive: true, encoding: "utf8" }).filter((name) =>
      name.endsWith("topic.json"),
    );
    rmSync(join(folder, file));
    const half = await run(`topics export orders ${folder}`);
    assert.match(half.err, /contains an incomplete export/);
  });

  it("rejects a damaged file before writing anything", async (t) => {
    const folder = scratchDirectory(t);
    await run(`topics export orders ${folder}`);
    const files = readdirSync(folder, { recursive: true, encoding: "utf8" });
    const log = join(
      folder,
      files.find((name) => name.endsWith(".log"))!,
    );
    const bytes = readFileSync(log);
    bytes[80]! ^= 1;
    writeFileSync(log, bytes);
    assert.match((await run(`topics import ${folder} broken`)).err, /checksum mismatch/);
    writeFileSync(log, bytes.subarray(0, 50));
    assert.match((await run(`topics import ${folder} broken`)).err, /has 50 bytes, expected/);
    assert.match((await run("consume broken --until end")).err, /UNKNOWN_TOPIC/);
    assert.match((await run(`topics import ${join(folder, "none")}`)).err, /cannot read/);
    assert.match(
      (await run(`topics import ${scratchDirectory(t)}`)).err,
      /contains no exported topic/,
    );
  });

  it("reports an incomplete copy after Ctrl-C", async (t) => {
    await run("produce long", { stdin: `${"long ".repeat(200)}\n`.repeat(50_000) });
    const server = `--bootstrap-server=${node.bootstrapServers}`;
    const copying = runGofka(t, ["topics", "copy", "long", "half", server]);
    await until("the copy has begun", async () => {
      const { code, out } = await run("topics describe half --format json");
      return code === 0 && (JSON.parse(out) as { records: number }[])[0]!.records > 0;
    });
    copying.signal("SIGINT");
    assert.equal((await copying.ended()).code, 130);
    assert.match(copying.stderr, /half is incomplete.*interrupted; run 'gofka topics delete half/);
  });

  it("copies a topic within a cluster and to another one", async () => {
    const copied = await run("topics copy orders copied --format json");
    assert.deepEqual(JSON.parse(copied.out), { topic: "copied", partitions: 3, records: 50 });
    assert.deepEqual(await contentOf("copied"), await contentOf("orders"));
    await using other = await Gofka.start();
    const moved = await run(`topics copy orders orders --to-server ${other.bootstrapServers}`);
    assert.equal(moved.code, 0, moved.err);
    const there = gofkaAt(other.bootstrapServers);
    assert.deepEqual(await contentOf("orders", there), await contentOf("orders"));
  });
});
