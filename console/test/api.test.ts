// The screen that shows the OpenAPI document.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { after, before, describe, test } from "node:test";
import { promisify } from "node:util";
import { routes } from "../../src/rest/routes/index.ts";
import { serveNode } from "../../test/rest/served-api.ts";
import { ConsoleBrowser, needsChromium, tabTo } from "./browser.ts";

const name = "<b>it's";

describe("the API screen", needsChromium, () => {
  let api: Awaited<ReturnType<typeof serveNode>>;
  let browser: ConsoleBrowser;
  before(async () => {
    api = await serveNode({}, { name });
    browser = await ConsoleBrowser.launch(api.url);
  });
  after(() => Promise.all([browser.close(), api.close()]));

  test("opens from /v3/docs, and finds a route and its fields by keyboard", async () => {
    const page = await browser.open(`${api.url}/v3/docs`);
    await page.getByText(`This server has ${routes.length} routes`).waitFor();
    await tabTo(page.getByRole("searchbox", { name: "Filter routes" }));
    await page.keyboard.type("stream of records");
    await page.getByText("1 row", { exact: true }).waitFor();
    await tabTo(page.getByRole("grid", { name: "Routes" }));
    await page.keyboard.press("Enter");
    const details = page.getByRole("region", { name: "Details" });
    await details.getByRole("heading", { name: "Write a stream of records" }).waitFor();
    await tabTo(details.locator("summary", { hasText: /^key/ }).first());
    await page.keyboard.press("Enter");
    await details.getByText("BINARY | JSON | STRING").waitFor();
    await browser.check(page);
  });

  test("keeps the area and the route in the address, and shows a curl line that runs", async () => {
    const page = await browser.open("/api?area=Topics&open=produceRecord");
    await page.getByRole("row", { name: /Create a topic/ }).waitFor();
    assert.equal(await page.getByRole("row", { name: /List clusters/ }).count(), 0);
    await page.getByRole("button", { name: "Copy the command" }).click();
    const line = await page.evaluate<string>("navigator.clipboard.readText()");
    const { stdout } = await promisify(execFile)("sh", ["-c", line], {
      env: { PATH: process.env.PATH },
    });
    assert.match(stdout, /^\{"error_code":200,.*"topic_name":"TOPIC_NAME"/);
  });
});
