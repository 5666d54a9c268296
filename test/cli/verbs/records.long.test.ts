// `gofka produce` and `gofka consume` against a node.

import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, it } from "node:test";
import { Gofka } from "../../../src/library/index.ts";
import { TestClient } from "../../support/kafka-client.ts";
import { freePorts } from "../../support/node-cluster.ts";
import { runGofka } from "../../support/node-process.ts";
import { scratchDirectory } from "../../support/scratch.ts";
import { gofka, gofkaAt } from "./stage.ts";

describe("gofka produce and consume", () => {
  let node: Gofka;
  let client: TestClient;
  const run = (line: string, typed = {}) =>
    gofka(line, { set: { GOFKA_BOOTSTRAP_SERVER: node.bootstrapServers }, ...typed });
  before(async () => {
    node = await Gofka.start();
    client = new TestClient(node.bootstrapServers);
  });
  after(async () => {
    client.close();
    await node.stop();
  });

  it("writes and reads lines", async () => {
    await client.createTopic("lines", 1);
    const sent = await run("produce lines", { stdin: "one\r\ntwo\n\nthree" });
    assert.deepEqual(sent, { code: 0, out: "", err: "4 records written to lines\n" });
    const read = await run("consume lines --until end");
    assert.deepEqual(read, { code: 0, out: "one\ntwo\n\nthree\n", err: "" });
  });

  it("auto-creates the topic if the broker allows it", async () => {
    assert.equal((await run("produce made", { stdin: "one\n" })).code, 0);
    assert.equal((await run("consume made --until end")).out, "one\n");
  });

  it("round-trips every field of a record as JSON", async () => {
    await client.createTopic("first", 3);
    await client.createTopic("second", 3);
    const lines = [
      { key: "k", value: "v", headers: [{ name: "h", value: "1" }], partition: 2, timestamp: 17 },
      { keyBase64: "/w==", value: null, headers: [], partition: 0, timestamp: 18 },
    ].map((each) => `${JSON.stringify(each)}\n`);
    assert.equal((await run("produce first --format json", { stdin: lines.join("") })).code, 0);
    const first = await run("consume first --until end --format json");
    assert.equal((await run("produce second --format json", { stdin: first.out })).code, 0);
    const second = await run("consume second --until end --format json");
    const sorted = (text: string) => text.trim().split("\n").sort();
    assert.deepEqual(sorted(second.out), sorted(first.out.replaceAll("first", "second")));
    assert.match(first.out, /"partition":2,"offset":0,"timestamp":17,"key":"k","value":"v"/);
  });

  it("applies --key-delimiter, --empty-as-null, --partition and --header", async () => {
    await client.createTopic("parts", 2);
    const words = "produce parts --key-delimiter : --empty-as-null --partition 1 --header a=b";
    assert.equal((await run(words, { stdin: "x:1\ny:\nz:a:b\n" })).code, 0);
    const format = String.raw`'%p %k=%s %S %h\n'`;
    const read = await run(`consume parts --until end --format ${format}`);
    assert.equal(read.out, "1 x=1 1 a=b\n1 y= -1 a=b\n1 z=a:b 3 a=b\n");
  });

  it("selects records by offset, time, count and content", async () => {
    await client.createTopic("found", 1);
    const lines = Array.from({ length: 10 }, (_, at) => {
      return JSON.stringify({ key: `k${at % 2}`, value: { n: at }, timestamp: 1000 + at * 1000 });
    });
    await run("produce found --format json", { stdin: lines.join("\n") });
    const numbers = async (options: string): Promise<number[]> => {
      const { out, err, code } = await run(`consume found --until end ${options}`);
      assert.equal(code, 0, err);
      return [...out.matchAll(/"n":(\d+)/g)].map(([, number]) => Number(number));
    };
    assert.deepEqual(await numbers("--from 7"), [7, 8, 9]);
    assert.deepEqual(await numbers("--last 2"), [8, 9]);
    assert.deepEqual(await numbers("--from 1970-01-01T00:00:09Z"), [8, 9]);
    assert.deepEqual(await numbers("--count 3"), [0, 1, 2]);
    assert.deepEqual(await numbers("--key k1 --where n!=3"), [1, 5, 7, 9]);
    assert.deepEqual(await numbers("--from end"), []);
    const { out } = await run("consume found --from 2 --until 4");
    assert.equal(out.trim().split("\n").length, 2);
  });

  it("reads all topics that match a pattern", async () => {
    for (const topic of ["shop-a", "shop-b"]) {
      await run(`produce ${topic} --file -`, { stdin: `${topic}\n` });
    }
    const { out, err } = await run("consume 'shop-*' --until end");
    assert.deepEqual([out.split("\n").sort(), err], [["", "shop-a", "shop-b"], ""]);
    assert.match((await run("consume 'none-*' --until end")).err, /no topic matches "none-\*"/);
  });

  it("rejects an unknown format and conflicting key options", async () => {
    const format = await run("consume shop-a --until end --format yaml");
    assert.deepEqual([format.code, format.out], [2, ""]);
    assert.match(
      format.err,
      /--format must be text, json, or a format string such as .* got "yaml"/,
    );
    const keys = await run("produce shop-a --key a --key-delimiter :", { stdin: "b:c\n" });
    assert.match(keys.err, /--key can't be used with --key-delimiter/);
  });

  it("reads a JSON array and CSV from files", async (t) => {
    const folder = scratchDirectory(t);
    writeFileSync(join(folder, "export.json"), '[\n  {"id": 1},\n  {"id": 2}\n]\n');
    writeFileSync(join(folder, "sheet.csv"), "\ufeffid;name\r\n3;caf\u00e9\r\n");
    await client.createTopic("files", 1);
    for (const options of ["json --file export.json", "csv --number id --file sheet.csv"]) {
      const line = `produce files --key id --format ${options.replace("--file ", `--file ${folder}/`)}`;
      const { code, err } = await run(line);
      assert.equal(code, 0, err);
    }
    const { out } = await run(String.raw`consume files --until end --format '%k %s\n'`);
    assert.equal(out, '1 {"id":1}\n2 {"id":2}\n3 {"id":3,"name":"café"}\n');
  });

  it("resolves escapes in the delimiter", async () => {
    await client.createTopic("escaped", 1);
    await run(String.raw`produce escaped --key-delimiter '\t'`, { stdin: "a\t1\n" });
    await run(String.raw`produce escaped --key-delimiter '\u001f'`, { stdin: "b\u001f2\n" });
    await run(String.raw`produce escaped --key-delimiter '\\'`, { stdin: "c\\3\n" });
    const { out } = await run(String.raw`consume escaped --until end --format '%k\u00e9%s\x0a'`);
    assert.equal(out, "aé1\nbé2\ncé3\n");
  });

  it("keeps the order when only some records name a partition", async () => {
    const stdin = '{"key":"a","value":"1"}\n{"value":"2","partition":0}\n{"value":"3"}\n';
    await run("produce mixed --format json", { stdin });
    assert.equal((await run("consume mixed --until end")).out, "1\n2\n3\n");
  });

  it("skips blank lines with --key-delimiter", async () => {
    const stdin = "a:1\n  \nb:2\n\n";
    const { code, err } = await run("produce gaps --key-delimiter :", { stdin });
    assert.deepEqual([code, err], [0, "2 records written to gaps\n"]);
  });

  it("accepts a delimiter byte that isn't ASCII", async (t) => {
    const file = join(scratchDirectory(t), "bytes");
    writeFileSync(file, Buffer.from("k\xfev\n", "latin1"));
    await run(String.raw`produce thorn --key-delimiter '\xfe' --file ${file}`);
    assert.equal((await run("consume thorn --until end --format %k=%s")).out, "k=v");
  });

  it("warns when the topic's retention will delete the records", async () => {
    const stdin = '{"value":"old","timestamp":"2020-01-31T12:00Z"}\n';
    const { code, err } = await run("produce bygone --format json", { stdin });
    assert.equal(code, 0);
    assert.match(
      err,
      /older than the topic's retention of 7 d and will be deleted; to keep them, run 'gofka topics alter/,
    );
  });

  it("skips empty lines in JSON input", async () => {
    const stdin = '{"value":"1"}\r\n\r\n{"value":"2"}\n\n';
    const { code, err } = await run("produce spaced --format json", { stdin });
    assert.deepEqual([code, err], [0, "2 records written to spaced\n"]);
  });

  it("stops at an invalid line, keeps earlier ones, and says how to resume", async () => {
    await client.createTopic("broken", 1);
    const stdin = '{"value":"1"}\n{"value":"2"}\n{"value":\n{"value":"4"}\n';
    const refused = await run("produce broken --format json", { stdin });
    assert.equal(refused.code, 1);
    assert.match(refused.err, /line 3 cannot be read: .*\n2 records written; .*--skip 2\n$/);
    const mended = stdin.replace('"value":\n', '"value":"3"}\n');
    await run("produce broken --format json --skip 2", { stdin: mended });
    assert.equal((await run("consume broken --until end")).out, "1\n2\n3\n4\n");
  });

  it("reports the lines that the broker rejects", async () => {
    await client.createTopic("small", 1, { "max.message.bytes": "1000" });
    const refused = await run("produce small", { stdin: `${"x".repeat(5_000)}\n` });
    assert.equal(refused.code, 1);
    assert.match(refused.err, /line 1 was not written: (MESSAGE|RECORD)_TOO_LARGE/);
  });

  it("names an unreachable address and suggests gofka doctor", async () => {
    const [nowhere] = await freePorts(1);
    const config = { "advertised.listeners": `PLAINTEXT://127.0.0.1:${nowhere}` };
    await using hidden = await Gofka.start({ config });
    const at = gofkaAt(`127.0.0.1:${hidden.port}`);
    for (const line of ["produce t --timeout 1", "consume t --until end"]) {
      const { code, err } = await at(line, { stdin: "a\nb\n" });
      assert.equal(code, 4, line);
      assert.ok(err.includes(`connect ECONNREFUSED 127.0.0.1:${nowhere}`), err);
      assert.match(err, /gofka doctor/, line);
      assert.doesNotMatch(err, /stopped/, line);
    }
  });

  it("resumes from a group's committed offsets", async () => {
    await client.createTopic("shared", 1);
    await run("produce shared", { stdin: "1\n2\n3\n" });
    assert.equal((await run("consume shared --group g --count 2")).out, "1\n2\n");
    await run("produce shared", { stdin: "4\n" });
    assert.equal((await run("consume shared --group g --count 2")).out, "3\n4\n");
  });

  it("reads a UTF-16 file, and consumes until Ctrl-C", async (t) => {
    await client.createTopic("followed", 1);
    const file = join(scratchDirectory(t), "lines.txt");
    writeFileSync(file, Buffer.from("\ufeffeins\r\nzwei\r\n", "utf16le"));
    const server = `--bootstrap-server=${node.bootstrapServers}`;
    const reader = runGofka(t, ["consume", "followed", server]);
    assert.equal((await run(`produce followed --file ${file}`)).code, 0);
    await reader.heard(/^eins\nzwei\n/);
    await run("produce followed", { stdin: "drei\n" });
    await reader.heard(/drei\n/);
    reader.signal("SIGINT");
    assert.equal((await reader.ended()).code, 130);
  });

  it("drops a partial line on Ctrl-C", async (t) => {
    await client.createTopic("halves", 1);
    const words = ["produce", "halves", "--tee", `--bootstrap-server=${node.bootstrapServers}`];
    const writer = runGofka(t, words, { isFed: true });
    writer.child.stdin!.write("whole\nhal");
    await writer.heard(/whole/);
    writer.signal("SIGINT");
    assert.equal((await writer.ended()).code, 130);
    assert.match(writer.stderr, /^1 record written to halves; to continue, add --skip 1$/m);
    assert.equal((await run("consume halves --until end")).out, "whole\n");
  });

  it("fails for an unknown topic or partition", async () => {
    const { code, err } = await run("consume nowhere");
    assert.equal(code, 1);
    assert.match(err, /UNKNOWN_TOPIC_OR_PARTITION.*gofka topics list/);
    await client.createTopic("one", 1);
    assert.match(
      (await run("consume one --partition 1")).err,
      /has no partition 1; valid partitions are 0 to 0/,
    );
  });
});
