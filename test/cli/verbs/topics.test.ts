import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import { Gofka } from "../../../src/library/index.ts";
import { producing } from "./records.ts";
import { gofkaAt, rowsOf } from "./stage.ts";

describe("gofka topics", () => {
  let node: Gofka;
  let run: ReturnType<typeof gofkaAt>;
  before(async () => {
    node = await Gofka.start();
    run = gofkaAt(node.bootstrapServers);
  });
  after(async () => await node.stop());

  it("prints an empty list if there are no topics", async () => {
    assert.deepEqual(await run("topics list"), { code: 0, out: "", err: "" });
    assert.deepEqual(await run("topics list --format json"), { code: 0, out: "[]\n", err: "" });
  });

  it("creates topics and reports the result of each", async () => {
    const made = await run(
      "topics create orders payments --partitions 3 --config retention.ms=5000",
    );
    assert.equal(
      made.out,
      "TOPIC     PARTITIONS  REPLICAS\norders             3         1\npayments           3         1\n",
    );
    const again = await run("topics create orders refunds");
    assert.equal(again.code, 1);
    assert.match(again.out, /^orders +- +- +TOPIC_ALREADY_EXISTS: /m);
    assert.match(again.out, /^refunds +1 +1 +-$/m);
    assert.match(again.err, /gofka topics describe/);
    assert.equal((await run("topics create orders --if-not-exists")).code, 0);
  });

  it("creates nothing with --dry-run, and lists topics by pattern", async () => {
    assert.match((await run("topics create late --dry-run")).err, /dry run: nothing was changed/);
    const names = (await rowsOf(run, "topics list '*s'")).map(({ topic }) => topic);
    assert.deepEqual(names, ["orders", "payments", "refunds"]);
    assert.deepEqual((await rowsOf(run, "topics list 'ref*'")).length, 1);
  });

  it("describes partitions with their start and end offsets", async () => {
    await producing(node, "orders", ["a", "b"], 1);
    const [topic] = await rowsOf(run, "topics describe orders");
    assert.deepEqual(topic!["settings"], { "retention.ms": "5000" });
    assert.equal(topic!["records"], 2);
    const place = { partition: 1, leader: 1, replicas: [1], inSync: [1], begin: 0, end: 2 };
    assert.deepEqual((topic!["partitions"] as readonly unknown[])[1], place);
  });

  it("changes settings, and suggests a correction for an unknown topic", async () => {
    assert.equal(
      (await run("topics alter orders --unset retention.ms --set max.message.bytes=999")).code,
      0,
    );
    const [topic] = await rowsOf(run, "topics describe orders");
    assert.deepEqual(topic!["settings"], { "max.message.bytes": "999" });
    const wrong = await run("topics alter order --set a=b");
    assert.deepEqual(wrong, {
      code: 1,
      out: "",
      err: 'gofka: topic "order" not found; did you mean "orders"?\n',
    });
    assert.match((await run("topics alter orders --set retention.ms=x")).out, /INVALID_CONFIG/);
  });

  it("adds partitions with --to or --by", async () => {
    assert.equal((await rowsOf(run, "topics add-partitions payments --to 5"))[0]!["partitions"], 5);
    assert.equal((await rowsOf(run, "topics add-partitions payments --by 1"))[0]!["partitions"], 6);
    assert.match((await run("topics add-partitions payments --to 2")).out, /INVALID_PARTITIONS/);
    assert.equal((await run("topics add-partitions payments")).code, 2);
  });

  it("trims only after confirmation", async () => {
    const asked = await run("topics trim orders:1 --before-offset 1");
    assert.equal(asked.code, 2);
    assert.match(
      asked.err,
      /deletes 1 record from 1 partition: orders-1 before 1\n.*--yes is required/,
    );
    const [trimmed] = await rowsOf(run, "topics trim orders:1 --before-offset 1 --yes");
    assert.equal(trimmed!["newBegin"], 1);
    const [rest] = await rowsOf(run, "topics trim orders:1 --before-time 2999-01-01 --yes");
    assert.deepEqual([rest!["trimmed"], rest!["newBegin"]], [1, 2]);
  });

  it("deletes only after confirmation", async () => {
    const refused = await run("topics delete 'pay*'", { says: ["n"] });
    assert.equal(refused.code, 1);
    assert.match(refused.err, /1 topic with 6 partitions and all their records: payments/);
    assert.equal((await rowsOf(run, "topics list")).length, 3);
    assert.equal((await run("topics delete 'pay*'", { says: ["y"] })).code, 0);
    assert.deepEqual(
      (await rowsOf(run, "topics list")).map(({ topic }) => topic),
      ["orders", "refunds"],
    );
    assert.equal((await run("topics delete nix")).code, 1);
    assert.equal((await run("topics delete nix 'test-*' --if-exists --yes")).code, 0);
  });

  it("accepts a name that looks like an option after --", async () => {
    assert.equal((await run("topics create --partitions 2 -- -x --yes")).code, 0);
    assert.equal((await run("topics delete --yes -- -x")).code, 0);
    assert.match((await run("topics list")).out, /^--yes +2 /m);
  });
});
