// The screens for nodes, reassignments, transactions, connectors, users, ACLs and quotas.

import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { FAILED_CONNECTOR, mockConnect } from "../../test/rest/mock-connect.ts";
import { startOperatedNode } from "../../test/rest/operated-node.ts";
import { serveApi } from "../../test/rest/served-api.ts";
import { mayLockOut, theCluster } from "../src/screens/acls/rules.ts";
import { ConsoleBrowser, needsChromium, tabTo } from "./browser.ts";
import { button, confirm, openFirstRow, press, row, submit, summary, type } from "./steps.ts";

const MARKUP = "<img src=x onerror=alert(1)>";

let node: Awaited<ReturnType<typeof startOperatedNode>>;
let connect: Awaited<ReturnType<typeof mockConnect>>;
let api: Awaited<ReturnType<typeof serveApi>>;
let browser: ConsoleBrowser;

before(async () => {
  if (needsChromium.skip !== false) return;
  [node, connect] = await Promise.all([startOperatedNode(), mockConnect()]);
  api = await serveApi(
    ...["root", "viewer", "guest"].map((user) =>
      node.clusterFor(user, { connectUrl: connect.url }),
    ),
    node.clusterFor("root", { name: "frozen", isReadOnly: true }),
  );
  browser = await ConsoleBrowser.launch(api.url);
});

after(async () => {
  if (needsChromium.skip !== false) return;
  connect.close();
  try {
    await browser.close();
  } finally {
    await Promise.all([api.close(), node.stop()]);
  }
});

describe("nodes", needsChromium, () => {
  test("shows the quorum, elects leaders, and opens a node's disks and settings", async () => {
    const page = await browser.open("/root/nodes");
    await row(page, /Node 1 Leader/).waitFor();
    await row(page, /gofka\.version/).waitFor();
    await browser.check(page);
    await press(button(page, "Elect preferred leaders"));
    await press(button(page, "Elect leaders"));
    await page.getByText("Elected the preferred leader of 0 partitions.").waitFor();
    await openFirstRow(page, "Nodes", /Controller.*east/);
    await row(page, /orders 1/).waitFor();
    await browser.check(page);
    await press(page.getByRole("link", { name: "Settings" }));
    await page.getByRole("searchbox", { name: "Filter settings" }).fill("log.cleaner.backoff.ms");
    await page.getByText("1 row", { exact: true }).waitFor();
    await openFirstRow(page, "Settings", /log\.cleaner\.backoff\.ms/);
    await page.getByRole("textbox", { name: "Value" }).fill("20000");
    await page.keyboard.press("Enter");
    await row(page, /20000 20 s Node/).waitFor();
  });

  test("asks before it changes a node's retention", async () => {
    const page = await browser.open("/root/nodes/1/settings?open=log.retention.ms");
    await page.getByRole("textbox", { name: "Value" }).fill("86400000000");
    await page.keyboard.press("Enter");
    await page
      .getByRole("dialog")
      .getByText(/can delete records/)
      .waitFor();
  });

  test("says what a user without permissions can't see, and disables writes if read-only", async () => {
    const page = await browser.open("/guest/nodes");
    await page.getByText(/To see disks/).waitFor();
    await press(page.getByRole("link", { name: "Quotas" }));
    await page.getByText(/Ask an administrator for DescribeConfigs/).waitFor();
    await browser.open("/frozen/users");
    assert.ok(await button(page, "Create user").isDisabled());
  });
});

