import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import type { Page } from "playwright-core";
import { Kafka } from "../../clients/node/src/index.ts";
import { Gofka } from "../../src/library/index.ts";
import { openCluster, serveApiWith } from "../../test/rest/served-api.ts";
import { ConsoleBrowser, needsChromium, tabTo } from "./browser.ts";

const GROUPS = ["a/b", "x.js", "..", "~%2F?#", "<b>bold</b>"];

/** The records have old timestamps. */
const config = { "log.retention.ms": -1 };

let dataDir: string;
let node: Gofka;
let api: Awaited<ReturnType<typeof serveApiWith>>;
let browser: ConsoleBrowser;

function serve(port = 0) {
  const clusters = [
    openCluster(node.bootstrapServers),
    openCluster(node.bootstrapServers, { name: "prod", isReadOnly: true }),
  ];
  return serveApiWith({ clusters, basePath: "/kafka" }, port);
}

async function produce(value: string): Promise<void> {
  await using producer = new Kafka({ brokers: node.bootstrapServers }).producer();
  await producer.send({
    topic: "orders",
    messages: [{ value, timestamp: Date.UTC(2026, 0, 1, 12) }],
  });
}

async function search(page: Page, text: string, option: string): Promise<void> {
  await page.keyboard.press("Control+k");
  await page.getByRole("combobox", { name: "Search" }).fill(text);
  await page.getByRole("option", { name: option, selected: true }).waitFor();
  await page.keyboard.press("Enter");
}

const heading = (page: Page, name: string) => page.getByRole("heading", { level: 1, name });
const row = (page: Page, name: string) => page.getByRole("row", { name });

describe("the console's frame, below a base path", needsChromium, () => {
  before(async () => {
    dataDir = mkdtempSync(join(tmpdir(), "gofka-console-"));
    node = await Gofka.start({ dataDir, config });
    await produce("first");
    await using admin = new Kafka({ brokers: node.bootstrapServers }).admin();
    const partitions = [{ partition: 0, offset: 0 }];
    for (const groupId of GROUPS) await admin.setOffsets({ groupId, topic: "orders", partitions });
    api = await serve();
    browser = await ConsoleBrowser.launch(`${api.url}/kafka`);
  });
  after(async () => {
    await Promise.all([browser.close(), api.close(), node.stop()]);
    rmSync(dataDir, { recursive: true });
  });

  test("navigates by keyboard, and moves the focus to the new screen", async () => {
    const page = await browser.open("/topics/orders");
    await row(page, "first").waitFor();
    assert.equal(await page.title(), "orders · Topic · test");
    await page.keyboard.press("Tab");
    await page.locator(":focus", { hasText: "Skip to content" }).press("Enter");
    await page.locator("main:focus").waitFor();
    await page.keyboard.press("Escape");
    await heading(page, "Topics").waitFor();
    const navigation = page.getByRole("navigation", { name: "Main" });
    await tabTo(navigation.getByRole("link", { name: "Groups" }), "Shift+Tab");
    await page.keyboard.press("Enter");
    await page.locator("main:focus").getByRole("heading", { name: "Groups" }).waitFor();
    assert.equal(page.url(), `${api.url}/kafka/console/test/groups`);
    assert.equal(await navigation.getByRole("link", { name: "Connectors" }).count(), 0);
  });

  test("finds groups with any name, whose addresses survive a reload", async () => {
    const page = await browser.open("/test/nowhere");
    await page.getByText("There's no screen at this address").waitFor();
    for (const name of GROUPS) {
      await search(page, name, name);
      await heading(page, name).waitFor();
      await page.reload();
      await heading(page, name).waitFor();
      await row(page, "orders").first().waitFor();
    }
  });

  test("searches a topic's messages and runs commands from the search", async () => {
    const page = await browser.open("/topics/orders");
    await row(page, "2026-01-01 13:00:00.000").waitFor();
    await page.keyboard.press("/");
    await page.getByRole("option", { name: "Produce to orders" }).waitFor();
    await browser.check(page);
    await page.keyboard.press("Escape");
    await search(page, "in utc", "Show times in UTC");
    await row(page, "2026-01-01 12:00:00.000").waitFor();
    await search(page, "FIRST", 'Search orders for "FIRST"');
    await page.getByText("1 match. Searched 1 record").waitFor();
  });

  test("remembers the theme", async () => {
    const page = await browser.open("/topics/orders");
    await page.getByRole("button", { name: "Preferences" }).click();
    await page.getByRole("button", { name: "Dark" }).click();
    await page.reload();
    assert.equal(
      await page.evaluate("getComputedStyle(document.body).backgroundColor"),
      "rgb(16, 22, 21)",
    );
    await page.evaluate("localStorage.clear()");
  });

  test("disables writes on a read-only cluster, and while a moment is picked", async () => {
    const page = await browser.open(`/topics/orders/produce?at=${Date.now()}`);
    const submit = (disabled: boolean) => page.getByRole("button", { name: "Produce", disabled });
    await page.getByText("This screen shows the present").waitFor();
    await submit(true).waitFor();
    assert.match(
      (await page.getByRole("link", { name: "Groups" }).getAttribute("href"))!,
      /\?at=\d+$/,
    );
    await page.getByRole("main").getByRole("button", { name: "Return to the present" }).click();
    await submit(false).waitFor();
    await page.getByLabel("Cluster", { exact: true }).selectOption("prod");
    await page.getByText("Read-only", { exact: true }).waitFor();
    await browser.open("/prod/topics/orders/produce");
    await submit(true).waitFor();
  });

  test("recovers when the cluster, and then the server, goes away and comes back", async () => {
    const page = await browser.open("/topics/orders?from=live");
    const banner = page.getByRole("status", { name: "Connection" });
    await row(page, "first").waitFor();

    await node.stop();
    await banner.getByText(/The cluster is unavailable since \d/).waitFor();
    await row(page, "first").waitFor();
    node = await Gofka.start({ dataDir, config, port: node.port });
    await produce("second");
    await row(page, "second").waitFor();
    await banner.getByText("since").waitFor({ state: "detached" });

    await api.close();
    await banner.getByText("No connection to the console's server").waitFor();
    await produce("third");
    api = await serve(Number(new URL(api.url).port));
    await row(page, "third").waitFor();
    await banner.getByText("since").waitFor({ state: "detached" });
    const values = await page
      .getByRole("gridcell", { name: /^(?:first|second|third)$/ })
      .allTextContents();
    assert.deepEqual(values, ["third", "second", "first"]);
  });
});
