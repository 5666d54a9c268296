// The screens for topics and groups.

import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import type { Page } from "playwright-core";
import { startOperatedNode } from "../../test/rest/operated-node.ts";
import { serveApi } from "../../test/rest/served-api.ts";
import { ConsoleBrowser, needsChromium, tabTo } from "./browser.ts";
import { button, confirm, openFirstRow, press, row, submit, summary, type } from "./steps.ts";

const MARKUP = "<img src=x onerror=alert(1)>/..";

let node: Awaited<ReturnType<typeof startOperatedNode>>;
let api: Awaited<ReturnType<typeof serveApi>>;
let browser: ConsoleBrowser;

const says = (page: Page, text: RegExp) => page.getByRole("dialog").getByText(text).waitFor();
const openTab = (page: Page, name: string) =>
  press(page.getByRole("navigation", { name: "Topic" }).getByRole("link", { name }));

before(async () => {
  if (needsChromium.skip !== false) return;
  node = await startOperatedNode();
  await node.admin.createTopics({ topics: [{ topic: "old-1" }, { topic: "old-2" }] });
  await using producer = node.kafka.producer();
  const timestamp = Date.now() - 2 * 3_600_000;
  const messages = Array.from({ length: 10 }, () => ({ partition: 0, value: "x", timestamp }));
  for (const topic of ["orders", "old-1"]) await producer.send({ topic, messages });
  await node.admin.setGroupOffsets(MARKUP, [{ topic: "orders", partition: 0, offset: 4 }]);
  api = await serveApi(
    ...["root", "viewer", "guest"].map((user) => node.clusterFor(user, {})),
    node.clusterFor("root", { name: "frozen", isReadOnly: true }),
  );
  browser = await ConsoleBrowser.launch(api.url);
});

after(async () => {
  if (needsChromium.skip !== false) return;
  try {
    await browser.close();
  } finally {
    await Promise.all([api.close(), node.stop()]);
  }
});

describe("topics", needsChromium, () => {
  test("filters the list, and deletes several topics", async () => {
    const page = await browser.open("/root/topics?search=old");
    await summary(page, /All 4 topics are available.*5 partitions, 20 records/);
    await browser.check(page);
    await press(page.getByRole("grid", { name: "Topics" }), "Space");
    for (const key of ["ArrowDown", "Space"]) await page.keyboard.press(key);
    await press(button(page, "Delete 2 topics"));
    await says(page, /This deletes 10 records .* in 2 partitions/);
    await browser.check(page);
    await confirm(page, "2 topics");
    await page.getByText("No topics match the filter").waitFor();
  });

  test("creates a topic, adds partitions, and changes a setting", async () => {
    const page = await browser.open("/root/topics");
    await press(button(page, "Create topic"));
    await type(page, "Name", "fresh");
    await type(page, "Partitions", "3");
    await submit(page);
    await openTab(page, "Partitions");
    await summary(page, /All 3 partitions have a leader/);
    await press(button(page, "Add partitions"));
    await confirm(page, "fresh");
    await summary(page, /All 4 partitions have a leader/);
    await browser.check(page);

    await browser.open("/root/topics/fresh/settings?open=retention.ms");
    await press(page.getByLabel("Value", { exact: true }), "ControlOrMeta+a");
    await page.keyboard.insertText("3600000");
    await page.keyboard.press("Enter");
    await says(page, /then deletes records after 1 h\. This applies to existing records/);
    await confirm(page, "fresh");
    await row(page, /retention\.ms 3600000 1 h Topic/).waitFor();
    await browser.check(page);
    await press(button(page, "Reset to default"));
    await confirm(page, "fresh");
    await summary(page, /deletes records after 7 d.*no settings of its own/);
  });

  test("says what a user may not see or do", async () => {
    const page = await browser.open("/guest/topics");
    await page.getByText(/You see only the topics on which you have DESCRIBE/).waitFor();
    await browser.open("/viewer/topics/private/producers");
    await page.getByText(/Ask an administrator for Read on the topic/).waitFor();
    await browser.open("/frozen/topics/orders/producers");
    await summary(page, /1 producer wrote/);
    assert.ok(await button(page, "Delete topic").isDisabled());
    await browser.check(page);
  });
});

