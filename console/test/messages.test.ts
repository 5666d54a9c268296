import assert from "node:assert/strict";
import { text as readText } from "node:stream/consumers";
import { after, before, describe, test } from "node:test";
import type { Page } from "playwright-core";
import type { KafkaProducer } from "../../clients/node/src/index.ts";
import { mockRegistry } from "../../test/rest/mock-registry.ts";
import { serveNode } from "../../test/rest/served-api.ts";
import { ConsoleBrowser, needsChromium, tabTo } from "./browser.ts";

const MARKUP = '<img src=x onerror="alert(1)">';
const BINARY = Buffer.from([0, 0xff, 0xfe, 13, 10]);
const START_MS = Date.UTC(2026, 0, 1);

let api: Awaited<ReturnType<typeof serveNode>>;
let registry: Awaited<ReturnType<typeof mockRegistry>>;
let producer: KafkaProducer;
let browser: ConsoleBrowser;

async function addRecords(): Promise<void> {
  const admin = api.kafka.admin();
  const configEntries = [{ name: "max.message.bytes", value: `${30 * 2 ** 20}` }];
  const names = ["orders", "odd", "live", "written", "imported", "avro"];
  await admin.createTopics({
    topics: names.map((topic) => ({ topic, numPartitions: 1, configEntries })),
  });
  await admin.disconnect();
  const orders = Array.from({ length: 250 }, (_, n) => ({
    ...{ key: `order-${n}`, timestamp: `${START_MS + n * 1_000}` },
    value: `{"id":9007199254740993,"total":${n}.10}`,
  }));
  await producer.send({ topic: "orders", messages: orders });
  const odd = [
    { key: MARKUP, value: `${MARKUP}\u202egnp.exe`, headers: { [MARKUP]: MARKUP } },
    { key: BINARY, value: BINARY, headers: { binary: BINARY } },
    { key: "deep", value: `${"[".repeat(10_000)}${"]".repeat(10_000)}` },
    { key: "large", value: Buffer.alloc(20 * 2 ** 20, "large ") },
    { key: "gone", value: null },
  ];
  await producer.send({ topic: "odd", messages: odd });
}

const gridOf = (page: Page) => page.getByRole("grid", { name: "Messages" });
const firstRow = (page: Page, text: string) =>
  gridOf(page).locator("[aria-rowindex='2']", { hasText: text });
const button = (page: Page, name: string) => page.getByRole("button", { name, exact: true });

async function stored(topic: string, offset: number): Promise<unknown[]> {
  const path = `/topics/${topic}/partitions/0/records/${offset}?key_format=hex&value_format=hex`;
  const { key, value, headers } = (await api.call("GET", path)).body;
  const bytesOf = (content: { text: string } | null) => content && Buffer.from(content.text, "hex");
  return [
    bytesOf(key),
    bytesOf(value),
    ...headers.map((header: { value: { text: string } }) => header.value.text),
  ];
}