describe("reassignments", needsChromium, () => {
  // One node has nowhere to move to, so the test supplies the responses that describe moves.
  const move = { topic_name: "orders", partition_id: 0, old_replicas: [2, 3], replicas: [1] };
  const bytes = { copied_bytes: 1_024, total_bytes: 4_096 };
  const data = [{ ...move, ...bytes }];

  test("previews a plan, and starts it after the topic's name is typed", async () => {
    const page = await browser.open("/root/reassignments?plan=orders");
    await page.getByRole("checkbox", { name: /Node 1/ }).waitFor();
    await press(button(page, "Preview"));
    await page.getByText(/No replicas need to move/).waitFor();
    await page.route(/reassignments:plan/, (route) => route.fulfill({ json: { data, ...bytes } }));
    await page.keyboard.press("Enter");
    await page.getByText(/1 partition will have fewer replicas/).waitFor();
    await browser.check(page);
    await confirm(page, "orders");
    await page.getByText("Started moving 1 partition.").waitFor();
  });

  test("shows progress, and cancels only the selected move", async () => {
    const json = { metadata: { total_size: 1 }, data, partitions_count: 1, ...bytes };
    await browser.context.route(/v3.*reassignments\?/, (route) => route.fulfill({ json }));
    const page = await browser.open("/root/reassignments");
    await summary(page, /1 partition is moving, with 3 KiB left.*25%/);
    await browser.check(page);
    await press(page.getByRole("grid", { name: "Reassignments" }), "Space");
    await tabTo(button(page, "Cancel selected"), "Shift+Tab");
    await page.keyboard.press("Enter");
    await page
      .getByRole("dialog")
      .getByRole("row", { name: /orders-0/ })
      .waitFor();
    const [request] = await Promise.all([page.waitForRequest(/:cancel/), confirm(page, "root")]);
    assert.deepEqual(request.postDataJSON(), { data: [{ topic_name: "orders", partition_id: 0 }] });
    await browser.context.unrouteAll();
  });
});

describe("transactions and connectors", needsChromium, () => {
  test("opens a transaction, and aborts one that looks hanging", async () => {
    await using producer = node.kafka.producer({ transactionalId: MARKUP });
    const transaction = await producer.transaction();
    const timestamp = `${Date.now() - 3_600_000}`;
    await transaction.send({
      topic: "orders",
      messages: [{ value: "a", partition: 0, timestamp }],
    });
    const page = await browser.open("/root/transactions?state=Ongoing");
    await openFirstRow(page, "Transactions", /<img.*Ongoing/);
    await page
      .getByRole("region", { name: "Details" })
      .getByRole("link", { name: "orders" })
      .waitFor();
    await browser.check(page);

    // Coordinators hide the transaction from this user, as if they had lost it.
    await node.allowViewer("CLUSTER", "kafka-cluster", "ALTER");
    await browser.open("/viewer/transactions?view=hanging");
    await page.getByText(/Skipped 1 partition/).waitFor();
    await openFirstRow(page, "Hanging transactions", /orders-0/);
    await confirm(page, "orders-0");
    await summary(page, /No transactions hang/);
    await transaction.abort();
  });

  test("shows a failed task's trace as text, and restarts it", async () => {
    const page = await browser.open("/root/connectors");
    await summary(page, /1 of 2 connectors has failed/);
    await openFirstRow(page, "Connectors", /Failed/);
    await page.getByRole("heading", { name: FAILED_CONNECTOR }).waitFor();
    assert.match(
      await page.getByRole("group", { name: "Error of task 1" }).innerText(),
      /<img src=x>/,
    );
    await browser.check(page);
    await press(button(page, "Restart failed"));
    await summary(page, /2 of 2 connectors are running/);
  });
});

describe("users and quotas", needsChromium, () => {
  test("creates a user, changes the password, and deletes the user", async () => {
    const page = await browser.open("/root/users");
    const typePassword = async (password: string): Promise<void> => {
      await type(page, "New password", password);
      await type(page, "Repeat the password", password);
      await submit(page);
    };
    await press(button(page, "Create user"));
    await type(page, "Name", MARKUP);
    await typePassword("first-secret");
    await openFirstRow(page, "Users", /<img/);
    await press(button(page, "Change password"));
    await browser.check(page);
    await typePassword("second-secret");
    await press(button(page, "Delete user"));
    await confirm(page, MARKUP);
    await summary(page, /No user has a SCRAM password/);
  });

  test("sets a default quota, adds a limit, and removes the quota", async () => {
    const page = await browser.open("/root/quotas");
    await press(button(page, "Set a quota"));
    await type(page, "Produce", "1048576");
    await submit(page);
    await openFirstRow(page, "Quotas", /Default user 1 MiB\/s/);
    await press(button(page, "Change limits"));
    await type(page, "Request time", "50");
    await submit(page);
    await row(page, /1 MiB\/s.*50%/).waitFor();
    await browser.check(page);
    await press(button(page, "Remove quota"));
    await confirm(page, "default");
    await summary(page, /No client is limited/);
  });
});

