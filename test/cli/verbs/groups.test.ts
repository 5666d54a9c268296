import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import type { Client } from "../../../clients/node/src/promises.ts";
import { Gofka } from "../../../src/library/index.ts";
import { clientOf, producing, reading } from "./records.ts";
import { gofkaAt, rowsOf } from "./stage.ts";

for (const protocol of ["classic", "consumer"] as const) {
  describe(`gofka groups, ${protocol} protocol`, () => {
    let node: Gofka;
    let client: Client;
    let run: ReturnType<typeof gofkaAt>;
    const offsets = async (line: string) =>
      (await rowsOf(run, line)).map(({ partition, before: was, offset }) => [
        partition,
        was,
        offset,
      ]);

    before(async () => {
      node = await Gofka.start();
      client = clientOf(node);
      run = gofkaAt(node.bootstrapServers);
      await run("topics create orders --partitions 2");
      await producing(node, "orders", ["a", "b", "c"], 0);
      await producing(node, "orders", ["d"], 1);
    });
    after(async () => {
      client.close();
      await node.stop();
    });

    it("shows members, lag and the cause of a rebalance", async () => {
      const consumer = await reading(client, "orders", 4, { groupId: "billing", protocol });
      await producing(node, "orders", ["e", "f"], 1);
      const [group] = await rowsOf(run, "groups describe billing");
      assert.deepEqual([group!["state"], group!["lag"], group!["members"]], ["Stable", 2, 1]);
      assert.equal(group!["type"], protocol);
      const [, second] = group!["partitions"] as readonly Readonly<Record<string, unknown>>[];
      assert.deepEqual([second!["committed"], second!["end"], second!["lag"]], [1, 3, 2]);
      assert.equal(second!["client"], "gofka-client");

      const [why] = await rowsOf(run, "groups explain billing");
      const [last] = why!["lately"] as readonly Readonly<Record<string, unknown>>[];
      assert.match(
        String(last!["what"]),
        /because gofka-client on .* joined\. It now has 1 member\./,
      );
      assert.equal(why!["slowest"], "orders-1");

      const reset = await run("groups reset billing --to-earliest --yes");
      assert.equal(reset.code, 1);
      assert.match(reset.err, /group billing is Stable and has 1 member; stop its consumers first/);
      await consumer.close();
    });

    it("resets offsets with each of Kafka's options", async () => {
      assert.deepEqual(await offsets("groups reset billing --to-earliest --dry-run"), [
        [0, 3, 0],
        [1, 1, 0],
      ]);
      assert.deepEqual(await offsets("groups reset billing --to-latest --dry-run"), [
        [0, 3, 3],
        [1, 1, 3],
      ]);
      assert.deepEqual(await offsets("groups reset billing --to-offset 2 --dry-run"), [
        [0, 3, 2],
        [1, 1, 2],
      ]);
      assert.deepEqual(await offsets("groups reset billing --shift-by -1 --dry-run"), [
        [0, 3, 2],
        [1, 1, 0],
      ]);
      assert.deepEqual(await offsets("groups reset billing --shift-by 9 --dry-run"), [
        [0, 3, 3],
        [1, 1, 3],
      ]);
      assert.deepEqual(await offsets("groups reset billing --to-current --dry-run"), [
        [0, 3, 3],
        [1, 1, 1],
      ]);
      assert.deepEqual(await offsets("groups reset billing --by-duration 1d --dry-run"), [
        [0, 3, 0],
        [1, 1, 0],
      ]);
      assert.deepEqual(
        await offsets("groups reset billing --to-datetime 2999-01-01T00:00:00 --dry-run"),
        [
          [0, 3, 3],
          [1, 1, 3],
        ],
      );
      assert.deepEqual(await offsets("groups reset billing --to-earliest --topic orders:1 --yes"), [
        [1, 1, 0],
      ]);
      const [group] = await rowsOf(run, "groups describe billing");
      assert.equal(group!["lag"], 3);
    });

    it("doesn't count deleted records as lag", async () => {
      assert.equal(await client.deleteRecords("orders", 1, 2), 2);
      const [group] = await rowsOf(run, "groups describe billing");
      assert.equal(group!["lag"], 1);
      assert.equal((await node.group("billing"))!.lag, 1);
    });

    it("resets from its own CSV output after a spreadsheet saved it", async () => {
      const { out } = await run("groups reset billing --to-latest --dry-run --format csv");
      const saved = `\ufeff${out.replaceAll(",", ";")}`;
      const done = await run("groups reset billing --from-file - --yes", { stdin: saved });
      assert.equal(done.code, 0, done.err);
      assert.equal((await rowsOf(run, "groups describe billing"))[0]!["lag"], 0);
      const broken = "orders,0,1\norders,zero,1\n";
      const both = await run("groups reset billing --from-file - --topic orders --yes");
      assert.match(both.err, /--from-file can't be used with --topic/);
      const refused = await run("groups reset billing --from-file - --yes", { stdin: broken });
      assert.match(
        refused.err,
        /^gofka: -, line 2 is not topic,partition,offset: "zero" isn't an integer/,
      );
      const gone = await run("groups reset billing --from-file - --yes", { stdin: "Total,0,1\n" });
      assert.match(gone.err, /Total-0 has no leader or doesn't exist/);
    });

    it("sets the first offsets of a new group with --topic", async () => {
      assert.match(
        (await run("groups reset fresh --to-latest --yes")).err,
        /use --topic to set its first offsets/,
      );
      assert.deepEqual(await offsets("groups reset fresh --to-latest --topic orders --yes"), [
        [0, null, 3],
        [1, null, 3],
      ]);
    });

    it("deletes a topic's offsets, then whole groups", async () => {
      assert.equal((await run("groups delete billing --offsets orders:0 --yes")).code, 0);
      const [group] = await rowsOf(run, "groups describe billing");
      assert.equal((group!["partitions"] as readonly unknown[]).length, 1);
      assert.equal((await run("groups delete '*' --yes")).code, 0);
      assert.deepEqual(await rowsOf(run, "groups list"), []);
    });
  });
}

it("groups watch prints one line per sample", async () => {
  await using node = await Gofka.start();
  const run = gofkaAt(node.bootstrapServers);
  await run("topics create orders");
  await run("groups reset billing --to-latest --topic orders --yes");
  const { out } = await run("groups watch billing --count 2 --every 1 --format json");
  const lines = out
    .trimEnd()
    .split("\n")
    .map((line) => JSON.parse(line) as { lag: number });
  assert.deepEqual(
    lines.map(({ lag }) => lag),
    [0, 0],
  );
  const table = await run("groups watch billing --count 2 --every 1 --format csv");
  assert.deepEqual([table.out.split("\r\n").length, table.out.match(/lag/g)?.length], [4, 1]);
  assert.match((await run("groups watch nix --count 1")).err, /group "nix" not found/);
});

it("history hides topics that the client may not describe", async () => {
  await using node = await Gofka.start({
    config: {
      "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
      "allow.everyone.if.no.acl.found": "true",
    },
  });
  const run = gofkaAt(node.bootstrapServers);
  await run("topics create payroll");
  await producing(node, "payroll", ["a"]);
  using client = clientOf(node);
  const options = { groupId: "billing", metadataMaxAgeMs: 100 };
  const consumer = await reading(client, "payroll", 1, options);
  const changedTopics = async () => {
    const rows = await rowsOf(run, "history --group billing");
    return rows.flatMap(({ event }) => {
      const { what, topics } = event as { what: string; topics: readonly { name: string }[] };
      return what === "rebalance" ? topics : [];
    });
  };
  await run("topics add-partitions payroll --to 2");
  while ((await changedTopics()).length === 0) await consumer.poll(100);
  assert.deepEqual(await changedTopics(), [
    { name: "payroll", partitionsBefore: 1, partitions: 2 },
  ]);
  await run("acls create --allow User:bob --operation describe --topic payroll");
  assert.deepEqual(await changedTopics(), []);
  await consumer.close();
});
