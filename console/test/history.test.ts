// The overview, the history and the timeline on a real three-node cluster, which loses a node while
// the page is open. The tests build on each other.

import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import type { Locator, Page } from "playwright-core";
import type { KafkaAdmin } from "../../clients/node/src/index.ts";
import { Kafka } from "../../clients/node/src/index.ts";
import { Gofka } from "../../src/library/index.ts";
import { openCluster, serveApi } from "../../test/rest/served-api.ts";
import { ConsoleBrowser, needsChromium, tabTo } from "./browser.ts";

const MARKUP = "<img src=x onerror=alert(1)>";

describe("overview, history and timeline", needsChromium, () => {
  let cluster: Awaited<ReturnType<typeof Gofka.startCluster>>;
  let api: Awaited<ReturnType<typeof serveApi>>;
  let browser: ConsoleBrowser;
  let kafka: Kafka;
  let admin: KafkaAdmin;
  let page: Page;
  const summary = (text: RegExp): Promise<void> =>
    page.getByRole("region", { name: "Summary" }).filter({ hasText: text }).waitFor();
  const press = async (target: Locator, key = "Enter"): Promise<void> => {
    await tabTo(target);
    await page.keyboard.press(key);
  };

  before(async () => {
    const config = { "group.initial.rebalance.delay.ms": 0, "offsets.topic.num.partitions": 1 };
    cluster = await Gofka.startCluster({ config });
    api = await serveApi(openCluster(cluster.bootstrapServers));
    browser = await ConsoleBrowser.launch(api.url);
    kafka = new Kafka({ brokers: cluster.bootstrapServers, clientId: MARKUP });
    admin = kafka.admin();
  });
  after(async () => {
    await admin.disconnect();
    try {
      await browser.close();
    } finally {
      await Promise.all([api.close(), cluster.stop()]);
    }
  });

  test("welcomes a newcomer, and creates sample data", async () => {
    page = await browser.open("/");
    await summary(/all 3 nodes are up/);
    await browser.check(page);
    await press(page.getByRole("button", { name: "Create sample data" }));
    await page.getByRole("heading", { name: "sample-orders" }).waitFor();
    const offsets = await admin.fetchTopicOffsets("sample-orders");
    assert.equal(
      offsets.reduce((sum, { high }) => sum + high, 0),
      60,
    );
  });

  test("explains a rebalance, and shows the assignment after it", async () => {
    const consumer = kafka.consumer({ groupId: MARKUP });
    const joined = new Promise((resolve) => consumer.on(consumer.events.GROUP_JOIN, resolve));
    await consumer.subscribe({ topics: ["sample-orders"] });
    await consumer.run({ autoCommit: false, eachMessage: async () => {} });
    await joined;
    const { atMs } = (await admin.describeHistory({ group: MARKUP, assignment: true }))!
      .assignment!;
    await consumer.disconnect();
    await admin.setOffsets({
      groupId: MARKUP,
      topic: "sample-orders",
      partitions: [{ partition: 0, offset: 0 }],
    });
    await browser.open(`/groups/${encodeURIComponent(MARKUP)}?at=${atMs}`);
    await page.getByRole("row", { name: `${MARKUP} sample-orders 0-2` }).waitFor();
    await page
      .getByRole("region", { name: "Why it rebalanced" })
      .getByText("1 member joined and 1 member left")
      .waitFor();
    await browser.check(page);
  });

  test("shows a failover while the page is open, and the recovery", async () => {
    const replicaAssignment = [{ partition: 0, replicas: [3, 1, 2] }];
    await admin.createTopics({ topics: [{ topic: "orders", replicaAssignment }] });
    await browser.open("/");
    await summary(/healthy/);
    await page.getByRole("row", { name: /onerror.*no members/ }).waitFor();
    await cluster.nodes[2]!.kill();
    await summary(/node 3 is down/);
    await page
      .getByRole("region", { name: "What changed" })
      .getByText("unavailable")
      .first()
      .waitFor();
    await browser.check(page);
    await cluster.nodes[2]!.start();
    await summary(/all 3 nodes are up/);
  });

  test("goes back to the leader before the failover, by keyboard", async () => {
    await browser.open("/history?topic=orders&search=became");
    await page.getByRole("row", { name: /node 1 became leader \(was node 3\)/ }).waitFor();
    await press(page.getByRole("grid", { name: "Changes" }), "End");
    await page.keyboard.press("Enter");
    await page.getByRole("region", { name: "Details" }).waitFor();
    await browser.check(page);
    await press(page.getByRole("link", { name: "Show after" }));
    await page.getByRole("row", { name: "0 node 1 1, 2 without 3" }).waitFor();
    await summary(/1 of 1 partition had replicas out of sync/);
    await press(page.getByRole("slider", { name: "Moment" }), "PageDown");
    await page.getByRole("row", { name: "0 node 3 3, 1, 2" }).waitFor();
    await browser.check(page);
  });

  test("keeps the moment on other screens, and returns to the present", async () => {
    const { events } = (await admin.describeHistory({ node: 3, kinds: ["node"] }))!;
    const away = events.findLast((event) => event.what === "node" && event.is === "away")!;
    await browser.open(`/?at=${away.atMs}`);
    await summary(/node 3 wasn't serving/);
    await browser.check(page);
    await page.getByRole("link", { name: "Nodes", exact: true }).click();
    await page.getByRole("heading", { name: "Nodes", level: 1 }).waitFor();
    await page.getByRole("row", { name: /node 3.*down 0/ }).waitFor();
    await press(page.getByRole("slider", { name: "Moment" }), "End");
    await page.waitForURL((url) => !url.searchParams.has("at"));
  });

  test("picks a moment by click or by time, and says when the history starts", async () => {
    await browser.open("/topics/orders/history");
    await page.getByRole("row", { name: /created on nodes/ }).waitFor();
    await page.getByRole("slider", { name: "Moment" }).click({ position: { x: 2, y: 10 } });
    await summary(/wasn't recorded/);
    await page.getByRole("button", { name: /go to another moment/ }).click();
    await page.getByLabel("Time", { exact: true }).fill("2020-01-01T12:00:05");
    await page.keyboard.press("Enter");
    await page.waitForURL(/at=1577876405000/);
    await page.getByRole("link", { name: "Partitions" }).click();
    await page.getByText(/The history starts at \d/).waitFor();
  });
});