describe("ACLs", needsChromium, () => {
  test("creates a consumer's ACLs by prefix, and shows them in the matrix", async () => {
    const page = await browser.open("/root/acls?view=matrix&name=orders");
    await row(page, /User:viewer Allow – Implied/).waitFor();
    await press(button(page, "Create ACLs"));
    await tabTo(button(page, "Consumer"), "Shift+Tab");
    await page.keyboard.press("Enter");
    await type(page, "Principal", MARKUP);
    await type(page, "Topic", "ord");
    await type(page, "Group", "*");
    await press(page.getByLabel("Match names by prefix"), "Space");
    await page.getByText(/Allow Read for User:<img.* on all groups/).waitFor();
    assert.equal(await page.getByText("This can lock you out.").count(), 0);
    await submit(page);
    await row(page, /<img.* Allow – Allow/).waitFor();
    await browser.check(page);
    const created = await node.admin.describeAcls({ principal: `User:${MARKUP}` });
    const patterns = created.map((acl) => `${acl.resourceName} ${acl.resourcePatternType}`);
    assert.deepEqual(patterns.sort(), ["* 3", "ord 4", "ord 4"]);
  });

  test("says what a deletion takes away, and warns of a lockout", async () => {
    await node.allowViewer("CLUSTER", "kafka-cluster", "ALTER");
    const page = await browser.open("/viewer/acls?type=CLUSTER&search=alter");
    await row(page, /User:viewer the cluster Allow Alter/).waitFor();
    await press(page.getByRole("grid", { name: "ACLs" }), "Space");
    await tabTo(button(page, "Delete"), "Shift+Tab");
    await page.keyboard.press("Enter");
    await page.getByText("Loses Alter.", { exact: true }).waitFor();
    await page.getByText("This can lock you out.").waitFor();
    await browser.check(page);
    await confirm(page, "User:viewer");
    await page.getByText("No ACLs match the filter").waitFor();
  });

  test("stops deleting ACLs when the dialog is closed", async () => {
    for (const operation of ["READ", "WRITE"] as const)
      await node.allowViewer("TOPIC", "bulk", operation);
    const page = await browser.open("/root/acls?search=bulk");
    const gate = Promise.withResolvers<void>();
    await page.route(/acls\?.*bulk.*operation=/, (route) =>
      gate.promise.then(() => route.continue()),
    );
    for (const name of [/bulk.*READ/, /bulk.*WRITE/])
      await page.getByRole("checkbox", { name }).check();
    await button(page, "Delete").click();
    await type(page, "Type the name to confirm", "User:viewer");
    await page.keyboard.press("Enter");
    await button(page, "Cancel").click();
    gate.resolve();
    await page.getByText("Stopped after deleting 1 of 2 ACLs.").waitFor();
    await page.getByText("1 row").waitFor();
    await page.unrouteAll();
  });

  test("explains a cluster without an authorizer", async () => {
    const json = { error_code: 40002, message: "SECURITY_DISABLED: No Authorizer is configured." };
    await browser.context.route(/v3.*acls/, (route) => route.fulfill({ status: 400, json }));
    await summary(await browser.open("/root/acls"), /has no authorizer/);
    await browser.context.unrouteAll();
  });
});

test("expects a lockout from a denial, a first cluster ACL, or the loss of the only grant", () => {
  const ann = {
    ...theCluster,
    principal: "User:ann",
    host: "*",
    operation: "ALTER",
    permission: "ALLOW",
  };
  const bob = { ...ann, principal: "User:bob" };
  const everyone = { ...ann, principal: "User:*", operation: "ALL" };
  assert.ok(mayLockOut([ann], [ann, { ...everyone, permission: "DENY" }], "User:ann"));
  assert.ok(mayLockOut([], [bob], "User:ann"));
  assert.ok(mayLockOut([ann], [{ ...ann, host: "10.0.0.1" }], "User:ann"));
  assert.ok(mayLockOut([ann, bob], [ann], null));
  assert.ok(!mayLockOut([ann, bob], [ann], "User:ann"));
  assert.ok(!mayLockOut([ann, everyone], [everyone], "User:ann"));
  assert.ok(!mayLockOut([], [ann], "User:ann"));
});
