// Runs each example from the docs in its own process, and checks its output and that it exits.

import { strict as assert } from "node:assert";
import { spawn } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, describe, it } from "node:test";
import { pathToFileURL } from "node:url";
import { Kafka } from "../../src/index.ts";
import { Gofka } from "../../../../src/library/index.ts";
import { until } from "../../../../test/support/kafka-client.ts";

const root = join(import.meta.dirname, "../../../..");
const folder = mkdtempSync(join(tmpdir(), "gofka-documented-"));
after(() => rmSync(folder, { recursive: true }));

const ENDS_WITHIN_MS = 60_000;

/** Points the package import at the sources. */
function fromSources(text: string): string {
  const client = pathToFileURL(join(root, "clients/node/src/index.ts")).href;
  return text.replaceAll('"gofka/client"', JSON.stringify(client));
}

function start(file: string, env: NodeJS.ProcessEnv = {}) {
  const child = spawn(process.execPath, ["--disable-warning=ExperimentalWarning", file], {
    cwd: folder,
    env: { ...process.env, ...env },
    timeout: ENDS_WITHIN_MS,
  });
  const ran = { output: "" };
  for (const stream of [child.stdout, child.stderr]) {
    stream.on("data", (chunk: Buffer) => (ran.output += String(chunk)));
  }
  const ended = new Promise<number | null>((resolve) => child.on("close", resolve));
  return { child, ran, ended };
}

describe("docs/CLIENT.md", () => {
  it("has examples that run", async () => {
    await using node = await Gofka.start();
    writeFileSync(join(folder, "client.properties"), "bootstrap.servers=a:1\n");
    const page = readFileSync(join(root, "docs/CLIENT.md"), "utf8");
    const programs = [...page.matchAll(/^```js\n([^]*?)^```/gm)].map((match) => match[1]!);
    const outputs: string[] = [];
    for (const [at, program] of programs.entries()) {
      const file = join(folder, `program-${at}.mjs`);
      const text = program.replaceAll("localhost:9092", node.bootstrapServers);
      writeFileSync(file, fromSources(text));
      const { ended, ran } = start(file);
      assert.equal(await ended, 0, `${program}\n${ran.output}`);
      outputs.push(ran.output);
    }
    const [sent, read, looped, ranged] = outputs;
    assert.equal(sent, "");
    assert.equal(read, 'orders 0 0 {"apples":3}\norders 0 1 a text\n');
    assert.equal(looped, "ann\nbob\n");
    assert.equal(ranged, "0 12\n1 6\n");
    await using consumer = new Kafka({ brokers: node.bootstrapServers }).consumer({
      groupId: "all",
    });
    await consumer.subscribe({ topic: "receipts", fromBeginning: true });
    const keys: string[] = [];
    for await (const { key, value } of consumer) {
      assert.equal(String(value), "thank you");
      if (keys.push(String(key)) === 2) break;
    }
    assert.deepEqual(keys, ["ann", "bob"]);
  });
});

describe("a service migrated from kafkajs", () => {
  const invoicesOf = async (file: string): Promise<readonly string[]> => {
    await using node = await Gofka.start();
    const { child, ran, ended } = start(file, { KAFKA_BROKERS: node.bootstrapServers });
    const kafka = new Kafka({ brokers: node.bootstrapServers });
    await using admin = kafka.admin();
    await until("its topics", async () => (await admin.listTopics()).includes("invoices"));
    await using producer = kafka.producer();
    const orders = ["ann", "bob", "ann", "bob", "ann", "bob", "ann"];
    const messages = orders.map((key, at) => ({ key, value: `order ${at}` }));
    await producer.send({ topic: "orders", messages });
    await using consumer = kafka.consumer({ groupId: "readers" });
    await consumer.subscribe({ topic: "invoices", fromBeginning: true });
    const invoices: string[] = [];
    for await (const { key, value, headers } of consumer) {
      invoices.push(`${String(key)}: ${String(value)} ${String(headers["currency"])}`);
      if (invoices.length === 2) break;
    }
    child.kill("SIGTERM");
    assert.equal(await ended, 0, ran.output);
    return invoices.toSorted();
  };

  it("produces the same output, and exits on SIGTERM", async () => {
    const moving = join(root, "docs/examples/moving");
    const moved = join(folder, "with-gofka.mjs");
    writeFileSync(moved, fromSources(readFileSync(join(moving, "with-gofka.mjs"), "utf8")));
    const expected = [
      "ann: order 0 + order 2 + order 4 EUR",
      "bob: order 1 + order 3 + order 5 EUR",
    ];
    assert.deepEqual(await invoicesOf(join(moving, "with-kafkajs.mjs")), expected);
    assert.deepEqual(await invoicesOf(moved), expected);
  });
});