describe("groups", needsChromium, () => {
  test("opens a group from its topic, and commits the previewed offsets", async () => {
    const page = await browser.open("/root/topics/orders/groups");
    await summary(page, /<img.* is 6 records behind/);
    await openFirstRow(page, "Groups", /<img/);
    await summary(page, /6 records behind, and has no members/);
    await browser.check(page);
    await press(button(page, "Reset offsets"));
    await says(page, /reads 4 records again/);
    await tabTo(page.getByLabel("Reset to"));
    await page.keyboard.type("A time");
    await says(page, /No record is that recent in 1 partition/);
    await browser.check(page);
    await using producer = node.kafka.producer();
    await producer.send({
      topic: "orders",
      messages: [{ partition: 0, value: "x", timestamp: 1 }],
    });
    await confirm(page, MARKUP);
    await summary(page, /is 1 record behind/);
  });

  test("shows members, and deletes a group only without them", async () => {
    await using consumer = node.kafka.consumer({ groupId: MARKUP });
    await consumer.subscribe({ topics: ["orders"] });
    const received = Promise.withResolvers<void>();
    await consumer.run({ autoCommit: false, eachMessage: async () => received.resolve() });
    await received.promise;
    const page = await browser.open("/root/groups");
    await row(page, /<img.*Stable/).waitFor();
    await browser.check(page);
    await openFirstRow(page, "Groups", /<img/);
    await page.getByRole("grid", { name: "Members" }).getByText("orders 0-1").waitFor();
    await press(button(page, "Delete group"));
    await says(page, /It still has 1 member/);
    await consumer.disconnect();
    await page.reload();
    await press(button(page, "Delete group"));
    await confirm(page, MARKUP);
    await page.getByText("No groups yet").waitFor();
  });
});

test("empties a topic, and deletes it", needsChromium, async () => {
  const page = await browser.open("/root/topics/orders/partitions");
  await summary(page, /All 2 partitions/);
  await press(button(page, "Delete records"));
  await says(page, /This deletes 11 records in 1 partition/);
  await confirm(page, "orders");
  await page.getByText(/· 0 records/).waitFor();
  await press(button(page, "Delete topic"));
  await confirm(page, "orders");
  await page.getByRole("heading", { name: "Topics" }).waitFor();
  assert.ok(!(await node.admin.listTopics()).includes("orders"));
});

test("stops deleting topics when the dialog is closed", needsChromium, async () => {
  await node.admin.createTopics({ topics: [{ topic: "bulk-1" }, { topic: "bulk-2" }] });
  const page = await browser.open("/root/topics?search=bulk");
  await row(page, /bulk-2/).waitFor();
  const gate = Promise.withResolvers<void>();
  await page.route(/topics\/bulk-1$/, (route) => gate.promise.then(() => route.continue()));
  for (const name of ["bulk-1", "bulk-2"]) await page.getByLabel(`Select ${name}`).check();
  await button(page, "Delete 2 topics").click();
  await type(page, "Type the name to confirm", "2 topics");
  await page.keyboard.press("Enter");
  await button(page, "Cancel").click();
  gate.resolve();
  await page.getByText("Stopped after deleting 1 of 2 topics.").waitFor();
  assert.ok((await node.admin.listTopics()).includes("bulk-2"));
  await page.unrouteAll();
});

test("previews a reset again when the group's last member has left", needsChromium, async () => {
  await node.admin.createTopics({ topics: [{ topic: "busy", numPartitions: 1 }] });
  await using producer = node.kafka.producer();
  await producer.send({ topic: "busy", messages: ["a", "b", "c"].map((value) => ({ value })) });
  const at = (offset: number) => [{ topic: "busy", partition: 0, offset: `${offset}` }];
  await using consumer = node.kafka.consumer({ groupId: "busy" });
  await consumer.subscribe({ topics: ["busy"], fromBeginning: true });
  const received = Promise.withResolvers<void>();
  await consumer.run({ autoCommit: false, eachMessage: async () => received.resolve() });
  await received.promise;
  await consumer.commitOffsets(at(2));
  const page = await browser.open("/root/groups/busy");
  await button(page, "Reset offsets").click();
  await says(page, /reads 2 records again/);
  await consumer.commitOffsets(at(3));
  await consumer.disconnect();
  await says(page, /reads 3 records again/);
});
