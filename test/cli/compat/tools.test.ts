// `gofka compat` matches the flags and output of Kafka's tools.

import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, it } from "node:test";
import { runCompat } from "../../../src/cli/compat/command.ts";
import { Gofka } from "../../../src/library/index.ts";
import { runGofka } from "../../support/node-process.ts";
import { scratchDirectory } from "../../support/scratch.ts";
import { testTerminal } from "../verbs/stage.ts";

describe("gofka compat", () => {
  let node: Gofka;
  before(async () => {
    node = await Gofka.start();
  });
  after(async () => await node.stop());

  const run = async (line: string, stdin = "") => {
    const [tool = "", ...words] = line.split(" ");
    const { terminal, written } = testTerminal({ stdin });
    const server = ["--bootstrap-server", node.bootstrapServers];
    const code = await runCompat([tool, ...server, ...words], terminal);
    return { code, ...written() };
  };

  it("creates, describes, alters, lists and deletes topics", async () => {
    const topics = "kafka-topics --topic orders";
    const created = await run(`${topics} --create --partitions 2 --config retention.ms=5000`);
    assert.deepEqual(created, { code: 0, out: "Created topic orders.\n", err: "" });
    const described = await run(`${topics} --describe`);
    assert.match(
      described.out,
      /^Topic: orders\tTopicId: [\w-]{22}\tPartitionCount: 2\tReplicationFactor: 1\tConfigs: .*retention\.ms=5000.*\n\tTopic: orders\tPartition: 0\tLeader: 1\tReplicas: 1\tIsr: 1\tElr: \S*\tLastKnownElr: \S*\n\tTopic: orders\tPartition: 1\t/,
    );
    const again = await run(`${topics} --create`);
    assert.equal(again.code, 1);
    assert.match(again.out, /^Error while executing topic command : Topic 'orders' already exists/);
    assert.equal((await run(`${topics} --create --if-not-exists`)).code, 0);
    assert.equal((await run(`${topics} --alter --partitions=3`)).code, 0);
    assert.match((await run(`${topics} --desc`)).out, /PartitionCount: 3/);
    assert.equal((await run("kafka-topics --list")).out, "orders\n");
    assert.equal((await run("kafka-topics --delete --topic or.*,nothing")).code, 0);
    const gone = await run(`${topics} --describe`);
    const sentence = "Topic 'orders' does not exist as expected";
    assert.deepEqual(
      [gone.code, gone.out],
      [1, `Error while executing topic command : ${sentence}\n`],
    );
  });

  it("writes and reads with keys, headers and nulls", async () => {
    const properties = "parse.key=true parse.headers=true key.separator=: null.marker=NULL"
      .split(" ")
      .map((each) => `--reader-property ${each}`)
      .join(" ");
    const stdin = "h1:a,h2:b\tk1:v1\n\tk2:NULL\n";
    const sent = await run(`kafka-console-producer --topic lines ${properties}`, stdin);
    assert.deepEqual(sent, { code: 0, out: "", err: "" });
    const shown = ["key", "headers", "partition", "offset"]
      .map((each) => `--formatter-property print.${each}=true`)
      .join(" ");
    const read = await run(
      `kafka-console-consumer --topic lines --from-beginning --max-messages 2 ${shown}`,
    );
    assert.equal(
      read.out,
      "Partition:0\tOffset:0\th1:a,h2:b\tk1\tv1\nPartition:0\tOffset:1\tNO_HEADERS\tk2\tnull\n",
    );
    assert.equal(read.err, "Processed a total of 2 messages\n");
    const one = "kafka-console-consumer --topic lines --partition 0 --offset 1 --max-messages 1";
    assert.equal((await run(one)).out, "null\n");
    const none = "kafka-console-consumer --topic lines --partition 0 --timeout-ms 300";
    assert.equal((await run(none)).err, "Processed a total of 0 messages\n");
    const bad = await run("kafka-console-producer --topic lines --property parse.key=true", "x\n");
    assert.deepEqual([bad.code, bad.err], [1, "No key separator found on line number 1: 'x'\n"]);
  });

  it("describes, resets and deletes groups", async () => {
    await run("kafka-console-producer --topic read", "1\n2\n3\n");
    const reader = "kafka-console-consumer --topic read --group readers --from-beginning";
    assert.equal((await run(`${reader} --max-messages 2`)).out, "1\n2\n");
    const groups = "kafka-consumer-groups --group readers";
    assert.match((await run("kafka-consumer-groups --list")).out, /^readers$/m);
    const { out, err } = await run(`${groups} --describe`);
    assert.equal(err, "\nConsumer group 'readers' has no active members.\n");
    const [, head = "", row = ""] = out.split("\n");
    assert.equal(
      head.replaceAll(/ +/g, " "),
      "GROUP TOPIC PARTITION CURRENT-OFFSET LOG-END-OFFSET LAG CONSUMER-ID HOST CLIENT-ID",
    );
    assert.equal(row.replaceAll(/ +/g, " "), "readers read 0 2 3 1 - - -");
    assert.equal(head.indexOf("TOPIC"), 16);
    const reset = `${groups} --reset-offsets --topic read`;
    assert.equal((await run(`${reset} --to-earliest --export`)).out, "read,0,0\n\n");
    assert.match((await run(`${reset} --shift-by -1 --execute`)).out, /readers +read +0 +1 *\n$/);
    assert.equal((await run(`${reader} --max-messages 1`)).out, "2\n");
    const forgotten = await run(`${groups} --delete-offsets --topic read`);
    assert.match(forgotten.out, /^Request succeeded .*\n\nTOPIC .*\nread +0 +Successful *\n$/);
    const deleted = await run(`${groups} --delete`);
    assert.equal(
      deleted.out,
      "Deletion of requested consumer groups ('readers') was successful.\n",
    );
    assert.match(
      (await run(`${groups} --delete`)).out,
      /'readers' could not be deleted due to: .*GroupIdNotFound/,
    );
    const { code, out: missing } = await run(`${groups} --describe`);
    assert.equal(code, 0);
    assert.match(missing, /GroupIdNotFoundException: Group readers not found\./);
  });

  it("uses consumer properties, and commits printed records on Ctrl-C", async (t) => {
    await run("kafka-console-producer --topic kept", "1\n2\n");
    const own = ["group.id=keepers", "auto.offset.reset=earliest"];
    const words = own.flatMap((property) => ["--consumer-property", property]);
    const server = ["--bootstrap-server", node.bootstrapServers];
    const tool = ["compat", "kafka-console-consumer", ...server, "--topic", "kept", ...words];
    const first = runGofka(t, tool);
    await first.heard(/^1\n2\n/);
    first.signal("SIGINT");
    assert.equal((await first.ended()).code, 130);
    assert.match(first.stderr, /Processed a total of 2 messages/);
    await run("kafka-console-producer --topic kept", "3\n");
    const file = join(scratchDirectory(t), "consumer.properties");
    writeFileSync(file, "group.id=keepers\r\n");
    const next = `kafka-console-consumer --topic kept --consumer.config ${file} --max-messages 1`;
    assert.equal((await run(next)).out, "3\n");
    assert.match((await run(`${next} --group others`)).err, /group\.id is keepers/);
  });

  it("rejects unknown tools and flags", async () => {
    assert.deepEqual((await run("kafka-storage --x")).code, 2);
    assert.match((await run("kafka-topics --lst")).out, /lst is not a recognized option/);
    assert.match(
      (await run("kafka-topics.sh --partition")).out,
      /may be|requires an argument|is not/,
    );
  });
});
