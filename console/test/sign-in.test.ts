// Signing in to `gofka console`, in front of a node that requires logins.

import assert from "node:assert/strict";
import { after, before, beforeEach, describe, test } from "node:test";
import type { Page } from "playwright-core";
import type { Cluster } from "../../src/rest/cluster.ts";
import { runConsole, startGuardedNode } from "../../test/cli/console/guarded-node.ts";
import { openCluster, serveApi } from "../../test/rest/served-api.ts";
import { ConsoleBrowser, needsChromium, tabTo } from "./browser.ts";

describe("signing in", needsChromium, () => {
  let guarded: Awaited<ReturnType<typeof startGuardedNode>>;
  let served: Awaited<ReturnType<typeof runConsole>>;
  let mixed: Awaited<ReturnType<typeof serveApi>>;
  let browser: ConsoleBrowser;
  before(async () => {
    guarded = await startGuardedNode();
    const { brokers, asAdmin, withOpenId, provider } = guarded;
    served = await runConsole(`-b ${brokers} ${asAdmin} ${withOpenId} --base-path /kafka`);
    const logIn: Cluster["logIn"] = async ({ kind }) => ({
      principal: kind === "none" ? "User:ANONYMOUS" : "User:ann",
      options: guarded.adminOptions,
      expiresMs: Infinity,
    });
    mixed = await serveApi(openCluster(brokers, { logins: ["none", "token"], logIn }));
    browser = await ConsoleBrowser.launch(served.url, [provider.url, mixed.url]);
  });
  beforeEach(() => browser.context.clearCookies());
  after(async () => {
    try {
      await browser.close();
    } finally {
      await Promise.all([served.stop(), mixed.close(), guarded.close()]);
    }
  });

  const signedInAs = (page: Page, principal: string) =>
    page.getByRole("banner").getByText(principal).waitFor();

  test("signs in by keyboard, and returns to the same address when the session ends", async () => {
    const page = await browser.open("/topics?search=ord");
    await tabTo(page.getByLabel("User name"));
    const address = page.url();
    await page.keyboard.type("admin");
    await page.keyboard.press("Tab");
    await page.keyboard.type("wrong\n");
    await page.getByRole("alert").getByText("Wrong user name or password.").waitFor();
    await browser.check(page);
    await page.keyboard.type("admin-secret\n");
    await page.getByRole("row", { name: /orders/ }).waitFor();
    assert.equal(await page.evaluate("document.cookie"), "");

    await browser.context.request.delete(`${served.url}/v3/session`);
    await page.getByText("Your session has ended").waitFor();
    await tabTo(page.getByRole("button", { name: "Token" }));
    await page.keyboard.press("Enter");
    await tabTo(page.getByLabel("Token"));
    await page.keyboard.insertText(guarded.provider.issuer.token({ sub: "<img src=x>" }));
    await page.keyboard.press("Enter");
    await signedInAs(page, "User:<img src=x>");
    assert.equal(page.url(), address);
  });

  test("signs in with OpenID Connect, and signs out", async () => {
    const page = await browser.open("/groups?search=a%26b");
    await tabTo(page.getByRole("link", { name: "Sign in with OpenID Connect" }));
    const address = page.url();
    await page.keyboard.press("Enter");
    await signedInAs(page, "User:alice");
    assert.equal(page.url(), address);
    await page.getByRole("button", { name: "Sign out" }).click();
    await page.getByRole("heading", { name: "Sign in" }).waitFor();
  });

  test("offers to sign in where anonymous users are let in too", async () => {
    const page = await browser.open(`${mixed.url}/console/topics`);
    await page.getByRole("button", { name: "Sign in" }).click();
    await page.getByLabel("Token").fill("any");
    await page.keyboard.press("Enter");
    await signedInAs(page, "User:ann");
    await page.getByRole("row", { name: /orders/ }).waitFor();
  });

  test("signs in through the printed address, and explains an old one", async () => {
    const page = await browser.open(`${served.url}/login?token=old`);
    await page.getByRole("alert").getByText("That address is out of date").waitFor();
    await page.getByText("only for the person who started it").waitFor();
    await browser.open(served.startLink!);
    await signedInAs(page, "User:admin");
    assert.doesNotMatch(page.url(), /token/);
  });
});