describe("messages in the console", needsChromium, () => {
  before(async () => {
    registry = await mockRegistry();
    api = await serveNode(
      { config: { "log.retention.ms": -1 } },
      { schemaRegistryUrl: registry.url },
    );
    producer = api.kafka.producer();
    await addRecords();
    browser = await ConsoleBrowser.launch(api.url);
  });
  after(async () => {
    registry.close();
    await producer.disconnect();
    await Promise.all([browser.close(), api.close()]);
  });

  test("lists the newest, loads more, and opens one by keyboard", async () => {
    const page = await browser.open("/topics/orders");
    await page.getByText("The newest 100 of 250 records.").waitFor();
    await tabTo(button(page, "Load more"));
    await page.keyboard.press("Enter");
    await page.getByText("The newest 200 of 250 records.").waitFor();
    assert.equal(await gridOf(page).getAttribute("aria-rowcount"), "201");
    assert.ok((await gridOf(page).getByRole("row").count()) < 60);
    await tabTo(gridOf(page));
    for (const key of ["End", "Enter", "ArrowUp"]) await page.keyboard.press(key);
    await page.getByRole("heading", { name: "Partition 0, offset 51" }).waitFor();
    const value = page.getByRole("group", { name: "The record's value" });
    assert.equal(await value.textContent(), '{\n  "id": 9007199254740993,\n  "total": 51.10\n}');
    assert.match(page.url(), /\?open=0-51$/);
    await browser.check(page);
    await button(page, "Copy the value").click();
    assert.equal(
      await page.evaluate("navigator.clipboard.readText()"),
      '{"id":9007199254740993,"total":51.10}',
    );
    await page.keyboard.press("Escape");
    await value.waitFor({ state: "detached" });
    assert.match(page.url(), /\/orders$/);
  });

  test("starts at an offset or a time, filters, and exports what matches", async () => {
    const page = await browser.open(`/topics/orders?from=time&time=${START_MS + 30_000}`);
    await firstRow(page, "order-30").waitFor();
    assert.equal(
      await page.getByLabel("Time", { exact: true }).inputValue(),
      "2026-01-01T01:00:30",
    );
    await page.getByLabel("From", { exact: true }).selectOption("Offset");
    await page.getByRole("textbox", { name: "Offset" }).fill("200");
    const filter = page.getByLabel("Filter", { exact: true });
    await filter.fill("value.total >");
    await page
      .getByRole("alert")
      .getByText(/^At character/)
      .waitFor();
    await filter.fill("value.total > 247");
    await filter.press("Enter");
    await page.getByText("3 matches. Searched 50 records").waitFor();
    await button(page, "Export").click();
    const [download] = await Promise.all([
      page.waitForEvent("download"),
      page.getByRole("link", { name: "Download" }).click(),
    ]);
    const lines = (await readText(await download.createReadStream())).trim().split("\n");
    assert.deepEqual(
      lines.map((line) => JSON.parse(line).key),
      ["order-247", "order-248", "order-249"],
    );
    await page.keyboard.press("Escape");
    await page.goBack();
    await firstRow(page, "order-0").waitFor();
  });

  test("has only valid filters among its examples", async () => {
    const page = await browser.open("/topics/orders");
    await button(page, "Filter examples").click();
    const examples = await page.getByRole("dialog").locator("button code").allTextContents();
    assert.ok(examples.length > 5);
    for (const filter of examples) {
      const { body } = await api.call("GET", `/filters:check?filter=${encodeURIComponent(filter)}`);
      assert.equal(body.error, null, filter);
    }
    await page.getByRole("button", { name: /Tombstones/ }).click();
    assert.equal(await page.getByLabel("Filter", { exact: true }).inputValue(), "value == null");
  });

  test("shows markup, binary data, deep JSON and a value of 20 MiB as text", async () => {
    const page = await browser.open("/topics/odd?from=beginning&open=0-0");
    const details = page.getByRole("region", { name: "Details" });
    await details.getByText(`${MARKUP}\\u202egnp.exe`).waitFor();
    assert.equal(await page.locator("main img").count(), 0);
    await gridOf(page)
      .getByRole("row", { name: /tombstone/ })
      .waitFor();
    await tabTo(gridOf(page));
    for (const expected of [
      "00 ff fe 0d 0a",
      "JSON, 19.5 KiB",
      "Download it to get all 20 MiB",
      "The value is null",
    ]) {
      await page.keyboard.press("ArrowDown");
      await details.getByText(expected).waitFor();
    }
  });

  test("follows new messages, and misses none while it's paused", async () => {
    const page = await browser.open("/topics/live");
    await page.getByText("This topic has no records").waitFor();
    await button(page, "Live tail").click();
    await page.getByText("Waiting for records").waitFor();
    await producer.send({ topic: "live", messages: [{ value: "first" }] });
    await firstRow(page, "first").waitFor();
    await button(page, "Pause").click();
    await page.getByText("Paused.").waitFor();
    await producer.send({ topic: "live", messages: [{ value: "second" }, { value: "third" }] });
    await browser.check(page);
    await firstRow(page, "first").waitFor();
    await button(page, "Resume").click();
    await firstRow(page, "third").waitFor();
    await page.getByText("3 new records").waitFor();
  });

  test("keeps its place in the live tail while new messages arrive", async () => {
    const page = await browser.open("/topics/live?from=live");
    const send = (prefix: string) =>
      producer.send({
        topic: "live",
        messages: Array.from({ length: 80 }, (_, n) => ({ value: `${prefix}-${n}.` })),
      });
    await firstRow(page, "third").waitFor();
    await send("old");
    await firstRow(page, "old-79.").waitFor();
    await gridOf(page).evaluate((grid) => grid.scrollTo(0, 1_000));
    const watched = gridOf(page).getByRole("row", { name: "old-45." });
    const before = await watched.boundingBox();
    await send("new");
    await watched.and(page.locator("[aria-rowindex='116']")).waitFor();
    assert.deepEqual(await watched.boundingBox(), before);
  });

  test("stops and continues a search, and edits an Avro message without rounding", async () => {
    const id = registry.add("avro-value", {
      type: "record",
      name: "Order",
      fields: [{ name: "id", type: "long" }],
    });
    await producer.send({
      topic: "avro",
      messages: [{ value: Buffer.from([0, 0, 0, 0, id, 14]) }],
    });
    const gate = Promise.withResolvers<void>();
    registry.state.gate = gate.promise;
    const page = await browser.open("/topics/avro?filter=value.id==7");
    await button(page, "Stop").click();
    gate.resolve();
    await button(page, "Continue").click();
    await firstRow(page, '{"id":7}').click();
    await page.getByText(`Avro, schema ${id}`).waitFor();
    await page.getByRole("link", { name: "Edit and send again" }).click();
    await page
      .getByRole("textbox", { name: "Value", exact: true })
      .fill('{"id": 9007199254740993}');
    await button(page, "Produce").click();
    await page.getByRole("link", { name: "View the record" }).click();
    await page.getByRole("region", { name: "Details" }).getByText("9007199254740993").waitFor();
  });

  test("produces by keyboard, and rejects invalid JSON", async () => {
    const page = await browser.open("/topics/written/produce");
    await tabTo(page.getByRole("textbox", { name: "Key" }));
    await page.keyboard.type("ann");
    await tabTo(page.getByRole("textbox", { name: "Value" }));
    await page.keyboard.insertText('{"a":1.10');
    await page.keyboard.press("Control+Enter");
    await page.getByRole("alert").getByText("This isn't valid JSON").waitFor();
    await page.keyboard.type("}");
    await tabTo(button(page, "Add header"));
    await page.keyboard.press("Enter");
    await page.getByLabel("Header 1 name").fill("source");
    await page.getByLabel("Header 1 value").fill("wëb");
    await page.keyboard.press("Control+Enter");
    await page.getByText("Written to partition 0 at offset 0.").waitFor();
    assert.deepEqual(await stored("written", 0), [
      Buffer.from("ann"),
      Buffer.from('{"a":1.10}'),
      "wëb",
    ]);
    await browser.check(page);
  });

  test("sends a binary message again byte for byte, and then as a tombstone", async () => {
    const page = await browser.open("/topics/odd?open=0-1");
    await page.getByRole("link", { name: "Edit and send again" }).click();
    await button(page, "Produce").click();
    await page.getByText("at offset 5.").waitFor();
    assert.deepEqual(await stored("odd", 5), [BINARY, BINARY, BINARY.toString("hex")]);
    await page.getByLabel("Value format").selectOption("Null (tombstone)");
    await button(page, "Produce").click();
    await page.getByText("at offset 6.").waitFor();
    assert.deepEqual(await stored("odd", 6), [BINARY, null, BINARY.toString("hex")]);
  });

  test("stops an upload when the user picks a moment", async () => {
    const page = await browser.open("/topics/live/produce?source=file");
    const gate = Promise.withResolvers<void>();
    await page.route(/topics\/live\/records/, (route) => gate.promise.then(() => route.continue()));
    const buffer = Buffer.from("line\n".repeat(1_001));
    await page
      .getByLabel("Choose a file")
      .setInputFiles({ name: "a.txt", mimeType: "text/plain", buffer });
    await button(page, "Produce 1,001 records").click();
    await page.getByRole("slider", { name: "Moment" }).press("ArrowLeft");
    await page.getByText("This screen shows the present").waitFor();
    gate.resolve();
    await button(page, "Continue").waitFor();
    await page.getByText("Wrote 1,000 of 1,001 records.").waitFor();
    await page.unrouteAll();
  });

  test("produces a file in order, and lists the records that fail", async () => {
    const lines = Array.from({ length: 1_200 }, (_, n) => `{"key":"k${n}","value":${n}}`);
    lines.splice(2, 0, "{broken", '{"value":"x","partition":9}');
    const buffer = Buffer.from(`\ufeff${lines.join("\r\n")}`);
    const page = await browser.open("/topics/imported/produce?source=file");
    await page
      .getByLabel("Choose a file")
      .setInputFiles({ name: "a.jsonl", mimeType: "text/plain", buffer });
    await page.getByLabel("Keep the partitions").check();
    await button(page, "Produce 1,202 records").click();
    await page.getByText("Wrote 1,200 of 1,202 records, and rejected 2.").waitFor();
    const rejected = page.getByRole("grid", { name: "Rejected records" });
    await rejected.getByRole("row", { name: /Line 3 .*isn't valid JSON/ }).waitFor();
    await rejected.getByRole("row", { name: /Line 4 .*partition/i }).waitFor();
    assert.deepEqual(await stored("imported", 1_199), [Buffer.from("k1199"), Buffer.from("1199")]);
    await browser.check(page);
  });
});
