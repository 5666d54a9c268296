// Makes a contact sheet of each given screen, or of all, with the demo shop's data.
//
//   npm run console:screenshots -- --out FOLDER /topics /groups/billing

import { mkdirSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { ConsoleBrowser } from "./browser.ts";
import { contactSheet } from "./contact-sheet.ts";
import { serveShop, takeOrders } from "./shop.ts";

const screens = [
  ...["/", "/topics", "/topics/orders", "/topics/orders/produce"],
  ...["partitions", "groups", "settings", "producers", "history"].map(
    (tab) => `/topics/orders/${tab}`,
  ),
  ...["/groups", "/groups/billing", "/nodes", "/nodes/1", "/history", "/reassignments"],
  ...["/transactions", "/users", "/acls", "/quotas", "/api"],
];

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { out: { type: "string", default: join(tmpdir(), "gofka-screenshots") } },
});
mkdirSync(values.out, { recursive: true });
const shop = await serveShop();
const stopOrders = takeOrders(shop.kafka);
const browser = await ConsoleBrowser.launch(shop.url);
try {
  for (const path of positionals.length > 0 ? positionals : screens) {
    const page = await browser.open(path);
    await page.locator("main:has(h1):not(:has([aria-busy=true], .summary:empty))").waitFor();
    // Charts and the timeline load after the screen.
    await page.waitForTimeout(500);
    const name = join(values.out, path.slice(1).replaceAll(/\W+/g, "-") || "overview");
    await contactSheet(page, name);
    console.log(`${name}.png`);
  }
} finally {
  await stopOrders();
  await Promise.all([browser.close(), shop.close()]);
}
